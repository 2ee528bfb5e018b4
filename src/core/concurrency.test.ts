import { expect, test } from "vitest";
import { createKeyedMutex } from "./concurrency.ts";

const shortDelay = () => new Promise<void>((resolve) => setTimeout(resolve, 5));

test("serialises work with the same key, runs other keys concurrently, and continues after a failure", async () => {
  const mutex = createKeyedMutex();
  const events: string[] = [];
  const work = (name: string) => async () => {
    events.push(`${name}+`);
    await shortDelay();
    events.push(`${name}-`);
    if (name === "a1") throw new Error("a1 failed");
    return name;
  };
  const results = await Promise.allSettled([
    mutex.withLock("a", work("a1")),
    mutex.withLock("a", work("a2")),
    mutex.withLock("b", work("b1")),
  ]);
  expect(results.map(({ status }) => status)).toEqual(["rejected", "fulfilled", "fulfilled"]);
  expect(events.indexOf("a2+")).toBeGreaterThan(events.indexOf("a1-"));
  expect(events.indexOf("b1+")).toBeLessThan(events.indexOf("a1-"));
});

test("work that shares a key overlaps, but not with work that holds the key", async () => {
  const mutex = createKeyedMutex();
  const events: string[] = [];
  const work = (name: string, turns: number) => async () => {
    events.push(`+${name}`);
    for (let i = 0; i < turns; i++) await new Promise(setImmediate);
    events.push(`-${name}`);
  };
  await Promise.all([
    mutex.withLock([], work("a", 3), ["key"]),
    mutex.withLock([], work("b", 1), ["key"]),
    mutex.withLock("key", work("c", 1), ["key"]),
    mutex.withLock([], work("d", 1), ["key"]),
  ]);
  expect(events.join(" ")).toBe("+a +b -b -a +c -c +d -d");
});
