/**
 * @module Evaluates a configuration before OpenTofu or Terraform does, to find the secrets and errors that these engines
 * cannot report. No host is contacted, so values that come from resources are unknown.
 */
import { type Configuration, collectConfigurations, mayDecryptFiles } from "../../compiler/index.ts";
import { createProvider, providerSchema } from "../../core/index.ts";
import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { isUnevaluatedVariableError } from "../../diagnostics/unevaluated-variable.ts";
import { createSessionPool } from "../../host/ssh/index.ts";
import { markPaths } from "../../values/marks.ts";
import { memoize } from "../../values/memoize.ts";
import { markedStrings, registerSensitiveSettings } from "../../values/secrets/secret-registry.ts";
import type { VariableInput } from "../evaluate/variables/input-value.ts";
import { validateConfiguration, validateHosts } from "../inspect/validate.ts";

/**
 * Registers the sensitive values of a configuration, so that the attached provider masks them. The engines do not pass
 * sensitivity information to providers.
 */
export function registerConfiguredSecrets(
  configuration: Configuration,
  variables: readonly VariableInput[],
): void {
  evaluateOnce(configuration)(variables);
}

/**
 * Returns the problems that the engine would miss. For the engine, a `hosts` argument is an untyped map. An unevaluated
 * inventory variable is an ordinary object, so `try` would hide the error and a comparison would be false. The engine also
 * ignores the order of circuits (rule X13), which only matters if the command changes hosts.
 */
export function findProblemsHiddenFromEngine(
  configuration: Configuration,
  variables: readonly VariableInput[],
  changesHosts = false,
): readonly Diagnostic[] {
  const diagnostics = evaluateOnce(configuration)(variables);
  // The evaluation validates the hosts too. If it has reported problems, validate them again to identify the host errors.
  const checksOrder =
    changesHosts &&
    collectConfigurations(configuration)
      .flatMap(({ circuits }) => circuits)
      .filter(({ isCalled }) => !isCalled).length > 1;
  if (diagnostics?.length === 0 && !checksOrder) return [];
  const hostProblems = validateHosts(
    { configuration, variables, provider: { schema: providerSchema } },
    { checksOrder },
  );
  if (hasErrors(hostProblems)) return hostProblems;
  return [...hostProblems, ...(diagnostics ?? []).filter(isUnevaluatedVariableError)];
}

const evaluateOnce = memoize((configuration: Configuration) =>
  memoize((variables: readonly VariableInput[]) => evaluateInstances(configuration, variables)),
);

/**
 * Evaluates every instance and registers its secrets.
 *
 * @returns all diagnostics, or undefined if the configuration has neither secrets nor an inventory and was not evaluated
 */
function evaluateInstances(
  configuration: Configuration,
  variables: readonly VariableInput[],
): readonly Diagnostic[] | undefined {
  const files = collectConfigurations(configuration).flatMap((directory) => directory.files);
  const hasKeyword = files.some(({ text }) => /sensitive|ephemeral|ansible_inventory/.test(text));
  if (!hasKeyword && !mayDecryptFiles(configuration)) return undefined;
  const provider = createProvider({ sessions: createSessionPool() });
  return validateConfiguration(
    { configuration, provider, variables, decrypts: true },
    (_resource, _subject, _key, { config, marks }) => {
      if (marks.length > 0) registerSensitiveSettings(markedStrings(markPaths(config, marks)));
    },
  );
}
