/** @module Checks that the story harness covers every step kind and shares no code with the product. */
import { readdirSync, readFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { expect, test } from "vitest";
import { generateStories } from "../stories/generate.ts";
import { fileSample, systemSample } from "../stories/sample.ts";
import { shrinkStory } from "../stories/shrink.ts";
import type { Story } from "../stories/story.ts";
import { omittedKinds, themes } from "../stories/themes/index.ts";

const root = join(import.meta.dirname, "../..");

test("every step kind is either generated or omitted with a reason", () => {
  const stories = themes.flatMap((theme) => generateStories(theme, 40, 1));
  const generated = new Set(stories.flatMap(({ steps }) => steps.map(({ kind }) => kind)));
  const documented = readdirSync(join(root, "docs/reference/steps")).map((file) => basename(file, ".md"));
  expect([...generated, ...Object.keys(omittedKinds)].sort()).toEqual(documented.sort());
});

test("the sample that CI runs includes every theme", () => {
  expect(Object.keys({ ...fileSample, ...systemSample }).sort()).toEqual(
    themes.map(({ name }) => name).sort(),
  );
});

test("the harness imports only test code", () => {
  const files = new Set([join(root, "test/stories/main.ts")]);
  for (const file of files)
    for (const [, path] of readFileSync(file, "utf8").matchAll(/(?:from|import)[ (]"(\.[^"]+)"/g))
      files.add(join(dirname(file), path!));
  const names = [...files].map((file) => relative(root, file));
  expect(names).toContain("test/stories/oracle/check-effect.ts");
  expect(names.filter((name) => !name.startsWith("test/"))).toEqual([]);
});

test("a seed determines the stories", () => {
  expect(generateStories(themes[0]!, 5, 7)).toEqual(generateStories(themes[0]!, 5, 7));
});

test("shrinking keeps only the step that causes the failure, within its limit", async () => {
  const [story] = generateStories(themes[0]!, 1, 1);
  let runs = 0;
  const stillFails = async ({ steps }: Story) => {
    runs++;
    return steps.some(({ name }) => name === "b");
  };
  await shrinkStory(story!, stillFails, 2);
  expect(runs).toBe(2);
  expect(await shrinkStory(story!, stillFails, 20)).toMatchObject({ steps: [{ name: "b" }], events: [] });
});
