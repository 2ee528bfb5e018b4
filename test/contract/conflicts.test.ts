/** Tests that the embedded engine rejects contradicting steps in the plan, or as soon as their conditions are known. */
import { existsSync, readFileSync } from "node:fs";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createEmbeddedFixture, type EmbeddedFixture } from "./embedded-fixture.ts";

let embedded: EmbeddedFixture;
beforeEach(async () => {
  embedded = await createEmbeddedFixture();
});
afterEach(() => embedded.remove());

const locate = (name: string) => `${embedded.host.root}/${name}`;
const step = (name: string, kind: string, path: string, settings = "", when = "") =>
  `step "${name}" {\n${kind} {\npath = "${locate(path)}"\n${settings}\n}\n${when && `when = ${when}\n`}}\n`;

test("rejects two contents for one file with both locations, although the path is computed", async () => {
  const first = step("a", "file", "f", 'content = "a"');
  const second = (content: string) => `step "b" {\nfile {\npath = step.a.id\ncontent = "${content}"\n}\n}\n`;
  await expect(embedded.plan(first + second("b"))).rejects.toThrow(
    /a on \S+ \(\S+:\d+\) and .*b on \S+ \(\S+:\d+\) require different values/,
  );
  expect((await embedded.apply(first + second("a"))).failed).toEqual([]);
});

/** The read is unknown in the first plan, because an earlier step creates its path. */
const fileAndAbsent = (present: string, absent: string) =>
  step("flag", "file", "flag", 'content = ""') +
  step("read", "stat", "flag") +
  step("on", "file", "f", 'content = "a"', present) +
  step("off", "absent", "f", "", absent);

test.each([
  ["step.read.exists", "!step.read.exists", true],
  ["!step.read.exists", "step.read.exists", false],
])("applies a file if %s, and an absent step for its path if %s", async (present, absent, exists) => {
  const steps = fileAndAbsent(present, absent);
  expect((await embedded.apply(steps)).failed).toEqual([]);
  expect(existsSync(locate("f"))).toBe(exists);
  expect((await embedded.plan(steps)).changes.filter(({ decision }) => decision.action !== "none")).toEqual(
    [],
  );
});

test.each(["step.read.exists", "true"])(
  "does not delete a file with the condition %s if both conditions hold",
  async (present) => {
    const { failed } = await embedded.apply(fileAndAbsent(present, "step.read.exists"));
    expect(failed).toMatchObject([{ member: "off", reason: "Steps contradict each other" }]);
    expect(readFileSync(locate("f"), "utf8")).toBe("a");
  },
);
