/** @module Names the places on a host that steps can claim. */

/**
 * A place on a host, from the outside in. Each segment has the form `TYPE:NAME`, as in `["group:sudo", "member:alice"]`.
 * A path has one segment per component, so the key of a directory is a prefix of the keys of everything in it.
 */
export type Key = readonly string[];

const pathPrefix = "path:";
const propertyPrefix = "property:";

/** Returns the key of an absolute path. Repeated and trailing slashes are ignored, and links are not resolved. */
export function pathKey(path: string): Key {
  const key = [pathPrefix];
  for (const name of path.split("/")) if (name !== "") key.push(pathPrefix + name);
  return key;
}

/** Returns the key of a property of an object, such as the mode of a file. A property has no parts. */
export const propertyKey = (object: Key, name: string): Key => [...object, `${propertyPrefix}${name}`];

/** Returns the name of the property that a key ends with, or undefined if the key names an object. */
export const getProperty = (key: Key): string | undefined =>
  key.at(-1)?.startsWith(propertyPrefix) ? key.at(-1)!.slice(propertyPrefix.length) : undefined;

/** Returns a key without its property, if it has one. */
export const getObjectKey = (key: Key): Key => (getProperty(key) === undefined ? key : key.slice(0, -1));

/** Returns the absolute path that a key starts with, or undefined if it does not start with one. */
export function getKeyPath(key: Key): string | undefined {
  if (key[0] !== pathPrefix) return undefined;
  const names = key.filter((one) => one.startsWith(pathPrefix)).map((one) => one.slice(pathPrefix.length));
  return names.join("/") || "/";
}

/** Checks whether `inner` is the same place as `outer`, or a part or property of it. */
export const containsKey = (outer: Key, inner: Key): boolean =>
  outer.length <= inner.length && outer.every((segment, i) => segment === inner[i]);

/** Checks whether two keys name the same place. */
export const isSameKey = (a: Key, b: Key): boolean => a.length === b.length && containsKey(a, b);

/** Returns the key of the file or directory that a key starts with. It is empty if the key does not start with a path. */
export const getFileKey = (key: Key): Key =>
  key[0] === pathPrefix ? key.filter((one) => one.startsWith(pathPrefix)) : [];

/** Returns the path of a key relative to a directory that contains it. Parts of files and properties are ignored. */
export const getRelativePath = (directory: Key, key: Key): string =>
  getKeyPath([pathPrefix, ...key.slice(directory.length)])!.slice(1);

/** Checks whether a key names a file or directory, rather than a part or property of one. */
export const isPathKey = (key: Key): boolean => key.at(-1)?.startsWith(pathPrefix) === true;

/** Returns a string that identifies a key. */
export const serializeKey = (key: Key): string => JSON.stringify(key);

/** Checks whether a list has a key. */
export const includesKey = (keys: readonly Key[], key: Key): boolean =>
  keys.some((one) => isSameKey(one, key));

/** Returns a list without its duplicates. */
export const uniqueKeys = (keys: readonly Key[]): readonly Key[] => [
  ...new Map(keys.map((key) => [serializeKey(key), key])).values(),
];

/** Returns the keys that another list does not have. */
export function subtractKeys(keys: readonly Key[], others: readonly Key[]): readonly Key[] {
  const excluded = new Set(keys.length === 0 ? [] : others.map(serializeKey));
  return keys.filter((key) => !excluded.has(serializeKey(key)));
}

/** Checks whether a key starts with a path. */
export const startsWithPath = (key: Key): boolean => key[0] === pathPrefix;

/** Returns the type and the name of a segment. */
export const splitSegment = (segment: string): readonly [type: string, name: string] => [
  segment.slice(0, segment.indexOf(":")),
  segment.slice(segment.indexOf(":") + 1),
];
