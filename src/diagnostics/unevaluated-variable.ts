/** @module Defines the error for HCL that uses an inventory variable whose Jinja template is not evaluated. */
import type { UnevaluatedDetails, UnevaluatedReason } from "../values/unevaluated-value.ts";
import { type Diagnostic, errorDiagnostic } from "./diagnostic.ts";

const advice: Readonly<Record<UnevaluatedReason, string | undefined>> = {
  // The description contains the next step, because the Jinja functions report it without this advice.
  untrusted: undefined,
  jinja_only:
    'The variable itself is usable, but its copy for Jinja in host.vars is not. Select the variables that you need, or leave out the copies: { for name, value in host.vars : name => value if !startswith(name, "conn3x_") }.',
  failed:
    'Correct the variable in the inventory. If it needs facts or other variables, evaluate it in a step: provider::conn3x::jinja_value("{{ NAME }}", { … }, { host = merge(host, { facts = host.facts }) }). A connection variable cannot be evaluated later, so skip it with the ignore option and set it in the ssh block.',
};

/** Creates the error for a use of an unevaluated variable, with the next step for its reason. */
export function unevaluatedVariableError(
  { description, reason }: UnevaluatedDetails,
  location: Parameters<typeof errorDiagnostic>[3],
): Diagnostic {
  const nextStep = advice[reason];
  const detail = nextStep === undefined ? `${description}.` : `${description}.\n\n${nextStep}`;
  return errorDiagnostic("unevaluated-variable", "Inventory variable is not evaluated", detail, location);
}

export const isUnevaluatedVariableError = ({ code }: Diagnostic): boolean => code === "unevaluated-variable";
