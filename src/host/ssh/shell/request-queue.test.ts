import { expect, test } from "vitest";
import type { PersistentShellRequest } from "./fact-shell.ts";
import { createRequestQueue } from "./request-queue.ts";

/** Creates a queue for a fake shell that responds to each script with its sequence number. */
function queue() {
  const flushes: string[][] = [];
  let arrived = 0;
  const submit = (requests: readonly PersistentShellRequest[]): void => {
    flushes.push(requests.map(({ script }) => script));
    for (const { resolve } of requests) {
      resolve({ status: 0, stdout: Buffer.from(String(++arrived)), stderr: Buffer.alloc(0) });
    }
  };
  return {
    ...createRequestQueue(
      async () => ({ submit, close: () => undefined }),
      () => undefined,
    ),
    flushes,
  };
}

test("sends identical queued queries once unless a change is queued between them", async () => {
  const { queryOnce, mutate, flushes } = queue();
  const results = await Promise.all([
    queryOnce("look"),
    queryOnce("look"),
    mutate("do"),
    queryOnce("look"),
    queryOnce("look"),
  ]);
  expect(flushes).toEqual([["look", "do", "look"]]);
  expect(results.map(({ stdout }) => stdout.toString())).toEqual(["1", "1", "2", "3", "3"]);
});

test("never deduplicates changes", async () => {
  const { mutate, flushes } = queue();
  await Promise.all([mutate("do"), mutate("do")]);
  expect(flushes).toEqual([["do", "do"]]);
});

test("includes requests from the next event loop tick in the same write", async () => {
  const { mutate, queryOnce, flushes } = queue();
  const next = new Promise((resolve) => setImmediate(resolve)).then(() => queryOnce("look"));
  await Promise.all([mutate("do"), next]);
  expect(flushes).toEqual([["do", "look"]]);
});
