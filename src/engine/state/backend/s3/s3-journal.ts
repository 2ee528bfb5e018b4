/**
 * @module Stores journal segments as the objects `KEY.journal.SEGMENT`. A workspace's key always ends with the `key`
 * setting, so OpenTofu does not list a segment as a workspace.
 */
import type { DiagnosticCodeAndSummary } from "../../../../diagnostics/diagnostic.ts";
import { JournalAccessError, type SegmentStore } from "../../journal/segment-store.ts";
import { requestFailures } from "../../state-backend.ts";
import { AccessDeniedError, type Bucket } from "./bucket.ts";
import type { S3Settings } from "./s3-settings.ts";

/** The maximum number of concurrent requests that read or delete segments. */
const maxRequests = 32;

/** Returns the start of the keys of a state's segments. */
export const getJournalPrefix = (stateKey: string): string => `${stateKey}.journal.`;

/** @param holdsLock checks that this run still holds the state lock. It is absent if the state is not locked. */
export function createS3SegmentStore(
  bucket: Bucket,
  { stateTags: tags }: S3Settings,
  stateKey: string,
  holdsLock: (() => Promise<boolean>) | undefined,
): SegmentStore {
  const prefix = getJournalPrefix(stateKey);
  const name = bucket.describe(`${prefix}*`);
  const { read, write } = requestFailures;
  const convertDenial =
    (failure: DiagnosticCodeAndSummary) =>
    (error: unknown): never => {
      if (!(error instanceof AccessDeniedError)) throw error;
      const advice = `Allow s3:GetObject, s3:PutObject and s3:DeleteObject on these objects, and s3:ListBucket for their prefix.`;
      throw new JournalAccessError(failure, `The server denied access to ${name}. ${advice}`);
    };
  return {
    name,
    async list() {
      return (await bucket.list(prefix, read).catch(convertDenial(read))).map((key) =>
        key.slice(prefix.length),
      );
    },
    // A denial is not converted, because a journal that is known to exist must not be ignored.
    read: (names) =>
      mapConcurrently(names, async (segment) =>
        (await bucket.get(prefix + segment, read))?.body.toString("utf8"),
      ),
    async write(segment, text) {
      await bucket.put(prefix + segment, Buffer.from(text), write, { tags }).catch(convertDenial(write));
    },
    async delete(names) {
      await mapConcurrently(names, (segment) =>
        bucket.delete(prefix + segment, write).catch(convertDenial(write)),
      );
    },
    isOwner:
      holdsLock ??
      (async (first) => first === undefined || (await bucket.list(prefix + first, write)).length > 0),
  };
}

/** Sends one request for each name, a limited number at a time. Returns the results in the order of the names. */
export async function mapConcurrently<T>(
  names: readonly string[],
  request: (name: string) => Promise<T>,
): Promise<T[]> {
  const results: T[] = [];
  const remaining = names.entries();
  const work = async (): Promise<void> => {
    for (const [index, name] of remaining) results[index] = await request(name);
  };
  await Promise.all(Array.from({ length: maxRequests }, work));
  return results;
}
