/** @module Defines the error for HCL that uses an inventory variable whose Jinja template is not evaluated. */
import { type Diagnostic, errorDiagnostic } from "./diagnostic.ts";

/** @param description the location, the variable and the cause, without a final period */
export const unevaluatedVariableError = (
  description: string,
  location: Parameters<typeof errorDiagnostic>[3],
): Diagnostic =>
  errorDiagnostic(
    "unevaluated-variable",
    "Inventory variable is not evaluated",
    `${description}.\n\nCorrect the variable in the inventory. If it needs facts or other variables, evaluate it in a step: provider::conn3x::jinja_value("{{ NAME }}", { … }, { host = host }). A connection variable cannot be evaluated later, so skip it with the ignore option and set it in the ssh block.`,
    location,
  );

export const isUnevaluatedVariableError = ({ code }: Diagnostic): boolean => code === "unevaluated-variable";
