/**
 * @module Fences the journal of a shard in S3. The segments are those of an ordinary journal, but one that a lease holder
 * writes counts only once the journal's head lists it. The head is a {@link FencedObject}.
 */
import { randomUUID } from "node:crypto";
import { getGeneration } from "../../../engine/state/journal/segment-log.ts";
import type { SegmentStore } from "../../../engine/state/journal/segment-store.ts";
import { BackendError } from "../../../engine/state/state-backend.ts";
import { asObject, parseJsonOrUndefined } from "../../../values/json/json-tree.ts";
import type { FencedObject } from "./s3-fenced-object.ts";

/** The number of valid segments of each generation. */
type SegmentCounts = Readonly<Record<string, number>>;

/** Marks the generations of lease holders. An ordinary run on the root shard has no head, so its segments always count. */
const generationPrefix = "1ea5ed";

const getPosition = (name: string): number => Number(name.slice(name.indexOf(".") + 1));

const isValid = (name: string, counts: SegmentCounts): boolean =>
  !name.includes(`-${generationPrefix}`) || getPosition(name) < (counts[getGeneration(name)] ?? 0);

const formatHead = (counts: SegmentCounts): Buffer =>
  Buffer.from(JSON.stringify({ revision: randomUUID(), counts }));

function parseHead(content: Buffer | undefined, name: string): SegmentCounts {
  if (content === undefined) return {};
  const { counts } = asObject(parseJsonOrUndefined(content.toString("utf8")));
  if (counts !== undefined) return asObject(counts) as SegmentCounts;
  throw new BackendError(
    "state-journal-corrupt",
    "State journal is corrupt",
    `${name} is damaged. Nothing was changed. To continue without the shard's journal, delete that object.`,
  );
}

/** Rewrites the head, so that earlier holders can no longer add or remove segments. */
export const fenceJournalHead = (head: FencedObject): Promise<void> =>
  head.fence((content) => formatHead(parseHead(content, head.name)));

export function createFencedSegmentStore(segments: SegmentStore, head: FencedObject): SegmentStore {
  /** The content of the head. `list` sets it, and precedes every write. */
  let counts: SegmentCounts = {};
  /** The segments that may exist, including invalid ones that a stale or killed holder has left. */
  let stored = new Set<string>();

  async function commit(next: SegmentCounts): Promise<void> {
    await head.write(formatHead(next));
    counts = next;
  }

  return {
    name: segments.name,
    generationPrefix,
    read: segments.read,
    async list() {
      const [names, content] = await Promise.all([segments.list(), head.read()]);
      counts = parseHead(content, head.name);
      stored = new Set(names);
      return names.filter((name) => isValid(name, counts));
    },
    async write(name, text) {
      head.requireLease();
      stored.add(name);
      await segments.write(name, text);
      const generation = getGeneration(name);
      const next = { ...counts, [generation]: Math.max(counts[generation] ?? 0, getPosition(name) + 1) };
      await commit(next).catch(async (error: unknown) => {
        // An earlier attempt may have been stored although it failed, so the retry needs the current entity tag.
        await head.read().catch(() => undefined);
        throw error;
      });
    },
    async delete(names) {
      const existing = names.filter((name) => stored.has(name));
      if (existing.length === 0) return;
      const removed = new Set(existing.filter((name) => getPosition(name) === 0).map(getGeneration));
      // The write also proves that no segment of the last listing belongs to a later holder.
      await commit(
        Object.fromEntries(Object.entries(counts).filter(([generation]) => !removed.has(generation))),
      );
      const obsolete = new Set([...existing, ...[...stored].filter((name) => !isValid(name, counts))]);
      await segments.delete([...obsolete]);
      for (const name of obsolete) stored.delete(name);
    },
  };
}
