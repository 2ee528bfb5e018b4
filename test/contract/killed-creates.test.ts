/**
 * Tests a create that is killed after it has changed the host. Removing the step later deletes the object if the killed
 * run created it, and keeps it if it already existed.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createEmbeddedFixture, type EmbeddedFixture } from "./embedded-fixture.ts";

let embedded: EmbeddedFixture;
beforeEach(async () => {
  embedded = await createEmbeddedFixture();
});
afterEach(() => embedded.remove());

const at = (name: string) => join(embedded.host.root, name);
const step = (name: string, body: string) => `
  step "${name}" {
    ${body}
  }`;
const bodies = {
  directory: () => `directory { path = "${at("made")}" }`,
  file: () => `file {\n path = "${at("made")}"\n content = "ours"\n }`,
  line: () => `line {\n path = "${at("made")}"\n line = "ours"\n create = true\n }`,
  link: () => `link {\n path = "${at("made")}"\n target = "/"\n }`,
};

test.each(Object.entries(bodies))("deletes a %s that the killed run created", async (_, body) => {
  const text = step("made", body());
  await embedded.killAfter(text, /web__made/);
  expect(existsSync(at("made"))).toBe(true);
  const { deleted, kept } = await embedded.apply("");
  expect([deleted, kept, existsSync(at("made"))]).toEqual([1, 0, false]);
});

test.each(["directory", "file"] as const)("keeps a %s that existed before the killed run", async (kind) => {
  if (kind === "directory") mkdirSync(at("made"));
  else writeFileSync(at("made"), "theirs");
  await embedded.killAfter(step("made", bodies[kind]()), /web__made/);
  const { deleted, kept } = await embedded.apply("");
  expect([deleted, kept, existsSync(at("made"))]).toEqual([0, 1, true]);
});

test("deletes the file that the killed run created for a line, even if the next run completed the step", async () => {
  const text = step("made", bodies.line());
  await embedded.killAfter(text, /web__made/);
  await embedded.apply(text);
  await embedded.apply("");
  expect(existsSync(at("made"))).toBe(false);
});

test.each([0, 1])(
  "removes the section that the killed run created, after %i more applies",
  async (applies) => {
    writeFileSync(at("conf"), "[old]\n");
    const text = step(
      "made",
      `ini {\n path = "${at("conf")}"\n section = "new"\n key = "k"\n value = "1"\n }`,
    );
    await embedded.killAfter(text, /web__made/);
    if (applies > 0) await embedded.apply(text);
    await embedded.apply("");
    expect(readFileSync(at("conf"), "utf8")).toBe("[old]\n");
  },
);

test.each(["file", "line"] as const)("%s: keeps a file that an earlier step created", async (kind) => {
  const earlier = step("earlier", `command { run = ": >'${at("made")}'" }`);
  await embedded.killAfter(earlier + step("made", bodies[kind]()), /web__made/);
  await embedded.apply("");
  expect(existsSync(at("made"))).toBe(true);
});

test.each([
  ["removed", []],
  ["completed and then removed", [true]],
  ["completed and then disabled", [true, false]],
  ["disabled", [false]],
])("deletes what the killed run created for a newly enabled step that is %s", async (_, conditions) => {
  const text = (when: boolean) =>
    step("made", `when = ${when}\n${bodies.file().replace("made", "made/file")}`);
  await embedded.apply(text(false));
  await embedded.killAfter(text(true), /web__made/);
  expect(existsSync(at("made/file"))).toBe(true);
  for (const when of conditions) await embedded.apply(text(when));
  if (conditions.at(-1) !== false) await embedded.apply("");
  expect(existsSync(at("made"))).toBe(false);
});
