/** @module Runs generated or saved stories on a lab host, and groups the failures. See README.md. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { renderHostBlocks } from "../e2e/faults/interrupted-circuit.ts";
import { openLab } from "../support/lab/lab.ts";
import { generateStories } from "./generate.ts";
import { loadProduct } from "./product.ts";
import { runStory } from "./run-story.ts";
import type { Story } from "./story.ts";

async function main(): Promise<void> {
  const text = { type: "string" } as const;
  const { values } = parseArgs({
    options: { count: text, seed: text, replay: text, product: text, out: text },
  });
  const stories: readonly Story[] = values.replay
    ? [JSON.parse(readFileSync(values.replay, "utf8"))]
    : generateStories(Number(values.count ?? 20), Number(values.seed ?? 1));
  const product = loadProduct(resolve(values.product ?? __dirname, "conn3x-commands.cjs"));
  const out = resolve(values.out ?? join(tmpdir(), "conn3x-story-failures"));
  mkdirSync(out, { recursive: true });
  const lab = await openLab({ name: `stories-${process.pid}` });
  const directory = mkdtempSync(join(tmpdir(), "conn3x-story-"));
  const failures = new Map<string, number[]>();
  try {
    const hosts = await lab.up(["web1"]);
    process.chdir(directory);
    for (const [index, story] of stories.entries()) {
      const failure = await runStory(story, product, hosts[0]!, renderHostBlocks(lab, hosts));
      if (failure === undefined) continue;
      failures.set(failure.signature, [...(failures.get(failure.signature) ?? []), index]);
      writeFileSync(join(out, `${index}.json`), JSON.stringify(story, null, 2));
      writeFileSync(join(out, `${index}.txt`), `${failure.signature}\n${failure.explanation}`);
    }
  } finally {
    await lab.down();
    rmSync(directory, { recursive: true, force: true });
  }
  for (const [signature, indexes] of failures) process.stdout.write(`${signature} (${indexes.join(", ")})\n`);
  const failed = [...failures.values()].flat().length;
  process.stdout.write(`${failed} of ${stories.length} stories failed. The failures are in ${out}.\n`);
  process.exitCode = failed === 0 ? 0 : 1;
}

void main();
