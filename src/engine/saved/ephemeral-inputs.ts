/**
 * @module Handles ephemeral variables in saved plans. Their values are never stored, so each one that was set during
 * planning must be set again for the apply.
 */
import type { Configuration } from "../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { VariableInput } from "../evaluate/variables/input-value.ts";

type VariableDeclarations = Pick<Configuration, "variables">;

const isEphemeral = ({ variables }: VariableDeclarations, name: string): boolean =>
  variables.get(name)?.ephemeral === true;

export interface SavedPlanVariables {
  /** The values of the non-ephemeral input variables, which are safe to store in a plan file. */
  readonly variables: readonly VariableInput[];
  /** The names of the ephemeral variables that were set when the plan was created. */
  readonly ephemeral: readonly string[];
}

/** Returns the input variables to store in a plan file. For ephemeral variables, only the names are stored. */
export const getInputsToSave = (
  inputs: readonly VariableInput[],
  declared: VariableDeclarations,
): SavedPlanVariables => ({
  variables: inputs.filter(({ name }) => !isEphemeral(declared, name)),
  ephemeral: [...new Set(inputs.map(({ name }) => name))].filter((name) => isEphemeral(declared, name)),
});

/**
 * Combines the variable values in a saved plan with the ephemeral values supplied for the apply. Returns an error for
 * each ephemeral variable that was set for the plan but not for the apply, or vice versa.
 * @param current the variable values supplied for the apply. Only the ephemeral ones are used.
 */
export function mergeEphemeralInputs(
  { variables, ephemeral }: SavedPlanVariables,
  current: readonly VariableInput[],
  declared: VariableDeclarations,
): { readonly inputs: readonly VariableInput[]; readonly problems: readonly Diagnostic[] } {
  const ephemeralInputs = current.filter(({ name }) => isEphemeral(declared, name));
  const names = new Set(ephemeralInputs.map(({ name }) => name));
  const missing = ephemeral.filter((name) => isEphemeral(declared, name) && !names.has(name));
  const unexpected = [...names].filter((name) => !ephemeral.includes(name));
  const effective = new Map(variables.map((input) => [input.name, input]));
  return {
    inputs: [...variables, ...ephemeralInputs],
    problems: [
      ...[...effective.values()].filter(({ form }) => form === "broken").map(undecryptedVariableError),
      ...missing.map((name) => missingEphemeralError(name, declared)),
      ...unexpected.map((name) => unexpectedEphemeralError(name, declared)),
    ],
  };
}

/**
 * Returns the variable values to use when displaying a saved plan. Ephemeral variables are not saved, so they are
 * unknown unless they are set again. The plan needs one only if the hosts depend on it, as on a vault password.
 */
export const getInputsForDisplay = (
  { variables, ephemeral }: SavedPlanVariables,
  current: readonly VariableInput[] = [],
): readonly VariableInput[] => [
  ...variables,
  ...ephemeral.map(
    (name): VariableInput =>
      current.findLast((input) => input.name === name) ?? { name, text: "", form: "broken", source: "" },
  ),
];

const variableLocation = (name: string, { variables }: VariableDeclarations) => ({
  range: variables.get(name)!.range,
});

const missingEphemeralError = (name: string, declared: VariableDeclarations): Diagnostic =>
  errorDiagnostic(
    "missing-variable-value",
    `No value for variable "${name}"`,
    `The variable is ephemeral, so its value is not stored in the saved plan. Set it again with -var '${name}=…', in a -var-file, or with the environment variable TF_VAR_${name}.`,
    variableLocation(name, declared),
  );

const unexpectedEphemeralError = (name: string, declared: VariableDeclarations): Diagnostic =>
  errorDiagnostic(
    "variable-differs-from-plan",
    `Variable "${name}" differs from the saved plan`,
    "The plan was created with the variable's default value, but a different value is set now. Remove the value, or create a new plan.",
    variableLocation(name, declared),
  );

const undecryptedVariableError = ({ name, source }: VariableInput): Diagnostic =>
  errorDiagnostic(
    "missing-variable-value",
    `No value for variable "${name}"`,
    `The plan was created with -untrusted, which did not decrypt ${source}. Review the checkout, and create a new plan without that option.`,
  );
