/**
 * @module Names: those of the resources that a circuit compiles to, and the rules for names that users choose.
 */

import { type Diagnostic, errorDiagnostic } from "../diagnostics/diagnostic.ts";
import { quoted } from "../diagnostics/quoted.ts";
import type { SourceRange } from "../diagnostics/source.ts";
import { isIdentifier } from "../values/strings.ts";

/** Name of the resource that a step or handler becomes, and of the call that a module becomes: `web__config`. */
export const resourceName = (circuit: string, member: string): string => `${circuit}__${member}`;

/** The reverse of {@link resourceName}; undefined for a name that no circuit gives. */
export function splitResourceName(
  name: string,
): { readonly circuit: string; readonly member: string } | undefined {
  const at = name.indexOf("__");
  return at <= 0 ? undefined : { circuit: name.slice(0, at), member: name.slice(at + 2) };
}

/** Type of the resource behind `host.facts`: the compiler adds it, no step becomes one. */
export const factsType = "conn3x_facts";

/** Name of the local value with the hosts of a circuit. */
export const hostsLocalName = (circuit: string): string => `conn3x_${circuit}_hosts`;

/** Name of the local value with all hosts that a module is given by the circuit that calls it. */
export const inheritedHostsLocalName = "conn3x_hosts";

/** Whether a local value's name is one of these two. */
export const isHostsLocalName = (name: string): boolean => /^conn3x_(.+_)?hosts$/.test(name);

/**
 * What is wrong with the name of a circuit, step or handler.
 *
 * `CIRCUIT__MEMBER` must be unambiguous to split: so no name contains a double underscore, and that of a circuit does not
 * end with one.
 */
export function validateName(
  role: "circuit" | "step" | "handler" | "module",
  name: string,
  range: SourceRange,
): Diagnostic | undefined {
  const problem = !isIdentifier(name)
    ? "A name must start with a letter or underscore and may contain only letters, digits, underscores and dashes."
    : name.includes("__")
      ? "A name cannot contain a double underscore, because it separates the circuit name from the step name in resource names. " +
        `Use a single underscore: ${quoted(name.replace(/__+/g, "_"))}.`
      : role === "circuit" && name.endsWith("_")
        ? "A circuit name cannot end with an underscore, because a double underscore follows it in resource names."
        : undefined;
  return problem === undefined
    ? undefined
    : errorDiagnostic("invalid-name", `Invalid ${role} name ${quoted(name)}`, problem, { range });
}
