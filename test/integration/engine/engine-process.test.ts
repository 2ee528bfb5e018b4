import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type EngineCommand, runEngine } from "../../../src/engine/external/program/engine-process.ts";

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "conn3x-engine-"));
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const runScript = (script: string, more: Partial<EngineCommand> = {}) => {
  const path = join(directory, "engine");
  writeFileSync(path, `#!/bin/sh\n${script}\n`);
  chmodSync(path, 0o755);
  const program = { path, product: "OpenTofu", version: "1.12.6" } as const;
  return runEngine({ program, args: [], environment: process.env, ...more });
};

test("returns the engine's output, or streams it line by line", async () => {
  const script = "printf 'one\\ntwo'; echo three >&2; exit 3";
  expect(await runScript(script)).toEqual({ status: 3, stdout: "one\ntwo", stderr: "three\n" });
  const lines: string[] = [];
  expect(await runScript(script, { onLine: (line) => void lines.push(line) })).toMatchObject({
    status: 3,
    stdout: "",
  });
  expect(lines).toEqual(["one", "two"]);
});

test("returns status 127 if the engine does not exist", async () => {
  const program = { path: join(directory, "none"), product: "OpenTofu", version: "1.12.6" } as const;
  expect(await runEngine({ program, args: [], environment: {} })).toMatchObject({ status: 127 });
});

test("reports an argument list that exceeds the system limit as an ordinary failure", async () => {
  const args = Array.from({ length: 100_000 }, (_, place) => `-target=conn3x_file.web__page["host${place}"]`);
  const ended = await runScript("exit 0", { args });
  expect(ended.status).toBe(127);
  expect(ended.stderr).toContain("argument list is too long");
});

test("interrupts the engine on abort, and does not start it if already aborted", async () => {
  const script = "trap 'echo stopped; exit 1' INT; echo ready; while :; do sleep 0.1; done";
  const stop = new AbortController();
  const lines: string[] = [];
  const onLine = (line: string): void => {
    lines.push(line);
    stop.abort();
  };
  expect((await runScript(script, { onLine, signal: stop.signal })).status).toBe(1);
  expect(lines).toEqual(["ready", "stopped"]);
  for (const late of [{ signal: AbortSignal.abort() }, { forceSignal: AbortSignal.abort() }])
    expect(await runScript("echo started", late)).toEqual({ status: 130, stdout: "", stderr: "" });
});

test("kills an engine that ignores the interrupt after the second ^C", async () => {
  const forceStop = new AbortController();
  const script = "trap '' INT; echo ready; while :; do sleep 0.1; done";
  const ended = await runScript(script, { forceSignal: forceStop.signal, onLine: () => forceStop.abort() });
  expect(ended.status).toBe(137);
});
