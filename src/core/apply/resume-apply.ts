/**
 * @module Transfers an unfinished apply from one provider to another. A sharded run applies each stage in a new
 * provider, often on another machine, but later steps depend on records of the earlier ones. For example, a handler does
 * not restart a service that a step has just started.
 */

import { getRoute, getSshBlock } from "../../host/login/index.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import { isObservable } from "../../values/schema/schema.ts";
import { nullValue } from "../../values/value.ts";
import { getSuperseded } from "../handlers/late-removals.ts";
import { recordPeer } from "../objects/object-peers.ts";
import { decideStoredRemoval } from "../objects/object-removal.ts";
import { recordGone, recordInstance } from "../ownership/step-scope.ts";
import { findSession, type ProviderContext, withoutConnecting } from "../provider-context.ts";
import type { RestoreProgress } from "../restore/restore-progress.ts";
import { decodePrivate } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import type { AppliedInstance, ApplyMemory } from "./apply-memory.ts";

/** Implements `Provider.saveApplyMemory`. */
export const saveApplyMemory = (context: ProviderContext): ApplyMemory => ({
  changeCounters: context.writes.counters,
  restarts: context.restarts.hosts,
  restores: new Map(
    [...context.restores.hosts].flatMap(([host, handlers]) => {
      const begun = [...handlers.values()].filter(({ progress }) => hasBegun(progress));
      return begun.length > 0 ? [[host, begun.map(({ store, progress }) => [store, progress] as const)]] : [];
    }),
  ),
  deliveries: new Map(
    [...context.plannedChanges.hosts].flatMap(([host, { deliveries }]) =>
      deliveries ? [[host, deliveries]] : [],
    ),
  ),
  hostsWithNewKeys: context.machines.hostsWithNewKeys,
  supersededRevisions: getSuperseded(context),
});

const hasBegun = ({
  saving,
  hasInheritedFiles,
  hasMigrationRecord,
  outcome,
  unrestorable,
}: RestoreProgress): boolean =>
  Boolean(saving || hasInheritedFiles || hasMigrationRecord || outcome) || unrestorable.length > 0;

/** Implements `Provider.resumeApply`. */
export function resumeApply(
  context: ProviderContext,
  memory: ApplyMemory | undefined,
  applied: readonly AppliedInstance[],
  isOutdated: boolean,
  removed: readonly AppliedInstance[] = [],
): void {
  if (memory !== undefined) restoreMemory(context, memory, isOutdated);
  withoutConnecting(context, () => {
    for (const instance of removed) recordRemoved(context, instance);
    for (const instance of applied) recordApplied(context, instance);
  });
}

/** Implements `Provider.isRepeatable`. Only steps that change nothing but files qualify, because they have no other effects. */
export const isRepeatable = (kind: Kind): boolean =>
  kind.role === "step" &&
  kind.occupies.reach === "paths" &&
  kind.program === undefined &&
  isObservable(kind.schema);

/** Copies the records, because the caller may share equal maps and sets between hosts. */
function restoreMemory(context: ProviderContext, memory: ApplyMemory, isOutdated: boolean): void {
  for (const [host, changes] of memory.changeCounters) {
    // An unrecorded change may have followed the last start, so no restart can be skipped after an interruption.
    context.writes.counters.set(host, isOutdated ? changes + 1 : changes);
    context.writes.begin(host);
  }
  for (const [host, { renewed, started, deferred }] of memory.restarts)
    context.restarts.hosts.set(host, {
      renewed: new Map(isOutdated ? [] : renewed),
      deferred: new Set(deferred),
      // The time of a verification comes from the clock of another process.
      started: new Map([...started].map(([service, { verifiedAt: _, ...start }]) => [service, start])),
    });
  for (const [host, { pending, restoring, restored, original }] of memory.deliveries) {
    const copy = { pending: new Set(pending), restoring: new Set(restoring), restored: new Set(restored) };
    context.plannedChanges.on(host).deliveries = { ...copy, original: new Map(original) };
  }
  for (const [host, begun] of memory.restores)
    for (const [store, progress] of begun) {
      const handler = context.restores.hosts.get(host)?.get(store);
      if (handler !== undefined) handler.progress = structuredClone(progress);
    }
  for (const host of memory.hostsWithNewKeys) context.machines.hostsWithNewKeys.add(host);
  for (const revision of memory.supersededRevisions) getSuperseded(context).add(revision);
}

/** Repeats the bookkeeping of `removeStep`, so that a removed object no longer keeps its directories or list items. */
function recordRemoved(context: ProviderContext, { type, state, private: data }: AppliedInstance): void {
  const kind = context.kinds.get(type);
  const session = findSession(context, getSshBlock(state));
  if (kind?.role !== "step" || session === undefined || wasSkipped(getFields(state))) return;
  const stored = decodePrivate(kind.schema, data);
  if (decideStoredRemoval(kind, plainObject(state), stored).outcome !== "keep")
    recordGone({ context, session, kind }, state, stored, "deleted");
}

function recordApplied(
  context: ProviderContext,
  { type, state, private: privateData }: AppliedInstance,
): void {
  const kind = context.kinds.get(type);
  const session = findSession(context, getSshBlock(state));
  if (kind?.role !== "step" || session === undefined) return;
  const data = decodePrivate(kind.schema, privateData);
  recordPeer(context, kind, { state, private: privateData, isApplied: true });
  recordInstance(
    { context, session, kind },
    { prior: nullValue(state.type), planned: state, data, stage: "applied" },
  );
  context.writes.begin(getRoute(session));
}
