/** Tests the `-batch` and `-max-failures` options of `conn3x run`. */
import { rmSync } from "node:fs";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { bundleProgram, type Program } from "../../support/program.ts";
import { openSite, type Site } from "./site.ts";

vi.setConfig({ testTimeout: 60_000 });

let program: Program;
let site: Site;

beforeAll(async () => {
  program = await bundleProgram();
  site = await openSite();
  const hosts = (line: string): string =>
    [1, 2, 3, 4, 5, 6].map((n) => line.replace("web1", `web${n}`)).join("\n");
  site.write(site.circuit.replace(/web1 = \{.*/, hosts));
});
afterAll(() => site?.remove());

const run = (...args: string[]) => program.run(["run", ...args], { cwd: site.directory });

test.each([
  [[], 6],
  [["-batch=2"], 2],
  [["-batch=2", "-max-failures=2"], 4],
  [["-batch=1,50%", "-max-failures=1"], 4],
  [['-batch=[1, "34%"]', "-max-failures=50%"], 5],
  [["-batch=1%"], 1],
  [["-max-failures=2"], 3],
  [["-batch=2", "-max-failures=100%"], 6],
])("with %j, a failing command starts on %i hosts", async (options, started) => {
  const log = site.path("started");
  rmSync(log, { force: true });
  const { status, stdout } = await run("-json", ...options, "--", `echo >>${log}; exit 3`);
  const { hosts, diagnostics } = JSON.parse(stdout);
  expect(status).toBe(1);
  expect((await run("-limit=web1", "--", `wc -l <${log}`)).stdout).toBe(`web1: done\n  ${started}\n`);
  expect(hosts).toMatchObject(
    Array.from({ length: 6 }, (_, i) => (i < started ? { status: 3 } : { status: null, cancelled: true })),
  );
  expect(diagnostics).toMatchObject(started < 6 ? [{ code: "too-many-failed-hosts" }] : []);
});

test("starts a batch only after the previous one has finished", async () => {
  const lock = site.path("lock");
  expect(
    await run("-batch=1", "-limit=web[12]", "--", `mkdir ${lock} && sleep 0.3 && rmdir ${lock}`),
  ).toEqual({
    status: 0,
    stdout: "Batch 1 of 2\nweb1: done\nBatch 2 of 2\nweb2: done\n",
    stderr: "",
  });
});

test("lists the hosts that were not run after an interrupt", async () => {
  const signals: NodeJS.Signals[] = ["SIGINT"];
  const { status, stdout } = await program.run(
    ["run", "-batch=1", "-limit=web[123]", "--", "echo up; sleep 600"],
    {
      cwd: site.directory,
      watch: (text) => (text.includes("| up") ? signals.pop() : undefined),
    },
  );
  expect(status).toBe(1);
  expect(stdout).toContain("web2: not run\nweb3: not run\n");
});

test.each(["-batch=0", "-batch=1,", "-batch=101%", "-max-failures=-1", "-max-failures= "])(
  "rejects %j",
  async (option) => {
    expect(await run(option, "--", "true")).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("Invalid value for option"),
    });
  },
);
