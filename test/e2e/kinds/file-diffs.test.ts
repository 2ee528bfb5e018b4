/** Checks that the plan shows the lines that a step changes in a file. */
import { expect, test } from "vitest";
import type { PlainObject } from "../../../src/values/plain-data.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createKindFixture } from "../kind-fixture.ts";

describeLab("diffs of edited files", () => {
  const { host, apply, cat, driver, planProblems } = createKindFixture();
  const path = "/srv/edited";
  const write = (mode: string) => host().must(`printf 'k=1\\nk=2\\n' >${path}; chmod ${mode} ${path}`);

  test.each<[string, PlainObject, string[], string[], string[]]>([
    ["line", { regexp: "^k=", state: "absent" }, ["k=1", "k=2"], [], ["lines-removed"]],
    ["line", { regexp: "^k=2|^k=3", line: "k=3" }, ["k=2"], ["k=3"], ["line-replaced"]],
    ["ini", { key: "k", value: "1" }, ["k=2"], [], []],
  ])("shows the lines that %s %j changes", async (kind, settings, removed, added, warnings) => {
    await write("644");
    const { decision, diagnostics } = await apply(kind, { path, ...settings });
    expect(decision.fileDiffs).toMatchObject([{ path, hunks: [{ removed, added }] }]);
    expect([...new Set(diagnostics.map(({ code }) => code))]).toEqual(warnings);
    const kept = ["k=1", "k=2"].filter((line) => !removed.includes(line));
    expect((await cat(path)).split("\n")).toEqual([...kept, ...added, ""]);
  });

  test("shows the line that the removal of a step deletes", async () => {
    await write("644");
    const { decision } = await driver("line").plan(await apply("line", { path, line: "x" }), null);
    expect(decision.fileDiffs).toMatchObject([{ hunks: [{ line: 3, removed: ["x"], added: [] }] }]);
  });

  test("shows only the number of lines of a private file", async () => {
    await write("600");
    const { decision } = await apply("ini", { path, key: "k", state: "absent" });
    expect(decision.fileDiffs).toMatchObject([{ hidden: "private", removedLines: 2, hunks: [] }]);
  });

  test.each<[string, PlainObject]>([
    ["line", { line: "x" }],
    ["block", { name: "x", content: "x" }],
    ["replace", { regexp: "x", replacement: "y" }],
  ])("rejects %s on a directory in the plan", async (kind, settings) => {
    expect(await planProblems(kind, { path: "/srv", ...settings })).toMatchObject([
      { severity: "error", code: "file-edit-blocked" },
    ]);
  });
});
