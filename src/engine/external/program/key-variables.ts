/**
 * @module Passes `-var` and `-var-file` to the commands that need them only for the `encryption` block. OpenTofu accepts
 * the options for all of these commands. Terraform does not, but it is refused if there are encryption settings.
 */
import type { Configuration } from "../../../compiler/index.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { hasEncryptionSettings } from "../../encryption/with-encryption.ts";
import type { EncryptionVariables, VariableOption } from "../../engine.ts";

/** The number of words in the name of each command. */
const commandLengths: Readonly<Record<string, number>> = {
  apply: 1,
  "force-unlock": 1,
  init: 1,
  show: 1,
  state: 2,
  workspace: 2,
};

/** Inserts the arguments after the name of the command, unless it has them already or does not need them. */
export function withKeyVariables(
  configuration: Pick<Configuration, "encryption">,
  args: readonly string[],
  variableArguments: readonly string[],
): readonly string[] {
  const length = commandLengths[args[0] ?? ""];
  if (length === undefined || !hasEncryptionSettings(configuration)) return args;
  return args.toSpliced(length, 0, ...variableArguments.filter((one) => !args.includes(one)));
}

/**
 * Returns the options for a command that does not evaluate the rest of the configuration. The command must not run if
 * there are problems, because OpenTofu would use the ciphertext in a sops file as the passphrase.
 */
export function loadKeyVariables(
  configuration: Configuration,
  { loadVariables, loadVariableOptions }: EncryptionVariables,
): { readonly variables: readonly VariableOption[]; readonly problems: readonly Diagnostic[] } {
  const variables = hasEncryptionSettings(configuration) ? loadVariableOptions() : [];
  const diagnostics = variables.length === 0 ? [] : loadVariables().diagnostics;
  return { variables, problems: diagnostics.filter(({ severity }) => severity === "error") };
}
