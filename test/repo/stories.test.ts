/** @module Checks that the story harness covers every step kind and shares no code with the product. */
import { readdirSync, readFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { expect, test } from "vitest";
import type { Configuration, Step } from "../stories/edits/configuration.ts";
import { generateSequences } from "../stories/edits/generate.ts";
import { judgeHost, judgeService } from "../stories/edits/judge.ts";
import { generateStories } from "../stories/generate.ts";
import { samples } from "../stories/sample.ts";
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
  expect(Object.values(samples).flatMap(Object.keys).sort()).toEqual(themes.map(({ name }) => name).sort());
});

test("the harness imports only test code", () => {
  const files = new Set(
    ["main.ts", "edits/main.ts", "bad-commits/main.ts"].map((name) => join(root, "test/stories", name)),
  );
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

test("a seed determines the edits, and a larger count only adds to them", () => {
  expect(generateSequences(20, 7).slice(0, 1)).toEqual(generateSequences(10, 7));
});

/** Returns a configuration with one file for the service that the host already has. */
function withSite(version: number): Configuration {
  const file: Step = { kind: "file", name: "site", service: "gateway", file: "site", mode: "0644", version };
  const handler = { id: "reload", name: "reload", service: "gateway", action: "reload" } as const;
  return {
    circuits: [{ id: "base", members: [{ ...file, notify: "reload" }], handlers: [handler] }],
    hasDependsOn: false,
  };
}

test.each([
  [2, "site 2", undefined],
  [1, "site 1", "needless restart"],
  [2, "site 1", "lost handler"],
])(
  "the verdict for a reload after an edit to version %i, with %j loaded, is %s",
  (version, line, verdict) => {
    const status = { name: "gateway", isRunning: true, loaded: [line, "unit 1"], events: ["reload"] };
    expect(judgeService(status, [withSite(1), withSite(version)])[0]?.verdict).toBe(verdict);
  },
);

test("a host is wrong if a file is missing, outdated or left over", () => {
  const site = { "/etc/gateway/conf.d/site.conf": "100644 0:0 \nsite 1\n" };
  expect(judgeHost(site, [withSite(1)])).toEqual([]);
  expect(judgeHost({}, [withSite(1)])).toHaveLength(1);
  expect(judgeHost(site, [withSite(2)])).toHaveLength(1);
  expect(judgeHost({ ...site, "/etc/shop": "40755 0:0 \n" }, [withSite(1)])).toHaveLength(1);
});

test.each([
  [["command", "reload"], undefined],
  [["reload"], "needless restart"],
  [["command"], "lost handler"],
])("the verdict for the events %j after a new guarded command is %s", (events, verdict) => {
  const after = withSite(1);
  const command: Step = { kind: "command", name: "setup", service: "gateway", guard: "creates", version: 1 };
  after.circuits[0]!.members.push({ ...command, notify: "reload" });
  const status = { name: "gateway", isRunning: true, loaded: ["site 1", "unit 1"], events };
  expect(judgeService(status, [withSite(1), after])[0]?.verdict).toBe(verdict);
});
