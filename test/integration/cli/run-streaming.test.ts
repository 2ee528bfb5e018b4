/** Tests the live output of `conn3x run`, and how it ends the commands. Files on the host determine the order of events. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, beforeEach, expect, test, vi } from "vitest";
import { bundleProgram, type Program, type RunOptions } from "../../support/program.ts";
import { openSite, type Site } from "./site.ts";

vi.setConfig({ testTimeout: 90_000 });

let program: Program;
let site: Site;

beforeAll(async () => {
  program = await bundleProgram();
  site = await openSite();
});
beforeEach(() => {
  site.write(site.circuit);
  for (const name of ["go", "pids", "later"]) rmSync(site.path(name), { force: true });
});
afterAll(() => site?.remove());

const run = (command: string, options: RunOptions = {}) =>
  program.run(["run", "--", command], { cwd: site.directory, ...options });

const waitForGo = (): string => `until [ -e ${site.path("go")} ]; do sleep 0.1; done`;

/** Lets the command continue once the output contains a text. */
const goAfter = (text: string): RunOptions => ({
  watch: (stdout) => void (stdout.includes(text) && writeFileSync(site.path("go"), "")),
});

/** Sends one SIGINT once the output contains a text. */
function interruptAfter(text: string): RunOptions {
  const signals: NodeJS.Signals[] = ["SIGINT"];
  return { watch: (stdout) => (stdout.includes(text) ? signals.pop() : undefined) };
}

/** Returns the processes that the command has listed in the file `pids`, and that are still running. */
const listSurvivors = (): readonly string[] =>
  readFileSync(site.path("pids"), "utf8")
    .trim()
    .split(/\s+/)
    .filter((pid) => existsSync(`/proc/${pid}`) && readFileSync(`/proc/${pid}/cmdline`).length > 0);

test("prints whole lines with their host before the command ends", async () => {
  const command = `printf 'first\\nsp\\303'; ${waitForGo()}; printf '\\244t\\n\\033[2J\\n'; printf last >&2; exit 3`;
  expect(await run(command, goAfter("first\n"))).toEqual({
    status: 1,
    stdout: "web1 | first\nweb1 | spät\nweb1 | ␛[2J\nweb1 | last\nweb1: exit status 3\n",
    stderr: "",
  });
});

test("prints the output of a command that times out", async () => {
  site.write(site.circuit.replace("agent ", "command_timeout = 2\nagent "));
  const { stdout, stderr } = await run("printf unfinished; sleep 600");
  expect(stdout).toContain("web1 | unfinished\n");
  expect(stderr).toContain("took longer than 2 s");
});

test("breaks a line that does not end, and loses none of it", async () => {
  const size = 20_000_000;
  const { status, stdout } = await run(`head -c ${size} /dev/zero | tr '\\0' x`);
  const lines = stdout.split("\n");
  expect([status, ...lines.splice(-2)]).toEqual([0, "web1: done", ""]);
  expect(lines.every((line) => /^web1 \| x+$/.test(line) && line.length < 200_000)).toBe(true);
  expect(lines.join("").replaceAll("web1 | ", "")).toHaveLength(size);
});

test("blocks the command while nobody reads the output", async () => {
  const line = "x".repeat(999);
  const command = `yes ${line} | head -n 40000; touch ${site.path("later")}`;
  const child = spawn(process.execPath, [program.file, "run", "--", command], { cwd: site.directory });
  await once(child.stdout, "readable");
  await sleep(3000);
  expect(existsSync(site.path("later"))).toBe(false);
  const output = Buffer.concat(await child.stdout.toArray()).toString();
  expect(output === `${`web1 | ${line}\n`.repeat(40_000)}web1: done\n`).toBe(true);
});

test.each([
  ["without a timeout", ""],
  ["with a timeout", "command_timeout = 600\n"],
])("Ctrl-C ends the command and its children %s", async (_, setting) => {
  site.write(site.circuit.replace("agent ", `${setting}agent `));
  const children = `sleep 600 & a=$!; timeout 600 sleep 600 & echo $$ $a $! >${site.path("pids")}`;
  const outcome = await run(
    `${children}; echo up; wait; touch ${site.path("later")}`,
    interruptAfter("up\n"),
  );
  expect(outcome).toMatchObject({ status: 1, stdout: expect.stringMatching(/web1: exit status 143\n$/) });
  expect(listSurvivors()).toEqual([]);
  expect(existsSync(site.path("later"))).toBe(false);
});

test("Ctrl-C kills a command that ignores SIGTERM", async () => {
  const command = `trap '' TERM; sleep 600 & echo $$ $! >${site.path("pids")}; echo up; wait`;
  expect((await run(command, interruptAfter("up\n"))).stdout).toMatch(/web1: exit status 137\n$/);
  expect(listSurvivors()).toEqual([]);
});

test("a closed output pipe ends the command", async () => {
  const command = `echo $$ >${site.path("pids")}; while echo more; do sleep 0.1; done`;
  expect(await run(command, { close: (stdout) => stdout.includes("more") })).toMatchObject({ status: 1 });
  expect(listSurvivors()).toEqual([]);
});
