/**
 * @module Handles ephemeral variables in saved plans. Their values are never stored, so each one that was set during
 * planning must be set again for the apply.
 */
import type { Configuration } from "../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { VariableInput } from "../evaluate/variables/input-value.ts";

type Declared = Pick<Configuration, "variables">;

const isEphemeral = ({ variables }: Declared, name: string): boolean =>
  variables.get(name)?.ephemeral === true;

export interface InputsOfPlan {
  /** The inputs that a saved plan may store. */
  readonly variables: readonly VariableInput[];
  /** The names of the ephemeral variables that were set when the plan was created. */
  readonly ephemeral: readonly string[];
}

/** Returns the inputs to store in a saved plan. Only the names of ephemeral variables are kept. */
export const storedInputs = (inputs: readonly VariableInput[], declared: Declared): InputsOfPlan => ({
  variables: inputs.filter(({ name }) => !isEphemeral(declared, name)),
  ephemeral: [...new Set(inputs.map(({ name }) => name))].filter((name) => isEphemeral(declared, name)),
});

/**
 * Combines the inputs of a saved plan with the current values of its ephemeral variables. Reports an error for an
 * ephemeral variable that was set in only one of the two runs.
 *
 * @param given all current inputs, of which only the ephemeral ones are used
 */
export function inputsAgain(
  { variables, ephemeral }: InputsOfPlan,
  given: readonly VariableInput[],
  declared: Declared,
): { readonly inputs: readonly VariableInput[]; readonly problems: readonly Diagnostic[] } {
  const again = given.filter(({ name }) => isEphemeral(declared, name));
  const names = new Set(again.map(({ name }) => name));
  const missing = ephemeral.filter((name) => isEphemeral(declared, name) && !names.has(name));
  const more = [...names].filter((name) => !ephemeral.includes(name));
  return {
    inputs: [...variables, ...again],
    problems: [
      ...missing.map((name) => notGivenAgain(name, declared)),
      ...more.map((name) => notGivenBefore(name, declared)),
    ],
  };
}

/** Returns the inputs for displaying a saved plan, with unknown values for its ephemeral variables. */
export const inputsToShow = ({ variables, ephemeral }: InputsOfPlan): readonly VariableInput[] => [
  ...variables,
  ...ephemeral.map((name): VariableInput => ({ name, text: "", form: "broken", source: "" })),
];

const about = (name: string, { variables }: Declared) => ({ range: variables.get(name)!.range });

const notGivenAgain = (name: string, declared: Declared): Diagnostic =>
  errorDiagnostic(
    "missing-variable-value",
    `No value for variable "${name}"`,
    `The variable is ephemeral, so its value is not stored in the saved plan. Set it again with -var '${name}=…', in a -var-file, or with the environment variable TF_VAR_${name}.`,
    about(name, declared),
  );

const notGivenBefore = (name: string, declared: Declared): Diagnostic =>
  errorDiagnostic(
    "variable-differs-from-plan",
    `Variable "${name}" differs from the saved plan`,
    "The plan was created with the variable's default value, but a different value is set now. Remove the value, or create a new plan.",
    about(name, declared),
  );
