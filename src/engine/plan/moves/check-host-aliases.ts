/** @module Refuses a plan that removes a host under one address while its machine stays under another (rule C26). */

import { createAliasSearch, hostAliasError } from "../../../core/index.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { displayName } from "../../../values/step-name.ts";
import type { PlannedChange } from "../../plan.ts";
import { formatHint } from "../objects/retained-object-warnings.ts";
import { createMoveSuggester } from "./suggest-moved-block.ts";

/** Returns one error for each machine, with the `moved` block if the remaining instances are new. */
export function checkHostAliases(changes: readonly PlannedChange[]): readonly Diagnostic[] {
  const isDeleted = ({ decision }: PlannedChange): boolean => decision.action === "delete";
  const machines = new Set(changes.filter(isDeleted).map(({ decision }) => decision.machine));
  const search = createAliasSearch<PlannedChange>();
  const pairs = changes.flatMap((one) => (machines.has(one.decision.machine) && search(one)) || []);
  if (pairs.length === 0) return [];
  const suggest = createMoveSuggester(changes.filter((one) => !isDeleted(one)));
  return [...Map.groupBy(pairs, ({ removed }) => removed.decision.machine).values()].map((group) => {
    const { removed, declared } = group[0]!;
    const moves = group.flatMap(
      (pair) =>
        (pair.declared.decision.action === "create" &&
          suggest(pair.removed.address, pair.declared.address)) ||
        [],
    );
    const forget =
      removed.decision.reasons[0]?.kind === "host_removed"
        ? 'set on_host_removed = "forget" in its circuit'
        : `run "conn3x state rm '${removed.address}'"`;
    const advice = ` To remove it from the state only, ${forget}.${moves.length > 0 ? formatHint(moves, []) : ""}`;
    return hostAliasError(displayName(removed), displayName(declared), advice);
  });
}
