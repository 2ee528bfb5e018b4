/**
 * @module Builds the errors for command-line filters that do not match anything, such as a misspelled host in `-limit`.
 */

import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { findClosestName, suggestText } from "../../../diagnostics/suggestions.ts";
import { compareText } from "../../../values/set-order.ts";
import { matchesHost, patternSyntaxHint, stripPatternPrefix } from "./host-pattern.ts";
import type { Inventory } from "./inventory.ts";

/**
 * Validates a host pattern. Returns an error if it matches no host or group, or if it cannot be resolved because group
 * membership is not known yet.
 */
export function checkHostPattern(
  pattern: string,
  hosts: readonly string[],
  inventory: Inventory,
): Diagnostic | undefined {
  if (hosts.some((host) => matchesHost(pattern, host))) return undefined;
  const name = stripPatternPrefix(pattern);
  const unknown = unknownGroupsError(name, inventory);
  if (unknown !== undefined || hosts.some((host) => matchesHost(pattern, host, inventory.groupsOf(host))))
    return unknown;
  const known = hostAndGroupNames(hosts, inventory);
  return unknownNameError(
    known.length > hosts.length ? "host or group" : "host",
    name,
    known,
    patternSyntaxHint(name),
  );
}

/** Returns the names of the given hosts and of their groups. */
export const hostAndGroupNames = (hosts: readonly string[], inventory: Inventory): readonly string[] =>
  hosts.flatMap((host) => [host, ...inventory.groupsOf(host)]);

/**
 * Returns the error for a name that cannot be resolved because some host groups are unknown. Returns undefined if all
 * groups are known.
 */
export const unknownGroupsError = (name: string, { incomplete }: Inventory): Diagnostic | undefined =>
  incomplete.length === 0
    ? undefined
    : errorDiagnostic(
        "host-groups-not-yet-known",
        `Cannot resolve host or group ${name}`,
        `No host has this name, and the host groups of ${incomplete.join(", ")} cannot be checked because they are sensitive or depend on resources that have not been planned yet. Select the hosts by name instead.`,
      );

/**
 * Returns the error for a name that matches nothing, and suggests the closest known name in case of a typo.
 *
 * @param advice a hint to show instead of the suggestion
 */
export function unknownNameError(
  noun: string,
  name: string,
  known: Iterable<string>,
  advice = "",
): Diagnostic {
  const all = [...new Set(known)].sort(compareText);
  const near = advice === "" ? findClosestName(name, all) : undefined;
  const listed = `${all.length > 0 && all.length <= 10 ? ` Valid names: ${all.join(", ")}.` : ""}${advice}`;
  return errorDiagnostic(
    "undeclared-reference",
    `Unknown ${noun} ${name}`,
    near === undefined
      ? `This name was not found in the configuration or the state.${listed}`
      : `${suggestText(near)}${listed}`,
  );
}
