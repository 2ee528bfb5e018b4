/** Checks that `conn3x drift` reports unfinished work with every engine. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { step } from "../integration/plan/step-text.ts";
import { bundleProgram } from "../support/program.ts";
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
