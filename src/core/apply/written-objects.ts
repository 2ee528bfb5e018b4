/**
 * @module Tracks the files, packages and other objects that this process has written, so that destroying one resource
 * does not delete an object that another resource has just written.
 */

import type { RealNames } from "../../resources/framework/fact-query.ts";
import { formatId } from "../../resources/framework/instance-id.ts";
import type { Plain, PlainObject } from "../../values/plain-data.ts";
import { attributeEntries } from "../../values/schema/schema.ts";
import { canonicalId } from "../objects/object-identity.ts";
import { type CanonicalNameCache, createCanonicalNames } from "../read/canonical-names.ts";
import type { AnyStepImplementation } from "../read/step-facts.ts";

/** Tracks the files, packages and other objects that this process has created or updated on each host. */
export interface WrittenObjectTracker {
  /**
   * Records that a step has written an object such as a file. The step's `revision` attribute is stored to identify the
   * writer.
   */
  recordWrite(host: string, kind: AnyStepImplementation, object: PlainObject): void;
  /**
   * Checks whether a different resource instance has written this object, such as a file, during this run. The
   * replacement of an instance counts as a different instance.
   */
  isWrittenByAnother(host: string, kind: AnyStepImplementation, object: PlainObject): boolean;
  /** Records that an object was removed from its host. */
  recordRemoval(host: string, kind: AnyStepImplementation, object: PlainObject): void;
}

/**
 * Creates an empty tracker for the files and other objects that an apply writes.
 * @param names resolves aliases, such as symlinked paths, to one canonical name
 */
export function createWrittenObjects(
  names: CanonicalNameCache = createCanonicalNames(),
): WrittenObjectTracker {
  /** For each written object, the `revision` attribute of the resource instance that wrote it last. */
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
 * which do not manage a persistent object.
 */
function objectKey(
  host: string,
  kind: AnyStepImplementation,
  object: PlainObject,
  names: RealNames,
): string | undefined {
  const isObject = attributeEntries(kind.schema).some(([, { identity }]) => identity);
  if (!isObject) return undefined;
  const id = typeof object.id === "string" ? object.id : formatId(kind, object);
  // Use `join` to save memory when there are thousands of keys. It produces a flat string, whereas V8 keeps the parts
  // of a template literal as separate strings.
  return [host, kind.type, JSON.stringify(canonicalId(id, names))].join(" ");
}
