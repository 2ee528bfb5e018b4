import { EventEmitter } from "node:events";
import { expect, test } from "vitest";
import { openOutput } from "./standard-streams.ts";

class FakeStream extends EventEmitter {
  readonly written: string[] = [];
  write(text: string): boolean {
    this.written.push(text);
    return true;
  }
  fail(code: string): void {
    this.emit("error", Object.assign(new Error(code), { code }));
  }
}

function open() {
  const [stdout, stderr] = [new FakeStream(), new FakeStream()];
  return { stdout, stderr, output: openOutput(stdout, stderr) };
}

test("stops writing without an error when the reader closes the pipe", () => {
  const { stdout, output } = open();
  output.out("a");
  stdout.fail("EPIPE");
  output.out("b");
  expect([stdout.written, output.lost.aborted, output.problem()]).toEqual([["a"], true, undefined]);
});

test("reports a full disk and keeps only the first error", () => {
  const { stdout, output } = open();
  stdout.fail("ENOSPC");
  stdout.fail("EIO");
  expect(output.problem()?.detail).toContain("no space left on device");
});

test("does not abort the run when standard error is closed", () => {
  const { stderr, output } = open();
  stderr.fail("EPIPE");
  output.err("x");
  expect([stderr.written, output.lost.aborted]).toEqual([[], false]);
});
