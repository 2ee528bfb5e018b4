/** @module Tells a kind which keys a change may delete. */
import type { Claim } from "../../model/claim.ts";
import { directoryKey, ownObject } from "../../model/created-keys.ts";
import type { Key } from "../../model/key.ts";
import { containsKey, getRelativePath, includesKey, isPathKey, pathKey } from "../../model/key.ts";

/**
 * What Conn3x created for a step, and what other steps still need. A change may delete a key that is created and not
 * kept. The keys are spelled as the step's `claims` hook spells them, and `ownObject` stands for the whole object.
 */
export interface Ownership {
  /**
   * The claimed keys that were missing before Conn3x created them, for this step or for another one. After an
   * interrupted update, they include the parts that it was adding, which the settings may no longer name.
   */
  readonly created: readonly Key[];
  /** The keys that other steps claim below the step's claims with `owns`, and the entries of files that they share. */
  readonly kept: readonly Key[];
  /**
   * Whether Conn3x only stops managing the object, as in a destroy or the removal of a host. Adopted access then stays, and
   * no account is locked. Defaults to false.
   */
  readonly keepsAccess?: boolean | undefined;
}

/** The entry of `Ownership.kept` for an account that another step still declares. A removal only revokes its other parts. */
export const sharedAccount: Key = ["shared account"];

/** The ownership of an object that Conn3x created, in a place that existed, and that no other step claims. */
export const soleOwnership: Ownership = { created: [ownObject], kept: [] };

/** Checks whether Conn3x created a key. Only the claims that report `exists` are recorded. */
export const isCreated = ({ created }: Ownership, key: Key): boolean => includesKey(created, key);

/** Checks whether the directory at a step's path must stay, because it existed before or another step needs it. */
export const isKeptDirectory = ({ kept }: Ownership, path: string): boolean =>
  includesKey(kept, directoryKey(path));

/** Returns the names of the keys of one type, such as `orders` for a key that ends with `table:orders`. */
export const listPartNames = (keys: readonly Key[], type: string): readonly string[] => [
  ...new Set(
    keys.flatMap((key) => (key.at(-1)?.startsWith(`${type}:`) ? key.at(-1)!.slice(type.length + 1) : [])),
  ),
];

/** Returns the paths among some keys that are in a directory, relative to it. The directory itself is the empty string. */
export function listPathsWithin(keys: readonly Key[], directory: string): readonly string[] {
  const root = pathKey(directory);
  return keys.flatMap((key) => (isPathKey(key) && containsKey(root, key) ? getRelativePath(root, key) : []));
}

/**
 * Returns the claim on something that a step creates for the sake of its object, such as the crontab of a job.
 *
 * @param exists undefined if the host has not been read
 */
export const claimIfMissing = (key: Key, exists: boolean | undefined, setting: string): Claim => ({
  key,
  role: "creates-if-missing",
  exists,
  isInitialOnly: true,
  setting,
});

/** Returns the claim that a step adds and deletes the keys below a key one by one. See `Claim.owns`. */
export const claimParts = (key: Key, setting: string): Claim => ({
  ...claimIfMissing(key, undefined, setting),
  owns: "parts",
});
