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
        `There is no host ${name}, and not all groups are known`,
        `The groups of the hosts of ${incomplete.join(", ")} are sensitive, or come from resources and are not known before the plan. Name the hosts themselves.`,
      );

/**
 * Returns the error for a name that selects nothing, and suggests the nearest known name.
 *
 * @param advice replaces the suggestion
 */
export function nothingNamed(what: string, name: string, known: Iterable<string>, advice = ""): Diagnostic {
  const all = [...new Set(known)].sort(compareText);
  const near = advice === "" ? nearest(name, all) : undefined;
  const listed = `${all.length > 0 && all.length <= 10 ? ` There are: ${all.join(", ")}.` : ""}${advice}`;
  return errorDiagnostic(
    "undeclared-reference",
    `There is no ${what} ${name}`,
    near === undefined
      ? `Neither the configuration nor the state has one.${listed}`
      : `${suggestText(near)}${listed}`,
  );
}
