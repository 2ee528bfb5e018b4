/** @module Keeps the objects, and the parts of objects, that one instance gives up while another one declares them. */

import { getEndpoint, getSshBlock } from "../../host/login/index.ts";
import { getConfiguredKey } from "../../model/claim.ts";
import { ownObject } from "../../model/created-keys.ts";
import type { Step } from "../../model/host-model.ts";
import type { Key } from "../../model/key.ts";
import {
  containsKey,
  includesKey,
  isPathKey,
  isSameKey,
  splitSegment,
  subtractKeys,
  uniqueKeys,
} from "../../model/key.ts";
import { sharedAccount } from "../../resources/framework/ownership.ts";
import { kinds } from "../../resources/index.ts";
import { upToDate } from "../../revision/forecast.ts";
import { type Decision, getRevocation, type KeepOnHostReason } from "../../revision/plan-decision.ts";
import { once } from "../../values/memoize.ts";
import { getFields } from "../../values/nested-values.ts";
import { isWithinPath } from "../../values/path.ts";
import { changeDeletesData, getDataLossDeclaration } from "../objects/data-loss-warning.ts";
import { keepObject, removesObject } from "../objects/object-removal.ts";
import type { ReleasedObject } from "../ownership/declared-objects.ts";
import {
  changesId,
  DeclaredObjects,
  findReleasedObject,
  mayRenameData,
} from "../ownership/declared-objects.ts";
import { decodePrivate } from "../stored/private-data.ts";
import type { Change } from "./change.ts";
import type { Verdict } from "./verdict.ts";

/** Returns a verdict for each change that must keep something for another instance. */
export function retainShared(changes: readonly Change[]): Map<Change, Verdict> {
  const verdicts = new Map<Change, Verdict>();
  const getHosts = once(() => {
    const byHost = Map.groupBy(changes, ({ after }) => getEndpoint(getFields(after)?.get("ssh")) ?? "");
    return new Map([...byHost].map(([host, declared]) => [host, new DeclaredObjects(declared)]));
  });
  for (const change of changes) {
    if (change.outside) continue;
    const released = findReleasedObject(change);
    if (released === undefined) continue;
    const host = getEndpoint(getSshBlock(change.before));
    if (host === undefined) continue;
    const declared = getHosts().get(host);
    if (declared === undefined) continue;
    const verdict = decideVerdict(released, declared);
    if (verdict !== undefined) verdicts.set(change, verdict);
  }
  return verdicts;
}

/** Returns the verdict for one change, or undefined if it keeps nothing for the declared objects. */
export function decideVerdict(released: ReleasedObject, declared: DeclaredObjects): Verdict | undefined {
  const { change } = released;
  const { decision, subject } = change;
  const isItself = (other: Change) => other.subject.address === subject.address;
  const isSelected = ({ outside }: Change) => outside !== "unselected";
  const byOthers = declared.release(released, (other) => !isItself(other) && isSelected(other));
  // An unselected instance only prevents the loss of files and data. The next complete run restores anything else.
  const byUnselected = declared.release(released, (other) => !isItself(other) && !isSelected(other));
  const kept = uniqueKeys(
    [...byOthers.kept, ...byUnselected.kept.filter(({ key }) => isPathKey(key))].map(({ key }) => key),
  );

  if (removesObject(change) !== "no") {
    const byItself = declared.release(
      released,
      (other) => isItself(other) && (isDeletedLast(decision) || mayRenameData(released, other)),
    );
    const releases = [byOthers, byItself];
    if (changeDeletesData(change)) releases.push(byUnselected);
    const successors = releases.flatMap(({ successor }) => successor ?? []);
    const successor = successors.find(({ shares }) => shares === "object") ?? successors[0];
    if (successor !== undefined) {
      const revocation = revokeUnsharedParts(released, kept);
      if (revocation !== undefined) return revocation;
      const holder = successor.step.change;
      const keeps = getRetention(successor.shares === "contents", isItself(holder));
      return {
        decision: avoidingHost.has(decision.keeps)
          ? decision
          : withLeftovers(keepObject(change, keeps), released, kept, successor.step),
        retention: keeps,
        retainedBy: holder.subject.address,
        kept: [ownObject, ...kept],
      };
    }
  } else if (released.isWhole && byOthers.successor !== undefined) {
    const { fileDiffs: _, ...withoutDiffs } = withoutRemovals(decision);
    return {
      decision: withoutDiffs,
      retainedBy: byOthers.successor.step.change.subject.address,
      kept: [ownObject, ...kept],
    };
  }
  return kept.length === 0 ? undefined : { decision: withKeptParts(released, kept), kept };
}

function getRetention(sharesContents: boolean, isOwnReplacement: boolean): NonNullable<Verdict["retention"]> {
  if (sharesContents) return "managed_contents";
  return isOwnReplacement ? "same_object" : "shared";
}

/** Limits the revocation of an account that another step declares to the parts that no step claims, if there are any. */
function revokeUnsharedParts(released: ReleasedObject, kept: readonly Key[]): Verdict | undefined {
  const { leavesAccess: _, ...decision } = released.change.decision;
  if (getRevocation(decision) !== "account") return undefined;
  const parts = subtractKeys(released.parts, kept);
  if (parts.length === 0) return undefined;
  const besides = parts.map(
    (part) => `revokes the ${describePart(released, part)}, which no other step declares`,
  );
  return { decision: { ...decision, besides }, kept: [sharedAccount, ...kept] };
}

/** Names the created parts that stay with a kept object although no step claims them, such as a group membership. */
function withLeftovers(
  decision: Decision,
  released: ReleasedObject,
  kept: readonly Key[],
  successor: Step,
): Decision {
  const { change, parts } = released;
  if (decision.keeps !== "shared" || change.priorPrivate === undefined) return decision;
  const { created } = decodePrivate(kinds.get(change.type)!.schema, change.priorPrivate);
  const isPurged = (part: Key) =>
    successor.claims.some(({ scope, key }) => scope === "exclusive" && containsKey(key, part));
  const notes = subtractKeys(parts, kept)
    .filter((part) => includesKey(created, part) && !isPurged(part))
    .map(
      (part) => `keeps the ${describePart(released, part)}, which Conn3x added and no other step declares`,
    );
  return notes.length === 0
    ? decision
    : { ...decision, besides: [...(decision.besides ?? []), ...new Set(notes)] };
}

function describePart({ change, claims }: ReleasedObject, part: Key): string {
  const [type, name] = splitSegment(part.at(-1)!);
  const { setting } = claims.find((claim) => isSameKey(getConfiguredKey(claim), part))!;
  const isSensitive = change.priorMarks?.some(({ path }) =>
    isWithinPath([{ attribute: setting }], path.slice(0, 1)),
  );
  return `${type} ${isSensitive ? "(sensitive)" : name}`;
}

/** Adjusts a change that leaves its data, or all the parts that it gives up, to other steps. */
function withKeptParts({ change, claims, isWhole, parts }: ReleasedObject, kept: readonly Key[]): Decision {
  const { type, decision } = change;
  const keepsData = claims.some(
    ({ owns, key }) => owns === "data" && kept.some((one) => containsKey(key, one)),
  );
  if (keepsData && decision.keeps === undefined) {
    const { location } = getDataLossDeclaration(type)!;
    const usage = kept.some(isPathKey) ? "manages a path in it" : "uses it";
    return { ...decision, keepsData, besides: [`keeps ${location}, because another step ${usage}`] };
  }
  if (isWhole || changesId(change)) return decision;
  const keepsAllParts = subtractKeys(parts, kept).length === 0;
  return keepsAllParts ? withoutRemovals(decision) : decision;
}

/** Marks an update as up to date if its only work was a removal that does not happen. */
function withoutRemovals(decision: Decision): Decision {
  const { fileDiffs: _diffs, besides: _besides, ...withoutEffects } = decision;
  return decision.forecast?.outcome === "up_to_date_if_shared"
    ? { ...withoutEffects, forecast: upToDate }
    : decision;
}

/** Checks whether a change can delete data, or some of the files that its step has delivered to a directory. */
export const mayDeleteContents = (change: Change): boolean =>
  changeDeletesData(change) ||
  findReleasedObject(change)?.claims.some(({ owns, key }) => owns === "parts" && isPathKey(key)) === true;

/** The reasons that a retention must not replace, because they also keep the apply from contacting the host. */
const avoidingHost: ReadonlySet<KeepOnHostReason | undefined> = new Set([
  "forgotten",
  "host_gone",
  "host_removed",
  "host_replaced",
]);

/** Checks whether an object is deleted only after its replacement has been created. */
const isDeletedLast = ({ createFirst, reasons }: Decision): boolean =>
  createFirst === true || reasons.some(({ kind }) => kind === "deposed");
