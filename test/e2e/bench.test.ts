/** Checks that the benchmark against other tools only measures runs that actually configured the hosts. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { createBaselines } from "../bench/peers/baseline.ts";
import { runComparison, type Setup } from "../bench/peers/comparison.ts";
import { conn3x } from "../bench/peers/conn3x.ts";
import type { Tool } from "../bench/peers/tool.ts";
import { describeLab, labHosts } from "../support/lab/for-tests.ts";
import { cliFile } from "./conn3x.ts";

describeLab("the comparison benchmark", () => {
  const stage = labHosts(2);

  async function measured(tool: Tool, scenarios: Setup["scenarios"]): Promise<readonly string[]> {
    const bare = createBaselines(join(import.meta.dirname, "../../node_modules/ssh2"));
    const contest = { lab: stage.lab, tools: [tool], floors: bare, rounds: 1, patience: Infinity };
    const runs: string[] = [];
    for await (const sample of runComparison(contest, { delay: 10, scenarios }, stage.hosts)) {
      expect(Math.min(sample.controller, sample.hosts, sample.memory)).toBeGreaterThan(0);
      runs.push(`${sample.tool} ${sample.scenario}`);
    }
    return runs;
  }

  test("runs Conn3x through the scenarios", async () => {
    expect(await measured(conn3x(cliFile), ["no-op", "edit", "drift"])).toEqual([
      "Conn3x first",
      "floor first",
      "Conn3x no-op",
      "floor no-op",
      "Conn3x edit",
      "Conn3x drift",
    ]);
  });

  test("refuses a tool that succeeds without doing anything", async () => {
    const idle: Tool = { name: "idle", files: () => ({}), command: ["true"] };
    await expect(measured(idle, [])).rejects.toThrow("no packages found matching tree");
  });
});
