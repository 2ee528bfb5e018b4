/** @module Writes S3 objects on the condition that they still have a known entity tag. */
import type { DiagnosticCodeAndSummary } from "../../../diagnostics/diagnostic.ts";
import { objectFailures } from "../../../engine/state/backend/reservation.ts";
import type { Bucket } from "../../../engine/state/backend/s3/bucket.ts";
import { mapConcurrently } from "../../../engine/state/backend/s3/s3-journal.ts";
import type { S3Settings } from "../../../engine/state/backend/s3/s3-settings.ts";
import { BackendError } from "../../../engine/state/state-backend.ts";
import type { VersionedStore } from "./shard-driver.ts";

/** A bucket, and the settings of the backend that uses it. */
export interface S3Access {
  readonly bucket: Bucket;
  readonly settings: S3Settings;
}

/** Returns an object and its entity tag, or undefined if it does not exist. */
export async function readVersion({ bucket }: S3Access, key: string, failure: DiagnosticCodeAndSummary) {
  const object = await bucket.get(key, failure);
  if (object === undefined) return undefined;
  if (object.etag) return { content: object.body, version: object.etag };
  throw new BackendError(
    failure.code,
    failure.summary,
    `${bucket.describe(key)}: the server returned no ETag.`,
  );
}

/**
 * Writes an object, and returns its new entity tag, or undefined if it did not have the expected one.
 *
 * @param content must differ from all earlier content of the object, because the entity tag is a hash of the content
 * @param expected the current entity tag, or null if the object must not exist
 */
export async function writeVersion(
  access: S3Access,
  key: string,
  content: Buffer,
  expected: string | null | undefined,
  failure: DiagnosticCodeAndSummary,
): Promise<string | undefined> {
  const options = {
    ifAbsent: expected === null,
    ifMatch: expected ?? undefined,
    tags: access.settings.stateTags,
  };
  const version = await access.bucket.putVersion(key, content, failure, options);
  if (version !== undefined) return version;
  // A retried request conflicts with its own first attempt if that response was lost.
  const current = await readVersion(access, key, failure);
  return current?.content.equals(content) ? current.version : undefined;
}

/** Stores the objects of a sharded configuration under a prefix. */
export function createS3Objects(access: S3Access, prefix: string): VersionedStore<Buffer> {
  const { read, write } = objectFailures;
  return {
    read: (key) => readVersion(access, prefix + key, read),
    write: (key, content, expected) => writeVersion(access, prefix + key, content, expected, write),
    list: async (start) =>
      (await access.bucket.list(prefix + start, read)).map((key) => key.slice(prefix.length)),
    remove: async (keys) =>
      void (await mapConcurrently(keys, (key) => access.bucket.delete(prefix + key, write))),
  };
}
