/** @module Implements `state discard-journal` across shards. */
import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { discardJournal } from "../../engine/state/journal/discard-journal.ts";
import { rootShardId } from "../shard.ts";
import { readShardMap } from "../shards/shard-map.ts";
import { withShardSession } from "../shards/shard-session.ts";
import type { FleetStorage } from "../storage/fleet-storage.ts";

/**
 * Removes the unusable journals of all shards. A journal that can be recovered is kept unless `force` is set, and is an
 * error only if no other journal was removed.
 *
 * @throws BackendError
 */
export const discardShardJournals = (
  storage: FleetStorage,
  lockTimeout: number,
  force: boolean,
): ReturnType<typeof discardJournal> =>
  withShardSession(storage, { operation: "state discard-journal", lockTimeout }, async (session) => {
    const shards = [rootShardId, ...((await readShardMap(storage))?.shards.map(({ id }) => id) ?? [])];
    await session.reserve(shards);
    const names: string[] = [];
    const diagnostics: Diagnostic[] = [];
    const kept: Diagnostic[] = [];
    for (const shard of shards) {
      const result = await session.withBackend(shard, (backend) =>
        discardJournal(backend, lockTimeout, force),
      );
      if (result.discarded !== undefined) names.push(result.discarded);
      for (const one of result.diagnostics)
        (one.code === "state-journal-recoverable" ? kept : diagnostics).push(one);
      if (hasErrors(diagnostics)) break;
    }
    return names.length > 0
      ? { discarded: names.join(", "), diagnostics }
      : { diagnostics: [...kept, ...diagnostics] };
  });
