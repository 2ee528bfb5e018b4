/** Tests `conn3x fetch` with the real shell script, on an in-process host. */
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, test, vi } from "vitest";
import { bundleProgram, type Program } from "../../support/program.ts";
import { openSite, type Site } from "./site.ts";

vi.setConfig({ testTimeout: 60_000 });

let program: Program;
let site: Site;
/** More than the limit for a response that is collected in memory. */
const binary = randomBytes(17 * 1024 * 1024);

beforeAll(async () => {
  program = await bundleProgram();
  site = await openSite();
  mkdirSync(site.path("logs/.old/empty"), { recursive: true });
  for (const name of ["a.log", "b c.log", "*", "..x", "-n", "new\nline\x1b[2J", ".old/z"])
    writeFileSync(site.path(`logs/${name}`), name);
  chmodSync(site.path("logs/a.log"), 0o4755);
  writeFileSync(site.path("core"), binary);
  symlinkSync(site.path("core"), site.path("logs/link"));
  execFileSync("mkfifo", [site.path("logs/fifo")]);
});
afterAll(() => site?.remove());

const out = (): string => join(site.directory, "out");
const copy = (path: string): string => join(out(), "web1", site.path(path));
const fetch = (path: string, ...args: string[]) =>
  program.run(["fetch", site.path(path), "-out", "out", ...args], { cwd: site.directory });

beforeEach(() => {
  site.write(site.circuit);
  rmSync(out(), { recursive: true, force: true });
});

test("copies a directory as private files, without its links and special files", async () => {
  expect(await fetch("logs/")).toEqual({
    status: 0,
    stdout: `web1: done, 7 files (36 B) in out/web1
  ignored ${site.path("logs/fifo")}: device, FIFO or socket
  ignored ${site.path("logs/link")}: symbolic link\n`,
    stderr: "",
  });
  const listed = execFileSync("find", [copy("logs"), "-printf", "%y %m %P\n"], { encoding: "utf8" });
  expect(listed.trimEnd().split("\n").sort()).toEqual([
    "d 700 ",
    "d 700 .old",
    "d 700 .old/empty",
    ...["*", "-n", "..x", ".old/z", "a.log", "b c.log", "new%0Aline%1B[2J"].map((name) => `f 600 ${name}`),
  ]);
  expect(readFileSync(copy("logs/new%0Aline%1B[2J"), "utf8")).toBe("new\nline\x1b[2J");
});

test("copies the target of a named link byte for byte, and keeps the content out of the log", async () => {
  const { status, stderr } = await fetch("logs/link", "-v", "-no-exec");
  expect(status, stderr).toBe(0);
  expect(readFileSync(copy("logs/link")).equals(binary)).toBe(true);
  expect(stderr.length).toBeLessThan(2000);
});

test("expands a glob on the host and lists the files as JSON", async () => {
  const { status, stdout } = await fetch("lo?s/*.log", "-json");
  const files = ["a.log", "b c.log"].map((name) => ({ path: site.path(`logs/${name}`), size: name.length }));
  expect([status, JSON.parse(stdout)]).toEqual([
    0,
    {
      format_version: "1.0",
      hosts: [
        {
          host: "web1",
          circuit: "web",
          outcome: "done",
          directory: "out/web1",
          files,
          ignored: [],
          failed: [],
        },
      ],
      diagnostics: [],
    },
  ]);
});

test("does not treat the directory itself or its parent as a match of a glob", async () => {
  expect((await fetch("logs/.*")).status).toBe(0);
  expect(readdirSync(copy("logs")).sort()).toEqual(["..x", ".old"]);
});

test.each([
  ["nothing", "no such file or directory"],
  ["logs/*.gz", "no such file or directory"],
  ["logs/$(id);`id`", "no such file or directory"],
  ["logs/fifo", "device, FIFO or socket"],
])("fails for the path %s", async (path, reason) => {
  expect(await fetch(path)).toEqual({
    status: 1,
    stdout: `web1: failed, no files\n  failed ${site.path(path)}: ${reason}\n`,
    stderr: "",
  });
  expect(readdirSync(out())).toEqual([]);
});

test("stops at -max-size and leaves no partial file", async () => {
  const { status, stderr } = await fetch("core", "-max-size=1M");
  expect(status).toBe(1);
  expect(stderr.replace(/\s+/g, " ")).toContain(`at ${site.path("core")}. Increase -max-size`);
  expect(readdirSync(copy(""))).toEqual([]);
});

test.each([
  ["fail", 1, "failed"],
  ["skip", 0, "skipped"],
])("reports an unreachable host with on_unreachable = %s", async (setting, exit, outcome) => {
  const down = site.circuit.replace(`port = ${site.host.port}`, "port = 1");
  site.write(down.replace("ssh {", `on_unreachable = "${setting}"\nssh {`));
  const { status, stdout } = await fetch("core", "-json");
  expect([status, JSON.parse(stdout).hosts[0].outcome]).toEqual([exit, outcome]);
});

test.each([
  [["/etc/motd"], "Missing required option -out"],
  [["etc/motd", "-out=out"], "must be an absolute path"],
  [["/etc/../motd", "-out=out"], "must be an absolute path"],
  [["/etc/motd", "-out=out", "-max-size=big"], "must be a size"],
  [["/etc/motd", "-out=key"], "Failed to create output directory"],
])("rejects the arguments %j", async (args, message) => {
  const { status, stderr } = await program.run(["fetch", ...args], { cwd: site.directory });
  expect([status, stderr.replace(/\s+/g, " ")]).toEqual([1, expect.stringContaining(message)]);
});
