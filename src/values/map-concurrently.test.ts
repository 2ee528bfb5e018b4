import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { mapConcurrently } from "./map-concurrently.ts";

test("returns the results in the order of the items", async () => {
  expect(await mapConcurrently([20, 1, 5], 2, (delay) => sleep(delay, delay))).toEqual([20, 1, 5]);
});

test("drops the waiting calls after a failure, and waits for the running ones", async () => {
  const [started, ended] = [new Set<number>(), new Set<number>()];
  const mapping = mapConcurrently([...Array(100).keys()], 3, async (item) => {
    if (item === 0) throw new Error("refused");
    started.add(item);
    ended.add(await sleep(5, item));
  });
  await expect(mapping).rejects.toThrow("refused");
  expect(started.size).toBeLessThanOrEqual(3);
  expect(ended).toEqual(started);
});
