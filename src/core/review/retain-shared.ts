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
import type { StepKind } from "../../resources/framework/kind.ts";
import { sharedAccount } from "../../resources/framework/ownership.ts";
import { kinds } from "../../resources/index.ts";
import {
  avoidsHost,
  decideRemoval,
  type RemovalDecision,
  type RemovalEvidence,
} from "../../revision/decide-removal.ts";
import { upToDate } from "../../revision/forecast.ts";
import { type Decision, getRevocation } from "../../revision/plan-decision.ts";
import { once } from "../../values/memoize.ts";
import { getFields } from "../../values/nested-values.ts";
import { isWithinPath } from "../../values/path.ts";
import { changeDeletesData, getDataLossDeclaration } from "../objects/data-loss-warning.ts";
import { getRemovalEvidence, keepObject, removesObject } from "../objects/object-removal.ts";
import type { ReleasedObject } from "../ownership/declared-objects.ts";
import {
  changesId,
  DeclaredObjects,
  findReleasedObject,
  mayRenameData,
} from "../ownership/declared-objects.ts";
import { decodePrivate, noPrivateData } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import type { Change } from "./change.ts";
import { shareGrants } from "./share-grants.ts";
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
  const grants = shareGrants(change, declared);
  const kept = uniqueKeys([
    ...[...byOthers.kept, ...byUnselected.kept.filter(({ key }) => isPathKey(key))].map(({ key }) => key),
    ...grants.kept,
  ]);

  if (removesObject(change) !== "no") {
    const byItself = declared.release(
      released,
      (other) => isItself(other) && (isDeletedLast(decision) || mayRenameData(released, other)),
    );
    const releases = [byOthers, byItself];
    if (changeDeletesData(change)) releases.push(byUnselected);
    const successors = releases.flatMap(({ successor }) => successor ?? []);
    const successor = successors.find(({ shares }) => shares === "object") ?? successors[0];
    // Another step that declares one entry must not keep the other grants alive.
    const isPartlyShared = successor?.shares === "entry" && grants.hasUnshared;
    if (successor !== undefined && !isPartlyShared) {
      const holder = successor.step.change;
      const claimant = getRetention(successor.shares === "contents", isItself(holder));
      const unclaimed = subtractKeys(released.parts, kept);
      const removal = decideWithClaimant(change, claimant, unclaimed);
      if (removal.outcome === "revoke") return revokeUnclaimedParts(released, unclaimed, kept);
      return {
        decision:
          removal.reason === claimant
            ? withLeftovers(keepObject(change, claimant), released, kept, successor.step)
            : decision,
        retention: claimant,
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
  if (kept.length === 0) return undefined;
  const adjusted = withKeptParts(released, kept);
  return { decision: grants.keepsAccess ? withoutRevocation(adjusted) : adjusted, kept };
}

function withoutRevocation({ revokes: _, besides = [], ...decision }: Decision): Decision {
  return { ...decision, besides: [...besides, "keeps the access, which another step declares"] };
}

function getRetention(sharesContents: boolean, isOwnReplacement: boolean): NonNullable<Verdict["retention"]> {
  if (sharesContents) return "managed_contents";
  return isOwnReplacement ? "same_object" : "shared";
}

/** Decides on a removal again. The provider's decision stands for the cause and the facts, which the review does not have. */
function decideWithClaimant(
  { type, before, decision }: Change,
  claimant: RemovalEvidence["claimant"],
  unclaimed: readonly Key[],
): RemovalDecision {
  // The cast is safe, because only a step releases an object.
  const kind = kinds.get(type) as StepKind;
  return decideRemoval({
    ...getRemovalEvidence(kind, plainObject(before), noPrivateData),
    cause: avoidsHost(decision.keeps) ? decision.keeps : "undeclared",
    declaresAccess: getRevocation(decision) !== undefined,
    claimant,
    hasUnclaimedParts: unclaimed.length > 0,
  });
}

/** Limits the revocation of an account that another step declares to the parts that no step claims. */
function revokeUnclaimedParts(
  released: ReleasedObject,
  parts: readonly Key[],
  kept: readonly Key[],
): Verdict {
  const { leavesAccess: _, ...decision } = released.change.decision;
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

/** Checks whether an object is deleted only after its replacement has been created. */
const isDeletedLast = ({ createFirst, reasons }: Decision): boolean =>
  createFirst === true || reasons.some(({ kind }) => kind === "deposed");
