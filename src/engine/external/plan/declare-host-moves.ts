/** @module Passes the moves of renamed hosts to OpenTofu or Terraform as `moved` blocks (rule C26). */

import { join } from "node:path";
import { rmSync, writeFileSync } from "../../../platform/files/write.ts";
import { instanceAddress } from "../../../values/address.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { isNull } from "../../../values/value.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { findHostMoves } from "../../plan/moves/host-moves.ts";
import { collectMovedBlocks, findRenamedKey } from "../../plan/stored/moved-blocks.ts";
import type { Plan } from "../../plan.ts";
import { getResourceAddress } from "../../step-address.ts";
import type { EngineSession } from "../program/engine-session.ts";
import type { ResolvedTargetSelection } from "./resolve-selection.ts";

/**
 * Writes the blocks for the selected instances into the working directory, until the returned session is closed.
 *
 * @returns that session and both addresses of each move, or undefined if no host has been renamed
 */
export function declareHostMoves(
  session: EngineSession,
  plan: Plan,
  { targets, fullPlan = plan }: ResolvedTargetSelection,
  loaded: LoadedConfiguration,
): { readonly session: EngineSession; readonly addresses: readonly string[] } | undefined {
  if (!fullPlan.changes.some(({ decision }) => decision.action === "delete")) return undefined;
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
  const moves = stored
    .map(({ from, to }) => [from.key, to.key].map((key) => instanceAddress(from.resource, key)))
    .filter(([, to]) => !taken.has(to!) && targets?.includes(to!) !== false);
  if (moves.length === 0) return undefined;
  const path = join(loaded.configuration.directory, "conn3x_renamed_hosts.tf");
  const remove = (): void => rmSync(path, { force: true });
  process.once("exit", remove);
  writeFileSync(path, moves.map(([from, to]) => `moved {\n  from = ${from}\n  to   = ${to}\n}\n`).join(""));
  return { session: { ...session, close: () => session.close().finally(remove) }, addresses: moves.flat() };
}
