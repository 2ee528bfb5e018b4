/**
 * @module Repeats a step that is up to date now, but that an earlier change of the same run will invalidate (G1). For
 * example, a new UID leaves a managed file with the old one.
 */

import { findInvalidatedClaim, HostChanges } from "../../model/changes.ts";
import type { Claim } from "../../model/claim.ts";
import { containsKey, getFileKey, getProperty, isSameKey } from "../../model/key.ts";
import { isWrite, listObjects } from "../../model/transition.ts";
import { isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import { toObjectRequest } from "../../resources/framework/hook-requests.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { kinds } from "../../resources/index.ts";
import type { PlannedValuesAndAction } from "../../revision/decide-instance-action.ts";
import { parseDriftPolicy } from "../../revision/drift-policy.ts";
import { isKeptByLiveCondition } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import type { Value } from "../../values/value.ts";
import { appliesObject, isEnabledObject, mayModifyHost, toApply } from "../forecast/instance-transition.ts";
import type { ProviderContext } from "../provider-context.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { affectsOtherSteps, listCompletedChanges, toEarlierTransitions } from "./completed-changes.ts";
import type { CompletedChange } from "./earlier-changes.ts";
import { getSecretAdder } from "./plan-response.ts";

/**
 * Checks whether a step of one resource type must be planned before a stored step of another type that follows it. All other
 * steps are planned concurrently, so that they share their round trips.
 */
export function mayInvalidate(earlierType: string, laterType: string): boolean {
  const earlier = kinds.get(earlierType);
  const later = kinds.get(laterType);
  if (earlier?.role !== "step" || later?.role !== "step") return false;
  if (later.plan?.choosesFrom) return earlier.occupies.reach !== undefined && !earlier.plan?.choosesFrom;
  if (typeof later.occupies.reach === "function") return false;
  if (affectsOtherSteps(earlierType)) return true;
  return earlier.occupies.reach === "paths" && affectsOtherSteps(laterType);
}

/** Returns the setting whose object an earlier change alters, if a step would otherwise leave its host unchanged or follow an outdated choice. */
export function findInvalidatedAspect(
  context: ProviderContext,
  kind: Kind,
  { decision, planned }: PlannedValuesAndAction,
  config: Value,
  cover?: string | null,
): string | undefined {
  const { changedTypes } = context.walk;
  if (
    !cover &&
    (changedTypes.size === 0 || ![...changedTypes].some((type) => mayInvalidate(type, kind.type)))
  )
    return undefined;
  const change = {
    type: kind.type,
    decision,
    before: planned,
    after: planned,
    ...getSecretAdder(kind, planned, config),
  };
  if (!isEnabledObject(planned) || isKeptByLiveCondition(getFields(config))) return undefined;
  const sources = listChoiceSources(kind, { decision, planned });
  if (sources.length === 0 && appliesObject(change)) return undefined;
  // The repeated step could revert a change on the host that its drift policy tolerates.
  const { mode, ignore } = parseDriftPolicy(getFields(planned)!);
  const earlier = listCompletedChanges(context, planned).filter(({ type }) => mayInvalidate(type, kind.type));
  if (mode !== "enabled" || ignore.size > 0) return undefined;
  if (sources.some((key) => earlier.some((one) => writesWithin(one, key)))) return "sources";
  if (appliesObject(change)) return undefined;
  if (cover) return "file system";
  if (earlier.length === 0) return undefined;
  const step = toApply(change);
  // With `-untrusted`, a repeated edit would reveal that the file contains a match.
  if (!isCheckoutUntrusted() && step.claims.some((claim) => isUndone(claim, earlier))) return "file";
  return findInvalidatedClaim(new HostChanges(earlier.flatMap(toEarlierTransitions)), step)?.setting;
}

/** Returns the objects from which a stored step has chosen its value. See `plan.choosesFrom`. */
function listChoiceSources(
  kind: Kind,
  { decision, planned }: Pick<PlannedValuesAndAction, "decision" | "planned">,
): readonly Claim["key"][] {
  const isStored = decision.action === "none" || decision.action === "update";
  if (kind.role !== "step" || !isStored) return [];
  return kind.plan?.choosesFrom?.(toObjectRequest(kind, plainObject(planned))) ?? [];
}

/** Removals do not count, because an external engine does not plan them again during the apply. */
const writesWithin = (change: CompletedChange, key: Claim["key"]): boolean =>
  mayModifyHost(change) &&
  toEarlierTransitions(change).some(({ claims }) =>
    claims.some((one) => isWrite(one) && containsKey(key, one.key)),
  );

/** Checks whether an edit has something to do again once the earlier edits of its file have been made. */
function isUndone({ key, edit }: Claim, earlier: readonly CompletedChange[]): boolean {
  if (edit === undefined || getProperty(key) !== undefined) return false;
  let content: Buffer | undefined;
  for (const change of earlier) {
    const current = Object.values(change.currentFiles ?? {}).at(-1)?.content;
    if (current === undefined) continue;
    for (const claim of toEarlierTransitions(change).flatMap(({ claims }) => claims))
      if (listObjects([claim]).some((file) => isSameKey(file, getFileKey(key))))
        content = claim.edit?.(content ?? current) ?? content;
  }
  return content !== undefined && edit(content)?.equals(content) === false;
}
