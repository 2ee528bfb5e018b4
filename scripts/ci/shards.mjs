/** @module Divides test files among machines that run in parallel. The result depends only on the files in the commit. */
import { estimateSeconds } from "./durations.mjs";

/**
 * Returns the files of one shard. The longest remaining file always joins the shortest shard.
 * @param {string[]} files
 * @param {string} shard `N/COUNT`, as in Vitest's option of the same name
 * @returns {string[]}
 * @throws Error if there is no such shard
 */
export function selectShard(files, shard) {
  const [, number, count] = /^(\d+)\/(\d{1,3})$/.exec(shard)?.map(Number) ?? [];
  const exists = number >= 1 && number <= count;
  if (!exists)
    throw new Error(`Invalid shard "${shard}". Use a value such as 2/8 for the second of eight shards.`);
  const shards = Array.from({ length: count }, () => ({ files: [], seconds: 0 }));
  for (const file of files.toSorted((a, b) => estimateSeconds([b]) - estimateSeconds([a]))) {
    const shortest = shards.reduce((a, b) => (b.seconds < a.seconds ? b : a));
    shortest.files.push(file);
    shortest.seconds += estimateSeconds([file]);
  }
  return shards[number - 1].files;
}
