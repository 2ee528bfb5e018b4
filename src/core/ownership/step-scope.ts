/** @module Connects one step to the record of its host. */

import { getRoute, getSshBlock } from "../../host/login/index.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import type { Claim } from "../../model/claim.ts";
import { listDirectories } from "../../model/created-keys.ts";
import type { Kind, StepKind } from "../../resources/framework/kind.ts";
import { getDriftMode } from "../../revision/drift-policy.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import { isNull, nullValue } from "../../values/value.ts";
import type { Value } from "../../values/value-representation.ts";
import type { ClaimsOptions } from "../claims/list-claims.ts";
import type { HostRecord } from "../plan/host-record.ts";
import type { PlanRequest } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import { findSession } from "../provider-context.ts";
import type { PrivateData } from "../stored/private-data.ts";
import { noPrivateData } from "../stored/private-data.ts";
import type { HostOwners, RecordedInstance } from "./host-owners.ts";
import { listOwnerClaims } from "./owner-claims.ts";

/** The kind and the host of an instance. */
export interface StepScope {
  readonly context: ProviderContext;
  readonly session: ReadOnlySession;
  readonly kind: StepKind;
}

export const getHostRecord = ({ context, session }: StepScope): HostRecord =>
  context.plannedChanges.on(getRoute(session));

/** Returns the current model of a step's host. */
export const getOwners = (scope: StepScope): HostOwners =>
  getHostRecord(scope).buildOwners(scope.context.names.of(getRoute(scope.session)));

/** Returns the claims of an object, with all names that its host has reported so far. */
export const listClaimsOnHost = (
  { context, session, kind }: StepScope,
  object: Value,
  options?: Pick<ClaimsOptions, "facts" | "wasCreated">,
): readonly Claim[] =>
  listOwnerClaims(kind, object, { ...options, realNames: context.names.of(getRoute(session)) });

/** Records what has happened to an instance. */
export function recordInstance(scope: StepScope, instance: Omit<RecordedInstance, "kind">): void {
  const { instances, createdDirectories } = getHostRecord(scope);
  instances.push({ kind: scope.kind, ...instance });
  for (const path of listInheritableDirectories(instance)) createdDirectories.add(path);
}

/** An object that the user has released from Conn3x's ownership passes on no directories. */
function listInheritableDirectories({
  prior,
  planned,
  data,
  stage,
}: Omit<RecordedInstance, "kind">): readonly string[] {
  if (stage === "forgotten" || stage === "deleted") return [];
  const object = stage === "planned" ? prior : planned;
  const isKept = getFields(object)?.get("on_remove")?.data === "keep";
  return isKept ? [] : listDirectories(data.created);
}

/** Records that a stored object is no longer on its host. */
export const recordGone = (
  scope: StepScope,
  prior: Value,
  data: PrivateData,
  stage: "deleted" | "missing",
): void => recordInstance(scope, { prior, planned: nullValue(prior.type), data, stage });

/** Records a planned instance, even if it has no change. Does nothing if the host's address is unknown. */
export function recordPlannedInstance(
  context: ProviderContext,
  kind: Kind,
  { prior, config, login, forgets }: PlanRequest,
  planned: Value,
  data: PrivateData,
): void {
  if (kind.role === "action") return;
  const from = isNull(prior) ? undefined : findSession(context, login ?? getSshBlock(prior));
  const to = isNull(planned) ? undefined : findSession(context, getSshBlock(planned));
  if (to !== undefined && !wasSkipped(getFields(planned))) {
    if (data.hiddenDrift === "missing" && !isNull(prior)) {
      const held = { kind, object: planned };
      getHostRecord({ context, session: to, kind }).heldMissing.push({ ...held, held });
    } else if (getDriftMode(planned) === "warn") {
      getHostRecord({ context, session: to, kind }).held.push({ kind, object: planned, config });
    }
  }
  const session = from ?? to;
  if (session === undefined) return;
  const scope = { context, session, kind };
  const stage = forgets ? "forgotten" : "planned";
  const hasMoved = from !== undefined && to !== undefined && getRoute(from) !== getRoute(to);
  if (!hasMoved) {
    recordInstance(scope, { prior, planned, data, stage });
    return;
  }
  recordInstance(scope, { prior, planned: nullValue(prior.type), data, stage });
  // The stored origin does not describe the object at another address.
  recordInstance({ context, session: to, kind }, { prior, planned, data: noPrivateData, stage: "planned" });
}

/** Schedules the deletion of the change records with the given IDs or runs. */
export function deleteOnceSaved({ context: { walk }, session }: StepScope, keys: readonly string[]): void {
  for (const key of keys) walk.savedRecords.getOrInsertComputed(session, () => new Set()).add(key);
}
