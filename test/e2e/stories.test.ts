/** @module Replays regression stories and runs a fixed sample of generated ones. See test/stories/README.md. */
import { rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { buildProgram } from "../../scripts/bundle.mjs";
import { sharedBundle } from "../support/bundles.ts";
import { describeLab } from "../support/lab/for-tests.ts";
import { bundleProgram, type Program } from "../support/program.ts";

/** The stories in `test/stories/regressions` whose faults are fixed. */
const fixedStories = [
  "block-then-ini",
  "block-then-line",
  "block-then-yaml",
  "ini-continuation-line",
  "line-absent-shows-lines",
  "line-on-directory",
  "sudoers-regular-expression",
  "yaml-tag",
];

describeLab("stories", () => {
  let program: Program;
  let directory: string;
  beforeAll(async () => {
    program = await bundleProgram();
    directory = await sharedBundle("stories", async (target) => {
      await buildProgram("test/stories/main.ts", join(target, "stories.cjs"), "0.0.0");
    });
    return () => rmSync(join(directory, "results"), { recursive: true, force: true });
  });

  /** Runs the harness in its own process, because it changes the working directory and the output streams. */
  function runHarness(args: readonly string[]) {
    const options = [
      `--product=${dirname(program.file)}`,
      `--out=${join(directory, "results")}`,
      "--shrink=0",
    ];
    const env = process.env as Record<string, string>;
    return program.spawn(process.execPath, [join(directory, "stories.cjs"), ...options, ...args], { env });
  }

  test("the regression stories keep the guarantees", async () => {
    const files = fixedStories.map((name) =>
      join(import.meta.dirname, `../stories/regressions/${name}.json`),
    );
    const { status, stdout, stderr } = await runHarness(files);
    expect(stdout + stderr).toContain(`0 of ${files.length} stories failed`);
    expect(status, stdout).toBe(0);
  });

  test("a fixed sample of generated stories keeps the guarantees", async () => {
    const { status, stdout, stderr } = await runHarness(["--themes=data", "--count=2", "--seed=1"]);
    expect(status, stdout + stderr).toBe(0);
  });
});
