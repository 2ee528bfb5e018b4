/** @module Describes the change that one step makes to its host, and determines which keys it affects. */

import { memoize } from "../values/memoize.ts";
import { type Claim, hasFileType, isOnObject } from "./claim.ts";
import type { Step } from "./host-model.ts";
import type { Key } from "./key.ts";
import {
  containsKey,
  getFileKey,
  getObjectKey,
  getProperty,
  isPathKey,
  isSameKey,
  propertyKey,
  startsWithPath,
} from "./key.ts";

/**
 * The part of a host that a step changes or depends on beyond its claims. The empty key stands for the whole host, and a
 * key such as `["package:"]` for all objects of a type.
 */
export interface Reach {
  /** The keys that the step may change. */
  readonly changes?: readonly Key[];
  /** If it is set, the step may also change anything outside these keys. */
  readonly allExcept?: readonly Key[];
  /** The keys that decide whether the step has anything to do. */
  readonly reads?: readonly Key[];
}

/** The reach of a step about which nothing is known, such as a command. */
export const unlimitedReach: Reach = { allExcept: [], reads: [[]] };

/** A create, an update or a removal. A replacement consists of two transitions. */
export interface Transition extends Step {
  /** The claims of the stored object. `claims` has those of the planned object, and is empty for a removal. */
  readonly stored: readonly Claim[];
  readonly reach: Reach;
  readonly isRemoval: boolean;
  /** Whether it precedes all transitions without this flag, as most deletions do. */
  readonly runsFirst: boolean;
}

/** Checks whether one key is the other one or encloses it. */
export type Containment = (outer: Key, inner: Key) => boolean;

/** Compares keys by their names, which is right if all symbolic links in their paths are resolved. */
export const encloses: Containment = (outer, inner) =>
  containsKey(outer, inner) ||
  (outer.length === 1 && outer[0]!.endsWith(":") && inner[0]?.startsWith(outer[0]!) === true);

/** Also allows for a second name of a directory, which a symbolic link or a bind mount can give it. */
export const mayEnclose: Containment = (outer, inner) =>
  startsWithPath(outer) ? inner.includes(outer.at(-1)!) : encloses(outer, inner);

/** Returns a key that changes only when an object is created. */
export const creationKey = (object: Key): Key => propertyKey(object, "(creation)");

/** Returns a key that changes only when an object is deleted. */
export const deletionKey = (object: Key): Key => propertyKey(object, "(deletion)");

/** Returns the files or other objects of claims, under both their resolved and their configured names. */
export function listObjects(claims: readonly Claim[]): readonly Key[] {
  const objects: Key[] = [];
  for (const key of claims.flatMap(({ key, configuredKey }) =>
    configuredKey ? [key, configuredKey] : [key],
  )) {
    const object = startsWithPath(key) ? getFileKey(key) : getObjectKey(key);
    // The claims on one object are adjacent.
    if (!objects.slice(-2).some((one) => isSameKey(one, object))) objects.push(object);
  }
  return objects;
}

/** Checks whether a step may change the object of a claim. It needs a path in order to amend it, possibly with unknown values. */
export const isWrite = (claim: Claim): boolean => claim.role !== "needs" || isPathKey(claim.key);

/** Checks whether a value satisfies a claim. */
export const acceptsValue = (claim: Claim, other: Claim): boolean =>
  other.value === undefined ||
  (claim.accepts?.(other.value, other) ?? (claim.value ?? other.value) === other.value);

/** Checks whether a step determines the paths below the claimed one, although no claim names them. */
const fillsPath = (claim: Claim): boolean =>
  hasFileType(claim, "link") || (claim.role === "delivers" && getProperty(claim.key) === undefined);

/** Groups the objects of a transition by what may happen to them, because every later step queries them. */
const getEffects = memoize(({ stored, claims, isRemoval }: Transition) => ({
  written: listObjects([...stored, ...claims].filter(isWrite)),
  created: listObjects(
    claims.filter((one) => isOnObject(one) && one.role !== "needs" && one.role !== "forbids"),
  ),
  filled: listObjects(claims.filter(fillsPath)),
  deleted: listObjects(isRemoval ? stored.filter(isWrite) : []),
  emptied: listObjects([
    ...[...stored, ...claims].filter(fillsPath),
    ...claims.filter((one) => isOnObject(one) && (one.role === "forbids" || one.scope === "exclusive")),
  ]),
}));

/** Checks whether a transition can change a key or anything below it. Every doubt counts as a change. */
export function mayChangeKey(transition: Transition, key: Key, contains: Containment = mayEnclose): boolean {
  const { changes = [], allExcept } = transition.reach;
  const object = getObjectKey(key);
  const isAbove = (one: Key) => contains(one, object);
  const overlaps = (one: Key) => isAbove(one) || contains(object, one);
  if (changes.some(overlaps) || allExcept?.some(isAbove) === false) return true;
  // Missing parent directories are created with a path, and are deleted with it.
  const isOwnOrParent = (one: Key) => (startsWithPath(one) ? contains(object, one) : isSameKey(object, one));
  const { written, created, filled, deleted, emptied } = getEffects(transition);
  switch (getProperty(key)) {
    case undefined:
      return written.some(overlaps);
    case "(creation)":
      return created.some(isOwnOrParent) || filled.some(isAbove);
    case "(deletion)":
      return deleted.some(isOwnOrParent) || emptied.some(isAbove);
    default:
      // Deleting a file changes no property of anything that remains.
      return (
        written.some(overlaps) &&
        !(transition.isRemoval && transition.stored.some((one) => hasFileType(one, "file")))
      );
  }
}

/** Checks whether the claims of a transition prove that it changes a property or deletes an object. */
export function mustChangeKey({ stored, claims, isRemoval }: Transition, key: Key): boolean {
  const isOwn = (claim: Claim) =>
    claim.role !== "needs" && listObjects([claim]).some((one) => isSameKey(one, getObjectKey(key)));
  const property = getProperty(key);
  const [before, after] = [stored.filter(isOwn), claims.filter(isOwn)];
  const isOnProperty = (claim: Claim) => getProperty(claim.key) === property;
  // A directory is only deleted if it is empty, and other objects can have a second source.
  if (property === "(deletion)")
    return isRemoval
      ? before.some((one) => one.role === "sets" && hasFileType(one, "file", "link"))
      : after.some((one) => one.role === "forbids" && isOnObject(one));
  // Few claims have the content as their value, so every write counts.
  if (property === "content") return after.some((one) => isOnProperty(one) || one.edit !== undefined);
  return after.some(
    (now) =>
      isOnProperty(now) && before.some((old) => isSameKey(old.key, now.key) && !acceptsValue(now, old)),
  );
}
