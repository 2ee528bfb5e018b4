/**
 * @module Reports an error if a value of `-target`, `-tags` or a similar option does not match anything. Otherwise a
 * typo would silently apply too little or too much.
 */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { isHostSelected, numberRangeHint } from "../evaluate/hosts/host-pattern.ts";
import type { Inventory } from "../evaluate/hosts/inventory.ts";
import {
  checkHostPattern,
  hostAndGroupNames,
  unknownGroupsError,
  unknownNameError,
} from "../evaluate/hosts/unmatched-filter-errors.ts";
import type { InstanceIdentity } from "../evaluate/resources/instance-identity.ts";
import type { SelectableResource } from "./selectable-resources.ts";
import {
  byAddress,
  byCircuit,
  byStep,
  byTag,
  byTarget,
  matchesAllInstances,
  type SelectionFilter,
} from "./selection-filters.ts";
import type { RunFilterOptions } from "./selection-options.ts";
import { formatStepPath } from "./step-pattern.ts";
import { isStepName, stepNotFoundError } from "./step-reference.ts";

export interface SelectableInstance {
  readonly candidate: SelectableResource;
  readonly subject: InstanceIdentity;
  readonly chosen: boolean;
}

export function checkSelectionNames(
  { target, circuit, step, tags, skipTags, exclude, limit }: Required<RunFilterOptions>,
  candidates: readonly SelectableResource[],
  seen: readonly SelectableInstance[],
  inventory: Inventory,
): readonly Diagnostic[] {
  const matchesNothing = (by: (names: readonly string[]) => SelectionFilter) => (name: string) => {
    const criterion = by([name]);
    return (
      !candidates.some((candidate) => matchesAllInstances(criterion, candidate)) &&
      !seen.some(({ candidate, subject }) => criterion.matches(candidate, subject))
    );
  };
  const all = (names: "addresses" | "circuits" | "tags") => candidates.flatMap((one) => one[names]);
  const addresses = () => [...all("addresses"), ...seen.map(({ subject }) => subject.address)];
  const hosts = [...new Set([...inventory.hosts, ...seen.flatMap(({ subject }) => subject.host ?? [])])];
  const excludedHosts = exclude.filter(matchesNothing(byAddress)).filter(matchesNothing(byStep));
  return [
    ...target.filter(matchesNothing(byTarget)).map((name) =>
      isStepName(name) || !name.includes(".")
        ? stepNotFoundError(
            name,
            seen.map(({ subject }) => subject),
            "the configuration or the state",
          )
        : unknownNameError("address", name, addresses()),
    ),
    ...circuit
      .filter(matchesNothing(byCircuit))
      .map((name) => unknownNameError("circuit", name, all("circuits"))),
    ...step
      .filter(matchesNothing(byStep))
      .map((name) =>
        unknownNameError(
          "step or handler",
          name,
          listStepSuggestions(name, candidates),
          numberRangeHint(name),
        ),
      ),
    ...[...tags, ...skipTags]
      .filter(matchesNothing(byTag))
      .map((name) => unknownNameError("tag", name, all("tags"))),
    ...checkLimitPatterns(limit, hosts, inventory),
    ...excludedHosts.flatMap((name) => {
      if (checkHostPattern(name, hosts, inventory) === undefined) return [];
      const known = [
        ...addresses(),
        ...listStepSuggestions(name, candidates),
        ...hostAndGroupNames(hosts, inventory),
      ];
      return [
        unknownGroupsError(name, inventory) ??
          unknownNameError("address, step or host", name, known, numberRangeHint(name)),
      ];
    }),
  ];
}

/**
 * Returns "did you mean" candidates for an unmatched `-step` pattern. Each step path is shortened to the same number of
 * segments as the pattern.
 */
function listStepSuggestions(pattern: string, candidates: readonly SelectableResource[]): readonly string[] {
  const parts = pattern.split("/").length;
  return candidates.flatMap(({ path }) =>
    path.slice(1).map((_, i) => formatStepPath(path.slice(0, i + 2).slice(-parts))),
  );
}

/** Returns an error if a `-limit` pattern does not match any host, or if the patterns together exclude every host. */
export function checkLimitPatterns(
  patterns: readonly string[],
  hosts: readonly string[],
  inventory: Inventory,
): readonly Diagnostic[] {
  // A retry file has thousands of names, and each one would otherwise be compared with every host.
  const names = new Set(hosts);
  const problems = patterns
    .filter((pattern) => !names.has(pattern))
    .flatMap((pattern) => checkHostPattern(pattern, hosts, inventory) ?? []);
  if (patterns.length === 0 || problems.length > 0) return problems;
  if (hosts.some((host) => isHostSelected(patterns, host, inventory.groupsOf(host)))) return [];
  const detail =
    "To be selected, a host must match at least one pattern without a prefix, every pattern that starts with &, and no pattern that starts with !.";
  return [errorDiagnostic("no-hosts-selected", `No hosts match -limit ${patterns.join(",")}`, detail)];
}
