/**
 * @module Errors for patterns and names that select nothing, such as a pattern that matches no host and no group.
 */

import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { nearest, suggestText } from "../../../diagnostics/nearest.ts";
import { compareText } from "../../../values/set-order.ts";
import { isOfHost, namesIn, patternAdvice } from "./host-pattern.ts";
import type { Inventory } from "./inventory.ts";

/** Why a pattern cannot choose among the hosts; undefined when it can. */
export function hostProblem(
  pattern: string,
  hosts: readonly string[],
  inventory: Inventory,
): Diagnostic | undefined {
  if (hosts.some((host) => isOfHost(pattern, host))) return undefined;
  const name = namesIn(pattern);
  const unknown = unknownGroups(name, inventory);
  if (unknown !== undefined || hosts.some((host) => isOfHost(pattern, host, inventory.groupsOf(host))))
    return unknown;
  const known = withGroups(hosts, inventory);
  return nothingNamed(
    known.length > hosts.length ? "host or group" : "host",
    name,
    known,
    patternAdvice(name),
  );
}

/** The names of hosts and of their groups. */
export const withGroups = (hosts: readonly string[], inventory: Inventory): readonly string[] =>
  hosts.flatMap((host) => [host, ...inventory.groupsOf(host)]);

/** The error for a name that may be that of a group which is not known; undefined when all are. */
export const unknownGroups = (name: string, { incomplete }: Inventory): Diagnostic | undefined =>
  incomplete.length === 0
    ? undefined
    : errorDiagnostic(
        "host-groups-not-yet-known",
        `Cannot resolve host or group ${name}`,
        `No host has this name, and the host groups of ${incomplete.join(", ")} cannot be checked because they are sensitive or depend on resources that have not been planned yet. Select the hosts by name instead.`,
      );

/**
 * Returns the error for a name that selects nothing, and suggests the nearest known name.
 *
 * @param advice replaces the suggestion
 */
export function nothingNamed(what: string, name: string, known: Iterable<string>, advice = ""): Diagnostic {
  const all = [...new Set(known)].sort(compareText);
  const near = advice === "" ? nearest(name, all) : undefined;
  const listed = `${all.length > 0 && all.length <= 10 ? ` Valid names: ${all.join(", ")}.` : ""}${advice}`;
  return errorDiagnostic(
    "undeclared-reference",
    `Unknown ${what} ${name}`,
    near === undefined
      ? `This name was not found in the configuration or the state.${listed}`
      : `${suggestText(near)}${listed}`,
  );
}
