/**
 * @module Records which keys were missing before Conn3x created them. Each step stores one list of such keys. A step
 * that claims a key from another step's list inherits it, so the last step can delete it, whichever one created it (G4).
 */

import { removeExtraSlashes } from "../values/host-path.ts";
import type { Claim } from "./claim.ts";
import { addsFilePart, getConfiguredKey, getFilePartText } from "./claim.ts";
import type { Key } from "./key.ts";
import {
  containsKey,
  getFileKey,
  getObjectKey,
  getProperty,
  includesKey,
  propertyKey,
  serializeKey,
  subtractKeys,
} from "./key.ts";

/**
 * Stands for a step's own object in a list of created or kept keys. It does not contain the step's ID, so it survives
 * an update that changes the ID, and most steps store the same list.
 */
export const ownObject: Key = [];

const directoryPrefix = "directory:";

/**
 * Returns the key for a directory in a list of created or kept keys. It differs from the key of the path, because a file
 * in the same place has another origin. It equals the key that the ID of a directory's own step implies, so that step
 * inherits a directory that was created as a parent.
 */
export const directoryKey = (path: string): Key => [`${directoryPrefix}${removeExtraSlashes(path)}`];

/** Returns the key for a directory that Conn3x created for another step, which may still declare it. */
export const inheritedDirectoryKey = (path: string): Key => propertyKey(directoryKey(path), "inherited");

/** Checks whether a key is that of a created or an inherited directory. */
export const isDirectoryKey = (key: Key): boolean =>
  getObjectKey(key).length === 1 && key[0]!.startsWith(`${directoryPrefix}/`);

/** Returns the distinct paths of the directories among some keys. */
export const listDirectories = (keys: readonly Key[]): readonly string[] => [
  ...new Set(keys.filter(isDirectoryKey).map((key) => key[0]!.slice(directoryPrefix.length))),
];

/** Returns the paths of the directories among some keys, except for those that are only inherited. */
export const listOwnDirectories = (keys: readonly Key[]): readonly string[] =>
  listDirectories(keys.filter((key) => getProperty(key) === undefined));

/** Returns the record of a created part that its step has left to another one. Only that step may still delete it. */
export const handedOverKey = (key: Key): Key => propertyKey(key, "handed over");

/** Returns the keys that are parts of a step's object, according to its claims. */
export function selectParts(claims: readonly Claim[], keys: readonly Key[]): readonly Key[] {
  const wholes = claims.filter(({ owns }) => owns === "parts").map(getConfiguredKey);
  return keys.filter(
    (key) =>
      getProperty(key) === undefined &&
      wholes.some((whole) => key.length > whole.length && containsKey(whole, key)),
  );
}

/** Returns the keys that a step neither needs nor creates. An edit counts for its file, even if it only deletes an entry. */
export const selectUnclaimed = (claims: readonly Claim[], keys: readonly Key[]): readonly Key[] =>
  subtractKeys(keys, [
    ...claims.filter(({ role }) => role !== "forbids").map(getConfiguredKey),
    ...claims
      .filter(({ edit }) => edit)
      .map(getConfiguredKey)
      .map(getFileKey),
  ]);

/** Returns the keys that a step is about to create, from claims that were made with facts. */
export const listMissingKeys = (claims: readonly Claim[]): readonly Key[] =>
  claims
    .filter(({ exists, role }) => exists === false && role !== "needs" && role !== "forbids")
    .map(getConfiguredKey);

/** Returns the names by which other steps find the created keys of a step. */
export function listCreatedNames(claims: readonly Claim[], created: readonly Key[]): readonly string[] {
  const listed = new Set(
    created.filter((key) => key.length > 0).map((key) => serializeKey(getObjectKey(key))),
  );
  return [
    ...listed,
    ...claims.filter((claim) => listed.has(serializeKey(getConfiguredKey(claim)))).flatMap(listNames),
    ...(includesKey(created, ownObject)
      ? [
          ...listObjectNames(claims),
          ...claims.filter(isRecursive).map(({ key, value }) => nameEverythingBelow(key, value)),
        ]
      : []),
  ];
}

/** The keys that Conn3x has created on one host, for any step. */
export class CreatedKeys {
  readonly #names = new Set<string>();
  readonly #has: (name: string) => boolean;

  /** @param has looks up a name from {@link listCreatedNames} in another place than the added lists */
  constructor(has?: (name: string) => boolean) {
    this.#has = has ?? ((name) => this.#names.has(name));
  }

  /** Adds the list that a step has stored. */
  add(claims: readonly Claim[], created: readonly Key[]): void {
    for (const name of listCreatedNames(claims, created)) this.#names.add(name);
  }

  /** Forgets a deleted object, because an object that later appears in its place has another origin. */
  delete(claims: readonly Claim[]): void {
    for (const name of listObjectNames(claims)) this.#names.delete(name);
  }

  /** Checks whether Conn3x created the key of a claim, or an entry with the same text. */
  has(claim: Claim): boolean {
    return listNames(claim).some(this.#has);
  }

  /** Checks whether Conn3x created a step's object: by that name, as part of a recursive claim, or part by part. */
  hasObject(claims: readonly Claim[]): boolean {
    const asParts = claims.flatMap(({ identifies, key, value }) =>
      identifies ? nameEverythingBelow(key.slice(0, -1), value) : [],
    );
    return (
      [...listObjectNames(claims), ...asParts].some(this.#has) ||
      claims.filter(isRecursive).some((whole) => {
        const parts = claims.filter(({ key, exists }) => exists && containsKey(whole.key, key));
        return parts.length > 0 && parts.every((part) => this.has(part));
      })
    );
  }
}

const isRecursive = ({ scope, key }: Claim): boolean =>
  scope === "recursive" && getProperty(key) === undefined;

const nameEverythingBelow = (key: Key, value: string | undefined): string =>
  `below ${serializeKey(key)} ${value}`;

/** An entry is also named by its text, which is the same for steps of different kinds. That name is never stored. */
function nameByText(claim: Claim): readonly string[] {
  const text = addsFilePart(claim) ? getFilePartText(claim) : undefined;
  return text ? [`${serializeKey(getFileKey(claim.key))} ${text}`] : [];
}

const listNames = (claim: Claim): readonly string[] => [serializeKey(claim.key), ...nameByText(claim)];

/** An entry names the whole object, unless it is one of several parts that each have their own origin. */
function listObjectNames(claims: readonly Claim[]): readonly string[] {
  const isWhole = (claim: Claim) =>
    addsFilePart(claim) && selectParts(claims, [getConfiguredKey(claim)]).length === 0;
  return claims
    .filter(({ role }) => role !== "forbids")
    .flatMap((claim) => (claim.identifies ? listNames(claim) : isWhole(claim) ? nameByText(claim) : []));
}
