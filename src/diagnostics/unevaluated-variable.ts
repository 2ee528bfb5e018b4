/** @module Defines the error for HCL that uses an inventory variable whose Jinja template is not evaluated. */
import { type Diagnostic, errorDiagnostic } from "./diagnostic.ts";

/** The cause and the next step for Jinja in the output of an inventory command. It follows the name of the variable. */
export const untrustedJinjaReason =
  "contains Jinja, but the inventory is not trusted. If you trust everyone who can edit the inventory, set trusted = true where it is read. If the braces are literal text, mark the value as !unsafe in Ansible";

/** The cause for a value in `conn3x_jinja_vars`. It follows the name of the variable. */
export const jinjaOnlyReason = "has a value that only Jinja can represent";

const jinjaOnlyAdvice =
  'The variable itself is usable, but its copy for Jinja in host.vars is not. Select the variables that you need, or leave out the copies: { for name, value in host.vars : name => value if !startswith(name, "conn3x_") }.';

const advice =
  'Correct the variable in the inventory. If it needs facts or other variables, evaluate it in a step: provider::conn3x::jinja_value("{{ NAME }}", { … }, { host = merge(host, { facts = host.facts }) }). A connection variable cannot be evaluated later, so skip it with the ignore option and set it in the ssh block.';

/** @param description the location, the variable and the cause, without a final period */
export const unevaluatedVariableError = (
  description: string,
  location: Parameters<typeof errorDiagnostic>[3],
): Diagnostic =>
  errorDiagnostic(
    "unevaluated-variable",
    "Inventory variable is not evaluated",
    description.endsWith(untrustedJinjaReason)
      ? `${description}.`
      : `${description}.\n\n${description.endsWith(jinjaOnlyReason) ? jinjaOnlyAdvice : advice}`,
    location,
  );

export const isUnevaluatedVariableError = ({ code }: Diagnostic): boolean => code === "unevaluated-variable";
