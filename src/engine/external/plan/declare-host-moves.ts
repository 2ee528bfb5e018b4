/** @module Passes the moves of renamed hosts to OpenTofu or Terraform as `moved` blocks (rule C26). */

import { join } from "node:path";
import { rmSync, writeFileSync } from "../../../platform/files/write.ts";
import { instanceAddress } from "../../../values/address.ts";
import { groupBy } from "../../../values/group-by.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { isNull } from "../../../values/value.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { findHostMoves } from "../../plan/moves/host-moves.ts";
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
  const stored = groupBy(
    fullPlan.changes.filter(({ before }) => !isNull(before)),
    getResourceAddress,
  );
  const resources = new Map(
    [...stored].map(([resource, all]) => [
      resource,
      { instances: new Map(all.map((one) => [one.key, one])) },
    ]),
  );
  const moves = findHostMoves(loaded, resources, ({ before }) => unmarkDeep(before).value)
    .map(({ from, to }) => [from.key, to.key].map((key) => instanceAddress(from.resource, key)))
    .filter(([, to]) => targets === undefined || targets.includes(to!));
  if (moves.length === 0) return undefined;
  const path = join(loaded.configuration.directory, "conn3x_renamed_hosts.tf");
  const remove = (): void => rmSync(path, { force: true });
  process.once("exit", remove);
  writeFileSync(path, moves.map(([from, to]) => `moved {\n  from = ${from}\n  to   = ${to}\n}\n`).join(""));
  return { session: { ...session, close: () => session.close().finally(remove) }, addresses: moves.flat() };
}
