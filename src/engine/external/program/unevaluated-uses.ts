/**
 * @module Finds the uses of unevaluated inventory variables before OpenTofu or Terraform plans. For these engines such a
 * variable is an ordinary object, so `try` would hide the error and a comparison would be false.
 */
import { type Configuration, collectConfigurations } from "../../../compiler/index.ts";
import { createProvider } from "../../../core/index.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { isUnevaluatedVariableError } from "../../../diagnostics/unevaluated-variable.ts";
import { createSessionPool } from "../../../host/ssh/index.ts";
import type { VariableInput } from "../../evaluate/variables/input-value.ts";
import { validateConfiguration } from "../../validate.ts";

/** Evaluates the configuration without contacting hosts, and returns only the errors for unevaluated variables. */
export function findUnevaluatedUses(
  configuration: Configuration,
  variables: readonly VariableInput[],
): readonly Diagnostic[] {
  const files = collectConfigurations(configuration).flatMap((directory) => directory.files);
  if (!files.some(({ text }) => text.includes("ansible_inventory"))) return [];
  const provider = createProvider({ sessions: createSessionPool() });
  return validateConfiguration({ configuration, provider, variables, decrypts: true }).filter(
    isUnevaluatedVariableError,
  );
}
