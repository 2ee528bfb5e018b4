import { expect, it } from "vitest";
import { createSemaphore } from "./semaphore.ts";

it("admits callers up to the limit and queues the rest in order of arrival", async () => {
  const gate = createSemaphore(2);
  const log: string[] = [];
  const visit = async (name: string): Promise<() => void> => {
    const leave = await gate.acquire();
    log.push(name);
    return leave;
  };
  const [a, b, c, d] = ["a", "b", "c", "d"].map(visit);
  await Promise.all([a, b]);
  await new Promise((turn) => setImmediate(turn));
  expect(log).toEqual(["a", "b"]);
  const leaveA = await a!;
  leaveA();
  leaveA();
  await c;
  await new Promise((turn) => setImmediate(turn));
  expect(log).toEqual(["a", "b", "c"]);
  (await b!)();
  await d;
  expect(log).toEqual(["a", "b", "c", "d"]);
});
