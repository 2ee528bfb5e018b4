import { Writable } from "node:stream";
import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { openOutput } from "./standard-streams.ts";
import { writePieces } from "./write-pieces.ts";

test("produces no more than a slow reader has taken, and stops when the reader is gone", async () => {
  const pending: ((error?: Error) => void)[] = [];
  const stdout = new Writable({
    write: (chunk, _, done) => (chunk.length === 0 ? done() : pending.push(done)),
  });
  const output = openOutput(stdout, new Writable());
  let produced = 0;
  function* produce(): Generator<string> {
    while (++produced < 100) yield "x".repeat(100_000);
  }
  const writing = writePieces({ ...output, json: output.out }, "json", produce());
  for (let turn = 0; turn < 10; turn++) await setImmediate();
  expect(produced).toBe(1);
  pending.pop()!();
  await expect.poll(() => pending.length).toBe(1);
  pending.pop()!(Object.assign(new Error("EPIPE"), { code: "EPIPE" }));
  await writing;
  expect(produced).toBe(2);
});
