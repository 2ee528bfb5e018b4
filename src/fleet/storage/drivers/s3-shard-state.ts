/** @module Reads and writes the state and the journal of a shard in S3. */
import { randomBytes } from "node:crypto";
import { createS3SegmentStore } from "../../../engine/state/backend/s3/s3-journal.ts";
import { isBlank } from "../../../engine/state/state-content.ts";
import { FencedObject } from "./s3-fenced-object.ts";
import { createFencedSegmentStore, fenceJournalHead } from "./s3-journal-head.ts";
import type { S3Lease } from "./s3-lease-record.ts";
import type { S3Access } from "./s3-versions.ts";
import type { ShardState } from "./shard-driver.ts";

/** The keys of a shard's objects. */
export interface ShardKeys {
  readonly state: string;
  readonly head: string;
  readonly lease: string;
}

/** The length of the line of random spaces and tabs that gives each write of a state a new entity tag. JSON ignores it. */
const paddingLength = 64;
const paddingPattern = new RegExp(`^[ \\t]{${paddingLength}}\\n$`);

const addPadding = (content: Buffer): Buffer =>
  Buffer.concat([
    content,
    randomBytes(paddingLength).map((byte) => (byte & 1 ? 0x20 : 0x09)),
    Buffer.from("\n"),
  ]);

const removePadding = (content: Buffer): Buffer =>
  paddingPattern.test(String(content.subarray(-paddingLength - 1)))
    ? content.subarray(0, -paddingLength - 1)
    : content;

/** @param lease the lease under which the state is written. Without one, every write fails. */
export function createS3ShardState(
  access: S3Access,
  keys: ShardKeys,
  lease?: S3Lease,
): ShardState & { fence(): Promise<void> } {
  const state = new FencedObject(access, keys.state, lease);
  const head = new FencedObject(access, keys.head, lease);
  const segments = createS3SegmentStore(access.bucket, access.settings, keys.state, undefined);
  return {
    name: state.name,
    segments: createFencedSegmentStore(segments, head),
    async read() {
      const content = await state.read();
      return content === undefined || isBlank(content) ? undefined : removePadding(content);
    },
    write: (content) => state.write(addPadding(content)),
    delete: () => state.delete(),
    async fence() {
      // A stale holder must flush its journal before it changes a host or writes the state, so the head comes first.
      await fenceJournalHead(head);
      // Both engines treat an empty object as a missing state.
      await state.fence((content) => (content ? addPadding(removePadding(content)) : Buffer.alloc(0)));
    },
  };
}
