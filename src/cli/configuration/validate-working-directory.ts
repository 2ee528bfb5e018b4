/** @module Runs the checks of `conn3x validate`, which the language server shares. */
import { type Configuration, collectConfigurations, loadConfiguration } from "../../compiler/index.ts";
import { createProvider } from "../../core/index.ts";
import { type Diagnostic, hasErrors, sortByLocation } from "../../diagnostics/diagnostic.ts";
import { buildStaticPlan, type Engine, withUnreadVariables } from "../../engine/index.ts";
import { createSessionPool } from "../../host/ssh/index.ts";
import { kinds } from "../../resources/index.ts";
import type { RepeatableOptionValues } from "../command-line/option.ts";
import type { ConfigurationWithVariables } from "./configuration.ts";
import { tolerateUndecrypted } from "./encrypted-variables.ts";
import { compileProcedures, withoutRepetitions } from "./procedures.ts";
import { collectVariables } from "./variables.ts";

const directory = ".";

/**
 * Loads and validates the configuration and its procedures. The diagnostics are sorted by location.
 *
 * @param connect opens connections for an external engine's provider
 * @param lists the `-var` and `-var-file` options
 */
export async function validateWorkingDirectory(
  engine: Engine,
  connect: Parameters<Engine["validate"]>[0]["connect"],
  lists: RepeatableOptionValues["lists"],
): Promise<ConfigurationWithVariables> {
  const configuration = await loadConfiguration(directory, { kinds });
  const collected = collectVariables(directory, process.env, lists, configuration.variables);
  // A module's caller may set any variable, so its defaults do not have to be valid on their own.
  const inputs = isModule(configuration)
    ? withUnreadVariables(collected.inputs, configuration)
    : collected.inputs;
  const variables = { ...collected, inputs, diagnostics: tolerateUndecrypted(collected.diagnostics) };
  const found = await engine.validate({ configuration, variables, connect });
  const files = collectConfigurations(configuration).flatMap((one) => one.files);
  const all = [...configuration.diagnostics, ...variables.diagnostics, ...found];
  const root = { configuration, variables: variables.inputs };
  for (const procedure of await compileProcedures(root)) {
    // Procedures run under the embedded engine, whichever engine is selected. Validation never connects to a host.
    const own = buildStaticPlan({
      ...procedure,
      provider: createProvider({ sessions: createSessionPool() }),
    });
    all.push(...withoutRepetitions([...procedure.diagnostics, ...own.diagnostics], all));
    if (configuration.fleet === undefined || hasErrors(all)) continue;
    const { checkProcedureZones } = await import("../../fleet/index.ts");
    all.push(...checkProcedureZones({ ...procedure, root }));
  }
  const relevant = all.filter((one) => !isAboutUncalledModule(one, configuration));
  return { ...root, diagnostics: sortByLocation(relevant, files) };
}

const isModule = ({ circuits }: Configuration): boolean =>
  circuits.length > 0 && circuits.every(({ isCalled }) => isCalled);

/** A module is valid without a caller. A plan still warns. */
const isAboutUncalledModule = ({ code, range }: Diagnostic, root: Configuration): boolean =>
  code === "circuit-without-hosts" &&
  isModule(root) &&
  root.circuits.some((circuit) => circuit.range === range);
