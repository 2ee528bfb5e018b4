/**
 * @module Tracks the objects that this process has written, so that one instance does not delete an object that another
 * has just written.
 */

import type { RealNames } from "../../resources/framework/fact-query.ts";
import type { Plain, PlainObject } from "../../values/plain-data.ts";
import { canonicalId } from "../objects/object-identity.ts";
import { type CanonicalNames, createCanonicalNames } from "../read/canonical-names.ts";
import type { AnyStepKind } from "../read/step-facts.ts";

/** The record of the objects that this process has written on each host. */
export interface WrittenObjects {
  /** Records that an object was written, together with its new revision. */
  recordWrite(host: string, kind: AnyStepKind, object: PlainObject): void;
  /**
   * Checks whether another instance, or the replacement of this instance, has written the same object during this run.
   */
  isWrittenByAnother(host: string, kind: AnyStepKind, object: PlainObject): boolean;
  /** Records that an object was removed from its host. */
  recordRemoval(host: string, kind: AnyStepKind, object: PlainObject): void;
}

/**
 * Creates an empty record of written objects.
 * @param names the canonical names, which identify an object that has several aliases
 */
export function createWrittenObjects(names: CanonicalNames = createCanonicalNames()): WrittenObjects {
  /** The revision that was last written for each object key. */
  const written = new Map<string, Plain>();
  return {
    recordWrite(host, kind, object) {
      const name = objectKey(host, kind, object, names.of(host));
      if (name !== undefined) written.set(name, object.revision ?? null);
    },
    isWrittenByAnother(host, kind, object) {
      const name = objectKey(host, kind, object, names.of(host));
      return name !== undefined && written.has(name) && written.get(name) !== object.revision;
    },
    recordRemoval(host, kind, object) {
      const name = objectKey(host, kind, object, names.of(host));
      if (name !== undefined) written.delete(name);
    },
  };
}

/**
 * Returns a unique key made of the host, resource type and object ID. Returns undefined for types such as `command`,
 * which manage no persistent object.
 */
function objectKey(
  host: string,
  kind: AnyStepKind,
  object: PlainObject,
  names: RealNames,
): string | undefined {
  const isObject = Object.values(kind.schema.attributes).some(({ identity }) => identity);
  if (!isObject) return undefined;
  const id = typeof object.id === "string" ? object.id : kind.id.of(object);
  // `join` produces one flat string. A template literal would retain its five parts in memory for each of thousands of
  // objects.
  return [host, kind.type, JSON.stringify(canonicalId(id, names))].join(" ");
}
