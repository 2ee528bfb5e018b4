/** @module Loads the procedures of the configuration in the working directory. */
import { type Configuration, loadProcedure } from "../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { suggestOrListChoices } from "../../diagnostics/suggestions.ts";
import { kinds } from "../../resources/index.ts";
import type { ConfigurationWithVariables } from "./configuration.ts";

type ProcedureSummary = NonNullable<Configuration["procedures"]>[number];

/**
 * Returns the configuration of one procedure. If the root module has errors or no such procedure, it returns the root
 * module with the errors.
 */
export async function selectProcedure(
  root: ConfigurationWithVariables,
  name: string,
): Promise<ConfigurationWithVariables> {
  if (hasErrors(root.diagnostics)) return root;
  const { procedures = [] } = root.configuration;
  const procedure = procedures.find((one) => one.name === name);
  if (procedure === undefined) return { ...root, diagnostics: [unknownProcedureError(name, procedures)] };
  const own = await compileProcedure(root, procedure);
  const aboutVariables = root.diagnostics.filter((one) => !root.configuration.diagnostics.includes(one));
  return { ...own, diagnostics: [...own.diagnostics, ...aboutVariables] };
}

/** Returns the configuration of each procedure, or none if a syntax error may have hidden some declarations. */
export function compileProcedures(
  root: Omit<ConfigurationWithVariables, "diagnostics">,
): Promise<readonly ConfigurationWithVariables[]> {
  const { procedures = [], incomplete, gaps } = root.configuration;
  return Promise.all((incomplete || gaps ? [] : procedures).map((one) => compileProcedure(root, one)));
}

async function compileProcedure(
  { configuration: root, variables }: Omit<ConfigurationWithVariables, "diagnostics">,
  procedure: ProcedureSummary,
): Promise<ConfigurationWithVariables> {
  const configuration = await loadProcedure(root, procedure, { kinds });
  return {
    configuration,
    // The procedure's configuration omits the variables that it does not use, so their values would be errors.
    variables: variables.filter(({ name }) => configuration.variables.has(name) || !root.variables.has(name)),
    diagnostics: configuration.diagnostics,
  };
}

/** Drops the diagnostics that repeat an earlier one, such as an error in a local value that a procedure also uses. */
export function withoutRepetitions(
  diagnostics: readonly Diagnostic[],
  earlier: readonly Diagnostic[],
): Diagnostic[] {
  const identify = ({ summary, detail, range }: Diagnostic): string =>
    JSON.stringify([summary, range?.file.name, range?.start ?? detail]);
  const seen = new Set(earlier.map(identify));
  return diagnostics.filter((diagnostic) => !seen.has(identify(diagnostic)));
}

function unknownProcedureError(name: string, procedures: readonly ProcedureSummary[]): Diagnostic {
  const names = procedures.map((one) => one.name);
  const detail =
    names.length === 0
      ? 'The configuration has no procedures. Declare one with a procedure "NAME" { … } block.'
      : `The configuration has no procedure with this name. ${suggestOrListChoices(name, names)}`;
  return errorDiagnostic("unknown-procedure", `Unknown procedure ${quoted(name)}`, detail);
}
