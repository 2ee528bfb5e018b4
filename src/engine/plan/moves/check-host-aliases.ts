/** @module Refuses a plan that removes a host under one address while its machine stays, or may stay, under another (rule C26). */

import { createAliasSearch, hostAliasError, listMachineIds } from "../../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { displayName } from "../../../values/step-name.ts";
import type { PlannedChange } from "../../plan.ts";
import { formatHint } from "../objects/retained-object-warnings.ts";
import { goneHostAdvice } from "../stored/plan-deletions.ts";
import { createMoveSuggester } from "./suggest-moved-block.ts";

const isDeleted = ({ decision }: PlannedChange): boolean => decision.action === "delete";

/** Returns one error for each machine, with the `moved` block if the remaining instances are new. */
export function checkHostAliases(changes: readonly PlannedChange[]): readonly Diagnostic[] {
  const machines = new Set(changes.filter(isDeleted).flatMap(listMachineIds));
  const search = createAliasSearch<PlannedChange>();
  const pairs = changes
    .filter((change) => machines.size > 0 && listMachineIds(change).some((id) => machines.has(id)))
    .flatMap((change) => search(change) ?? []);
  if (pairs.length === 0) return checkUnidentifiedHosts(changes);
  const suggest = createMoveSuggester(changes.filter((one) => !isDeleted(one)));
  return [...Map.groupBy(pairs, ({ removed }) => listMachineIds(removed)[0]).values()].map((group) => {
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

/** Returns an error for each removed host that does not respond, if a new host of its circuit may be the same machine. */
function checkUnidentifiedHosts(changes: readonly PlannedChange[]): readonly Diagnostic[] {
  const removals = changes.filter(isUnidentifiedRemoval);
  if (removals.length === 0) return [];
  const staying = changes.filter((change) => !isDeleted(change));
  const configured = new Set(staying.map(({ host }) => host));
  const added = Map.groupBy(
    selectOnePerHost(staying, (own) => own.every(isNew)),
    ({ circuit }) => circuit,
  );
  const pairs = selectOnePerHost(removals, ([first]) => !configured.has(first!.host)).flatMap((removed) => {
    const created = added.get(removed.circuit)?.find((one) => mayBeSameMachine(removed, one));
    return created === undefined ? [] : { removed, created };
  });
  const suggest = createMoveSuggester(staying);
  return [...Map.groupBy(pairs, ({ removed }) => removed.host)].map(([host, own]) => {
    const moves = own.flatMap(({ removed, created }) => suggest(removed.address, created.address) ?? []);
    return errorDiagnostic(
      "removed-host-unidentified",
      "Failed to identify a removed host",
      `The plan would delete objects through the old address of ${host}, which does not respond, and the new host ${own[0]!.created.host} may be the same machine. ${goneHostAdvice({ host })}${moves.length > 0 ? formatHint(moves, []) : ""}`,
    );
  });
}

const isUnidentifiedRemoval = ({ decision: { isUnidentified, keeps, reasons } }: PlannedChange): boolean =>
  isUnidentified === true && keeps === undefined && reasons[0]?.kind === "host_removed";

const isNew = ({ decision }: PlannedChange): boolean =>
  decision.reasons.some(({ kind }) => kind === "create");

function mayBeSameMachine(removed: PlannedChange, created: PlannedChange): boolean {
  const before = removed.decision.installation;
  const now = created.decision.installation;
  return before === undefined || now === undefined || before === now;
}

/**
 * Returns one change for each host of each circuit, preferably one that identifies the machine.
 *
 * @param includes selects the hosts by their changes
 */
const selectOnePerHost = (
  changes: readonly PlannedChange[],
  includes: (own: readonly PlannedChange[]) => boolean,
): readonly PlannedChange[] =>
  [...Map.groupBy(changes, ({ circuit, host }) => `${circuit} ${host}`).values()]
    .filter(includes)
    .map((own) => own.find(({ decision }) => decision.installation !== undefined) ?? own[0]!);
