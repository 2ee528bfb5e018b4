/**
 * @module Decides what a step leaves on its host when it gives up its claims. A key is deleted with the last step that
 * claims it (G4). `created-keys.ts` decides whether Conn3x may delete the key at all.
 */
import type { Claim } from "./claim.ts";
import { addsFilePart, getConfiguredKey, getFilePartText, isIdClaim } from "./claim.ts";
import type { HostModel, Step, StepClaim } from "./host-model.ts";
import type { Key } from "./key.ts";
import {
  containsKey,
  getFileKey,
  getObjectKey,
  getProperty,
  isPathKey,
  isSameKey,
  splitSegment,
} from "./key.ts";

/** The result of {@link release}. */
export interface Release<S extends Step> {
  /**
   * The step that takes over the whole object, so that nothing is deleted. It claims the same `object`, a path among
   * the `contents` of a directory that would be deleted with its data, or the same `entry` of a file.
   */
  readonly successor: { readonly step: S; readonly shares: "object" | "contents" | "entry" } | undefined;
  /** The parts that must stay, each with a step that claims it. Paths are spelled as the released step configures them. */
  readonly kept: readonly KeptKey<S>[];
}

/** A key that stays on the host for another step. */
export interface KeptKey<S extends Step> {
  readonly key: Key;
  readonly step: S;
}

/** The circumstances of a {@link release}. */
export interface ReleaseOptions<S extends Step> {
  /** Selects the steps that can keep something. It must reject the released step. By default, all steps count. */
  readonly counts?: (step: S) => boolean;
  /** Whether the change deletes everything below the claims that own `data`. Defaults to false. */
  readonly deletesData?: boolean;
}

/** Finds the steps that still need the object of a removed or updated step, or parts of that object. */
export function release<S extends Step>(
  model: HostModel<S>,
  claims: readonly Claim[],
  { counts = () => true, deletesData = false }: ReleaseOptions<S> = {},
): Release<S> {
  const own = claims.filter(({ role }) => role !== "forbids");
  const canKeep = ({ step, claim }: StepClaim<S>) => claim.role !== "forbids" && counts(step);
  const within = (key: Key) =>
    [...model.at(key), ...model.below(key)].filter((one) => containsKey(key, one.claim.key) && canKeep(one));
  const findUsers = (claim: Claim, key: Key, uses: (other: StepClaim<S>) => boolean): Usage<S> => ({
    claim,
    users: within(key).filter(uses),
  });

  const [sameObject] = own
    .filter(({ identifies }) => identifies)
    .flatMap((claim) => [
      ...within(claim.key).filter((other) => needsObject(other.claim, claim)),
      ...model.above(claim.key).filter((other) => canKeep(other) && includesRecursively(other.claim, claim)),
    ]);
  const data = own
    .filter(({ owns }) => owns === "data" && deletesData)
    .map((claim) => findUsers(claim, claim.key, (other) => usesData(other.claim, claim)));
  const parts = own
    .filter(({ owns }) => owns === "parts")
    .map((claim) => findUsers(claim, claim.key, (other) => isPart(other.claim, claim)));
  // Running the edits is expensive, and their result does not matter if the whole object stays.
  const entries = (sameObject ? [] : own)
    .filter((claim) => addsFilePart(claim) && getFilePartText(claim) !== undefined)
    .map((claim) => findUsers(claim, getFileKey(claim.key), (other) => needsEntry(other, claim)));

  return {
    successor: sameObject
      ? { step: sameObject.step, shares: "object" }
      : (findContentsSuccessor(data) ?? findEntrySuccessor(entries, parts.length > 0)),
    kept: [...[...data, ...parts].flatMap(keepUsedKeys), ...entries.flatMap(keepOwnKey)],
  };
}

/** A released claim, and the claims of other steps that depend on it. */
interface Usage<S extends Step> {
  readonly claim: Claim;
  readonly users: readonly StepClaim<S>[];
}

function findContentsSuccessor<S extends Step>(data: readonly Usage<S>[]): Release<S>["successor"] {
  const [user] = data.flatMap(({ claim, users }) => (claim.role === "sets" ? users : []));
  return user && { step: user.step, shares: "contents" };
}

/** A list is only taken over as a whole if none of its entries is left to delete. */
function findEntrySuccessor<S extends Step>(
  entries: readonly Usage<S>[],
  isList: boolean,
): Release<S>["successor"] {
  if (isList && entries.some(({ users }) => users.length === 0)) return undefined;
  const [user] = entries.flatMap(({ users }) => users);
  return user && { step: user.step, shares: "entry" };
}

const keepUsedKeys = <S extends Step>({ claim, users }: Usage<S>): readonly KeptKey<S>[] =>
  users.map((user) => ({
    key: [...getConfiguredKey(claim), ...getObjectKey(user.claim.key).slice(claim.key.length)],
    step: user.step,
  }));

const keepOwnKey = <S extends Step>({ claim, users }: Usage<S>): readonly KeptKey<S>[] =>
  users.map(({ step }) => ({ key: getConfiguredKey(claim), step }));

/** Data that is the step's own object only stays as a whole, and not for a path that no step enforces. */
const usesData = ({ key, isInitialOnly }: Claim, data: Claim): boolean =>
  (isPathKey(key) || isSameKey(key, data.key)) && !(data.role === "sets" && isInitialOnly);

/** An object that an ID names is not kept by the steps that merely use it, as the owner of a file uses an account. */
function needsObject(other: Claim, own: Claim): boolean {
  if (isIdClaim(own)) return other.identifies === true && isSameKey(other.key, own.key);
  return other.value === undefined || (own.accepts?.(other.value, other) ?? true);
}

const includesRecursively = ({ key, role, scope, value }: Claim, inner: Claim): boolean =>
  role === "sets" && scope === "recursive" && getProperty(key) === undefined && value === inner.value;

/** A step that only edits a file or changes its mode does not keep it. A step that fills a directory does. */
const isPart = ({ key, role, value }: Claim, whole: Claim): boolean =>
  getObjectKey(key).length > whole.key.length &&
  (getProperty(key) === undefined ? role === "sets" : getProperty(key) === "type" && value === "directory");

/**
 * Checks whether a step depends on a released entry of the same file. The host's content is not used, because a saved
 * plan must reach the same decision and must not store that content.
 */
function needsEntry({ step, claim: other }: StepClaim, released: Claim): boolean {
  if (!addsFilePart(other) || areDistinctItems(other, released)) return false;
  const holds = (claim: Claim, content: Buffer) => claim.edit!(content)?.equals(content) === true;
  const undoes = (claim: Claim, affected: Claim, content: Buffer) =>
    !holds(affected, claim.undo ? (claim.undo(content) ?? content) : Buffer.alloc(0));
  // An entry is shared if the edit of one step is enough to satisfy both.
  return (released.undo ? [other, released] : [other]).some((writer) => {
    const content = getFilePartText(writer);
    if (content === undefined || !holds(released, content) || !holds(other, content)) return false;
    // A changing step writes its entry again, so a larger one around it can still be removed.
    return undoes(released, other, content) && (!step.isChanging || undoes(other, released, content));
  });
}

/** Entries of one type, such as SSH keys, differ if their names do. Only the free-form edits, which have `undo`, can overlap. */
function areDistinctItems(a: Claim, b: Claim): boolean {
  const [first, second] = [a.key.at(-1)!, b.key.at(-1)!];
  return !a.undo && !b.undo && first !== second && splitSegment(first)[0] === splitSegment(second)[0];
}

/** Returns the claims that can result in kept parts. The others only find a successor, which may run many edits. */
export function selectOwningClaims(claims: readonly Claim[]): readonly Claim[] {
  const wholes = claims.filter(({ owns }) => owns);
  return claims.filter(({ key }) => wholes.some((whole) => containsKey(whole.key, key)));
}

/** Returns the steps that need a directory itself, as opposed to a file or a link in its place. */
export function findDirectoryUsers<S extends Step>(model: HostModel<S>, key: Key): readonly S[] {
  const found = model.at(key).filter(({ claim }) => claim.role !== "forbids");
  const needsOtherType = (user: S) =>
    found.some(
      ({ step, claim }) => step === user && getProperty(claim.key) === "type" && claim.value !== "directory",
    );
  return found.flatMap(({ step }) => (needsOtherType(step) ? [] : step));
}
