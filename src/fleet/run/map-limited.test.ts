import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { mapLimited } from "./map-limited.ts";

const items = Array.from({ length: 2500 }, (_, i) => i);

test("stays well below Temporal's limit of 2,000 pending activities, and keeps the order", async () => {
  let [pending, most] = [0, 0];
  const results = await mapLimited(items, async (item) => {
    most = Math.max(most, ++pending);
    await setImmediate();
    pending--;
    return item;
  });
  expect(results).toEqual(items);
  expect(most).toBe(200);
});

test("finishes all items before it reports a failure", async () => {
  let finished = 0;
  const work = async (item: number) => {
    if (item === 0) throw new Error("refused");
    await setImmediate();
    finished++;
  };
  await expect(mapLimited(items, work)).rejects.toThrow("refused");
  expect(finished).toBe(items.length - 1);
});
