/** Checks that `conn3x drift` reports unfinished work with every engine. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { step } from "../integration/plan/step-text.ts";
import { builtProgram, bundleProgram } from "../support/program.ts";
import { findEngines } from "./engine.ts";

const engines = [{ name: "embedded", program: "embedded" }, ...findEngines()];

test.each(engines)(
  "$name reports an excluded handler and a failed command",
  { timeout: 300_000 },
  async (engine) => {
    const program = await bundleProgram();
    const cwd = mkdtempSync(join(tmpdir(), "conn3x-pending-"));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    const conn3x = (...args: string[]) =>
      program.run([...args, `-engine=${engine.program}`], { cwd, env: { TF_CLI_CONFIG_FILE: "/dev/null" } });
    async function apply(run: string, ...options: string[]) {
      const steps = step("build", "command", [`run = "${run}"`], "notify = [handler.reload]");
      writeFileSync(
        join(cwd, "main.circuit.hcl"),
        `circuit "c" {\nhosts = { h = "h" }\nssh {\ntransport = "local"\n}\n${steps}handler "reload" {\ncommand {\nrun = "true"\n}\n}\n}\n`,
      );
      return (await conn3x("apply", "-auto-approve", ...options)).status;
    }
    async function check() {
      const { status, stdout } = await conn3x("drift", "-json");
      return { status, ...JSON.parse(stdout) };
    }
    const reload = { host: "h", step: "reload", reason: "waiting" };
    expect(await apply("true")).toBe(0);
    expect(await apply("echo", "-target=conn3x_command.c__build")).toBe(0);
    expect(await check()).toMatchObject({ status: 2, drift: [], pending: [reload] });
    expect(await apply("false")).toBe(1);
    expect(await check()).toMatchObject({
      status: 2,
      pending: [{ step: "build", reason: "unfinished" }, reload],
    });
  },
);

test.each(engines.slice(0, 2))(
  "C13: $name refuses to lose a stored secret if -replace names a command that creates skips",
  { timeout: 120_000 },
  async (engine) => {
    const cwd = mkdtempSync(join(tmpdir(), "conn3x-replace-"));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    const steps = step("token", "command", [
      `run = "touch ${cwd}/token; printf token"`,
      `creates = "${cwd}/token"`,
      "sensitive = true",
      "store_sensitive_stdout = true",
    ]);
    writeFileSync(
      join(cwd, "main.circuit.hcl"),
      `circuit "c" {\nhosts = { h = "h" }\nssh { transport = "local" }\n${steps}}\n`,
    );
    const apply = (...args: string[]) =>
      builtProgram.run(["apply", "-auto-approve", `-engine=${engine.program}`, ...args], {
        cwd,
        env: { TF_CLI_CONFIG_FILE: "/dev/null" },
      });
    expect(await apply()).toMatchObject({ status: 0 });
    expect(await apply("-replace=c/token")).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("Cannot run the command"),
    });
    const state = readFileSync(join(cwd, "terraform.tfstate"), "utf8");
    expect(state).toMatch(/"sensitive_stdout": ?"token"/);
  },
);

test.each([
  { ...engines[0]!, cause: "-replace", args: ["-replace=c/job"] },
  ...engines.slice(0, 2).map((engine) => ({ ...engine, cause: "a trigger", args: [] })),
])(
  "C13: $name reruns a command once for $cause, as soon as only_if allows it",
  { timeout: 120_000 },
  async ({ program, args }) => {
    const cwd = mkdtempSync(join(tmpdir(), "conn3x-rerun-"));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    /** Applies a release, which is only a trigger without `-replace`, and returns the number of runs so far. */
    const apply = async (release: number, ...options: string[]) => {
      const job = step("job", "command", [
        `run = "printf x >>${cwd}/runs"`,
        `only_if = "test ! -e ${cwd}/blocked"`,
        `triggers = { release = "${args.length > 0 ? 1 : release}" }`,
      ]);
      writeFileSync(
        join(cwd, "main.circuit.hcl"),
        `circuit "c" {\nhosts = { h = "h" }\nssh { transport = "local" }\n${job}}\n`,
      );
      const result = await builtProgram.run(["apply", "-auto-approve", `-engine=${program}`, ...options], {
        cwd,
        env: { TF_CLI_CONFIG_FILE: "/dev/null" },
      });
      expect(result).toMatchObject({ status: 0 });
      return readFileSync(join(cwd, "runs"), "utf8").length;
    };
    expect(await apply(1)).toBe(1);
    expect(await apply(2, ...args)).toBe(2);
    expect(await apply(2)).toBe(2);
    writeFileSync(join(cwd, "blocked"), "");
    expect(await apply(3, ...args)).toBe(2);
    rmSync(join(cwd, "blocked"));
    expect(await apply(3)).toBe(3);
    expect(await apply(3)).toBe(3);
  },
);
