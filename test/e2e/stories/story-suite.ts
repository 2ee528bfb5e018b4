/** @module Runs the regression stories and a fixed sample of generated ones. See test/stories/README.md. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { buildProgram } from "../../../scripts/bundle.mjs";
import type { StorySample } from "../../stories/sample.ts";
import type { Story } from "../../stories/story.ts";
import { sharedBundle } from "../../support/bundles.ts";
import { builtProgram } from "../../support/program.ts";

const root = join(import.meta.dirname, "../../..");

function listRegressions(theme: string): readonly string[] {
  const directory = join(root, "test/stories/regressions");
  return readdirSync(directory)
    .map((name) => join(directory, name))
    .filter((file) => (JSON.parse(readFileSync(file, "utf8")) as Story).theme === theme);
}

/** Runs a harness in its own process, because it changes the working directory and the output streams. */
export async function runHarness(
  name: "stories" | `stories/${"edits" | "bad-commits"}`,
  args: readonly string[],
) {
  const bundle = await sharedBundle(basename(name), async (target) => {
    await buildProgram(`test/${name}/main.ts`, join(target, "harness.cjs"), "0.0.0");
  });
  const out = mkdtempSync(join(tmpdir(), "conn3x-story-results-"));
  onTestFinished(() => rmSync(out, { recursive: true, force: true }));
  const options = [`--product=${dirname(builtProgram.file)}`, `--out=${out}`];
  return builtProgram.spawn(process.execPath, [join(bundle, "harness.cjs"), ...options, ...args], {
    cwd: root,
    env: process.env as Record<string, string>,
  });
}

/** Defines one test for each theme of a sample. */
export function defineStoryTests(sample: StorySample): void {
  for (const [theme, { seed, count }] of Object.entries(sample))
    test(`the ${theme} stories keep the guarantees`, { timeout: 400_000 }, async () => {
      const files = listRegressions(theme);
      const selection = [
        `--themes=${theme}`,
        `--seed=${seed}`,
        `--count=${count}`,
        "--shrink=0",
        "--no-kill",
      ];
      const { status, stdout, stderr } = await runHarness("stories", [...selection, ...files]);
      expect(stdout + stderr).toMatch(new RegExp(`^0 of ${files.length + count} stories failed`, "m"));
      expect(status, stdout).toBe(0);
    });
}
