/** @module Runs generated or saved stories on a lab host, and reports the violations. See README.md. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { generateStories } from "./generate.ts";
import { loadProduct } from "./product.ts";
import { runStory, type StoryResult } from "./run-story.ts";
import { shrinkStory } from "./shrink.ts";
import { type Story, withoutKills } from "./story.ts";
import { controllerFiles } from "./themes/files.ts";
import { themes } from "./themes/index.ts";
import { withStage } from "./with-stage.ts";

const text = { type: "string" } as const;
const { values: options, positionals: files } = parseArgs({
  allowPositionals: true,
  options: {
    count: text,
    seed: text,
    themes: text,
    shrink: text,
    product: text,
    out: text,
    "no-kill": { type: "boolean" },
  },
});

const print = (line: string) => process.stdout.write(`${line}\n`);

type NamedStory = readonly [name: string, story: Story];

/** Returns the stories to run. Stories of one theme are adjacent, because changing the theme resets the host. */
function selectStories(): readonly NamedStory[] {
  const saved = files.map(
    (file): NamedStory => [basename(file, ".json"), JSON.parse(readFileSync(file, "utf8"))],
  );
  const generated = saved.length > 0 && options.themes === undefined ? [] : generateSelectedThemes();
  return [...saved, ...generated]
    .map(([name, story]): NamedStory => [name, options["no-kill"] ? withoutKills(story) : story])
    .sort(([, a], [, b]) => a.theme.localeCompare(b.theme));
}

function generateSelectedThemes(): readonly NamedStory[] {
  const seed = Number(options.seed ?? 1);
  const selected = (options.themes?.split(",") ?? themes.map(({ name }) => name)).map((name) => {
    const theme = themes.find((candidate) => candidate.name === name);
    if (theme === undefined) throw new Error(`The theme "${name}" does not exist.`);
    return theme;
  });
  return selected.flatMap((theme) =>
    generateStories(theme, Number(options.count ?? 3), seed).map(
      (story, index): NamedStory => [`${theme.name}-${seed}-${index}`, story],
    ),
  );
}

/** Runs the stories and saves each result in `out`. Returns the number of stories that failed. */
async function runStories(
  stories: readonly NamedStory[],
  run: (story: Story) => Promise<StoryResult>,
  out: string,
): Promise<number> {
  const seen = new Set<string>();
  let failed = 0;
  for (const [name, story] of stories) {
    const { violations, applied, rejections, transcript } = await run(story);
    const violation = violations.at(-1);
    const rejected = rejections.length === 0 ? "" : `, rejected: ${[...new Set(rejections)].join("; ")}`;
    print(
      `${name}: ${violations.map(({ message }) => message).join("; ") || "passed"} [${applied} applied${rejected}]`,
    );
    writeFileSync(join(out, `${name}.txt`), transcript);
    if (violation === undefined) continue;
    failed++;
    const stillFails = async (candidate: Story) =>
      (await run(candidate)).violations.some(({ rule }) => rule === violation.rule);
    const shrunk = await shrinkStory(
      story,
      stillFails,
      seen.has(violation.message) ? 0 : Number(options.shrink ?? 8),
    );
    seen.add(violation.message);
    writeFileSync(join(out, `${name}.json`), `${JSON.stringify(shrunk, null, 2)}\n`);
  }
  return failed;
}

async function main(): Promise<void> {
  const stories = selectStories();
  const product = loadProduct(resolve(options.product ?? __dirname));
  const out = resolve(options.out ?? join(tmpdir(), "conn3x-story-results"));
  mkdirSync(out, { recursive: true });
  await withStage(async (stage, interrupt) => {
    for (const [path, content] of Object.entries(controllerFiles)) {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, content);
    }
    // The signal also interrupts the CLI, so the result of the current story is meaningless.
    const run = (story: Story) => runStory(story, product, stage).finally(() => interrupt.throwIfAborted());
    const failed = await runStories(stories, run, out);
    print(`${failed} of ${stories.length} stories failed. The transcripts are in ${out}.`);
    process.exitCode = failed === 0 ? 0 : 1;
  });
}

void main();
