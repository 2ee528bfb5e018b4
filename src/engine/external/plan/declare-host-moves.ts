/** @module Passes the moves of renamed hosts and `run_once` results to OpenTofu or Terraform as `moved` blocks (rule C26). */

import { join } from "node:path";
import { getSshBlock } from "../../../host/login/index.ts";
import { rmSync, writeFileSync } from "../../../platform/files/write.ts";
import { instanceAddress, parseAddress } from "../../../values/address.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { once } from "../../../values/memoize.ts";
import { isNull } from "../../../values/value.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { findHostMoves } from "../../plan/moves/host-moves.ts";
import { listResultSteps, pairResults } from "../../plan/moves/result-moves.ts";
import { collectMovedBlocks, findRenamedKey } from "../../plan/stored/moved-blocks.ts";
import type { RunOnceHosts } from "../../plan/stored/run-once-hosts.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
import { getResourceAddress, parseHostKey } from "../../step-address.ts";
import type { EngineSession } from "../program/engine-session.ts";
import type { ResolvedTargetSelection } from "./resolve-selection.ts";

/** The moves for which Conn3x has written blocks. */
export interface DeclaredMoves {
  /** Both addresses of each move. An engine refuses a plan whose targets omit one of them. */
  readonly addresses: readonly string[];
  /** The hosts that the results of `run_once` commands leave. */
  readonly runOnceHosts: RunOnceHosts;
}

type Move = readonly [from: string, to: string];

/**
 * Writes the blocks into the working directory, until the returned session is closed.
 *
 * @param listGone returns the stored instances that the refresh has dropped, as it does if an address leads to a new machine
 * @returns undefined if nothing moves
 */
export function declareHostMoves(
  session: EngineSession,
  plan: Plan,
  { targets, fullPlan = plan }: ResolvedTargetSelection,
  { loaded, refresh }: { readonly loaded: LoadedConfiguration; readonly refresh: boolean },
  listGone: () => readonly PlannedChange[],
): (DeclaredMoves & { readonly session: EngineSession }) | undefined {
  const renames = new Map(findRenames(fullPlan, loaded));
  const planned = new Set(fullPlan.changes.map(({ address }) => address));
  // A renamed host that is no longer first has no instance that could receive its result.
  const paired = new Set([...renames].filter(([, to]) => planned.has(to)).flat());
  const others = fullPlan.changes.filter(({ address }) => !paired.has(address));
  // Only a refresh can remove the identity of the old machine from the state.
  const results = refresh ? findResults(others, loaded, once(listGone)) : [];
  const moves = new Map([...renames].filter(([, to]) => targets?.includes(to) !== false));
  const runOnceHosts: Record<string, readonly string[]> = {};
  for (const { from, to } of results) {
    const resource = getResourceAddress(to);
    const source = instanceAddress(resource, from.key);
    moves.set(source, to.address);
    runOnceHosts[resource] = [parseHostKey(parseAddress(renames.get(source) ?? source)!.key)!.host];
    session.attached.transfers.add(from.object, getSshBlock(unmarkDeep(to.after).value));
  }
  if (moves.size === 0) return undefined;
  const path = join(loaded.configuration.directory, "conn3x_renamed_hosts.tf");
  const remove = (): void => rmSync(path, { force: true });
  process.once("exit", remove);
  writeFileSync(
    path,
    [...moves].map(([from, to]) => `moved {\n  from = ${from}\n  to   = ${to}\n}\n`).join(""),
  );
  const close = () => session.close().finally(remove);
  return { session: { ...session, close }, addresses: [...moves].flat(), runOnceHosts };
}

/** Pairs the `run_once` commands that a plan creates with the results that it would discard. */
function findResults(
  changes: readonly PlannedChange[],
  loaded: LoadedConfiguration,
  listGone: () => readonly PlannedChange[],
) {
  return listResultSteps(loaded).flatMap((step) => {
    const isOwn = (change: PlannedChange): boolean =>
      getResourceAddress(change) === step.resource.address && change.deposed === undefined;
    const own = changes.filter(isOwn);
    const created = own.filter(({ decision }) => decision.action === "create");
    if (created.length === 0) return [];
    const gone = listGone().filter((one) => isOwn(one) && isNull(one.after));
    const isAmong = (all: readonly PlannedChange[], { key }: PlannedChange) =>
      all.some((one) => one.key === key);
    const leaving = [
      ...own.filter(({ decision }) => decision.action === "delete"),
      ...gone.filter((one) => !isAmong(own, one)),
    ];
    return pairResults(
      step,
      leaving.map(({ key, before }) => ({ key, object: unmarkDeep(before).value })),
      created.filter((one) => !isAmong(gone, one)),
    );
  });
}

function findRenames(fullPlan: Plan, loaded: LoadedConfiguration): readonly Move[] {
  if (!fullPlan.changes.some(({ decision }) => decision.action === "delete")) return [];
  // The compiled files lack the blocks of hosts whose instance keys are computed.
  const blocks = collectMovedBlocks(loaded.configuration).filter(({ hosts }) => hosts !== undefined);
  const stored = fullPlan.changes
    .filter(({ before }) => !isNull(before))
    .map((change) => {
      const from = { resource: getResourceAddress(change), key: change.key };
      const key = change.decision.action === "delete" ? findRenamedKey(blocks, from) : from.key;
      return { change, from, to: { key } };
    });
  const resources = new Map(
    [...Map.groupBy(stored, ({ from }) => from.resource)].map(([resource, all]) => [
      resource,
      { instances: new Map(all.map((one) => [one.to.key, one])) },
    ]),
  );
  const taken = new Set(stored.map(({ change }) => change.address));
  for (const { from, to } of findHostMoves(loaded, resources, (one) => unmarkDeep(one.change.before).value))
    resources.get(from.resource)!.instances.get(from.key)!.to.key = to.key;
  return stored
    .map(
      ({ from, to }): Move => [
        instanceAddress(from.resource, from.key),
        instanceAddress(from.resource, to.key),
      ],
    )
    .filter(([, to]) => !taken.has(to));
}
