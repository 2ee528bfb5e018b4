/** @module Defines the names of generated resources and local values, and validates the names that users choose. */

import { type Diagnostic, errorDiagnostic } from "../diagnostics/diagnostic.ts";
import { quoted } from "../diagnostics/quote-names.ts";
import type { SourceRange } from "../diagnostics/source.ts";
import { isIdentifier } from "../values/lexical-rules.ts";

/**
 * Returns the name of the resource or module call that a step, handler or module compiles to, such as `web__config`.
 * The maintenance action `balancer/drain` compiles to `web__balancer__drain`.
 */
export const resourceName = (circuit: string, member: string): string =>
  `${circuit}__${member.replace("/", "__")}`;

/**
 * Splits a name such as `web__config` into the circuit name and the step, handler or module name. Returns undefined if
 * the name does not have that form.
 */
export function splitResourceName(
  name: string,
): { readonly circuit: string; readonly member: string } | undefined {
  const at = name.indexOf("__");
  return at <= 0 ? undefined : { circuit: name.slice(0, at), member: name.slice(at + 2).replace("__", "/") };
}

/**
 * The type of the resource that provides `host.facts`. The compiler adds this resource, and it cannot be used as a
 * step.
 */
export const factsType = "conn3x_facts";

/** The suffix in the name of the resource that gathers host facts, as in `conn3x_facts.web__facts`. */
export const factsMemberName = "facts";

/** Returns the name of the generated local value that `circuit.NAME.hosts` compiles to. */
export const hostObjectsLocalName = (circuit: string, withFacts: boolean): string =>
  `conn3x_${circuit}__host_${withFacts ? "facts" : "objects"}`;

/** Returns the name of the generated local value that holds the hosts of a circuit. */
export const hostsLocalName = (circuit: string): string => `conn3x_${circuit}_hosts`;

/** Returns the name of the local value in compiled files that holds the login for each host of a circuit. */
export const loginsLocalName = (circuit: string): string => `conn3x_${circuit}_ssh`;

/** Returns the name of the local value in compiled files that holds the `for_each` value of a step's resource. */
export const forEachLocalName = (resource: string): string => `conn3x_${resource}_for_each`;

/** Returns the name of the local value in a compiled module that holds the host, key and value of each instance of a step. */
export const itemsLocalName = (resource: string): string => `conn3x_${resource}_items`;

/** Returns the name of the local value in compiled files that holds all instances of a step's resource. */
export const instancesLocalName = (resource: string): string => `conn3x_${resource}_instances`;

/** Returns the name of the generated local value that holds the hosts and logins that a circuit passes to modules. */
export const moduleHostsLocalName = (circuit: string): string => `conn3x_${circuit}__module_hosts`;

/** Returns the name of the local value in compiled files that holds the condition of each instance of a resource. */
export const conditionLocalName = (resource: string): string => `conn3x_${resource}_when`;

/** Returns the name of the generated local value that holds the logins of all hosts that `run_on` can name. */
export const delegationHostsLocalName = (circuit: string): string => `conn3x_${circuit}__run_on_hosts`;

/** Returns the name of the generated local value that lists the host names of a circuit in rollout order. */
export const orderedHostsLocalName = (circuit: string): string => `conn3x_${circuit}__ordered_hosts`;

/** Returns the name of the generated local value that holds a local value of a circuit. */
export const circuitLocalName = (circuit: string, local: string, isPerHost: boolean): string =>
  `conn3x_${circuit}__${local}_${isPerHost ? "by_host" : "shared"}`;

/** Splits a result of {@link circuitLocalName} into its parts. Returns undefined for other names. */
export function splitCircuitLocalName(
  name: string,
): { readonly circuit: string; readonly local: string; readonly isPerHost: boolean } | undefined {
  const [, circuit, local, suffix] = /^conn3x_(.+?)__(.+)_(by_host|shared)$/.exec(name) ?? [];
  return circuit && local ? { circuit, local, isPerHost: suffix === "by_host" } : undefined;
}

/** The name of the generated local value that holds all hosts passed to a module by the calling circuit. */
export const inheritedHostsLocalName = "conn3x_hosts";

/** Checks whether a name has the form of a generated local value that holds hosts. */
export const isHostsLocalName = (name: string): boolean => /^conn3x_(.+_)?hosts$/.test(name);

/** The types of blocks whose names become part of a resource name. An `action` belongs to a `maintenance` block. */
export type NamedBlockType =
  "circuit" | "procedure" | "step" | "handler" | "module" | "maintenance" | "action";

/**
 * Validates the name of a circuit, step, handler or module. Returns an error, or undefined if the name is valid.
 *
 * A resource name `CIRCUIT__MEMBER` must split unambiguously. Therefore no name may contain a double underscore, and a
 * circuit name may not end with an underscore.
 */
export function validateName(role: NamedBlockType, name: string, range: SourceRange): Diagnostic | undefined {
  const problem = !isIdentifier(name)
    ? "A name must start with a letter or underscore and may contain only letters, digits, underscores and dashes."
    : name.includes("__")
      ? "A name cannot contain a double underscore, because it separates the circuit name from the step name in resource names. " +
        `Use a single underscore: ${quoted(name.replace(/__+/g, "_"))}.`
      : ["circuit", "procedure", "maintenance"].includes(role) && name.endsWith("_")
        ? `A ${role} name cannot end with an underscore, because a double underscore follows it in resource names.`
        : undefined;
  return problem === undefined
    ? undefined
    : errorDiagnostic("invalid-name", `Invalid ${role} name ${quoted(name)}`, problem, { range });
}
