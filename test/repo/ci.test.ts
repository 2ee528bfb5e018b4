/** Tests how CI selects tests and judges their results. See docs/dev/testing.md. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { findAffectedTests } from "../../scripts/ci/affected-tests.mjs";
import { listJobs } from "../../scripts/ci/jobs.mjs";
import { findOutdatedWording } from "../../scripts/ci/removed-phrases.mjs";
import { readResults } from "../../scripts/ci/results.mjs";
import { parseSelection } from "../../scripts/ci/selection.mjs";
import { listSlices } from "../../scripts/ci/slices.mjs";
import { summarize } from "../../scripts/ci/summary.mjs";
import {
  findTestFiles,
  isIn,
  listSources,
  readSource,
  root,
  testFiles,
  unstableFolder,
} from "../../scripts/ci/test-files.mjs";
import { testsByFolder } from "../../scripts/ci/tests-by-folder.mjs";

const select = (...args: string[]) => parseSelection(args, "00000000");

describe("the selection", () => {
  const numbers = listSlices().map((_, i) => i + 1);

  test("puts each file into exactly one part", () => {
    const parts = ["--fixed", "--matrix", "--vm", ...numbers.map((number) => `--slice=${number}`)];
    expect(parts.flatMap((part) => select(part).files).sort()).toEqual(testFiles);
  });

  test("never builds the image of Debian unstable in the gate", () => {
    const files = listSources(["test/e2e"]).filter((file) => readSource(file).includes('"unstable"'));
    expect(files.filter((file) => !isIn(file, [unstableFolder]))).toEqual([]);
  });

  test("runs every file in full with --all", () => {
    const complete = listJobs(select("--all")).filter((job) => job.titlePattern === undefined);
    expect(new Set(complete.flatMap((job) => job.files))).toEqual(new Set(testFiles));
  });

  test("adds the slice of the commit ID to the fixed set", () => {
    for (const number of numbers)
      expect(parseSelection([], (number - 1).toString(16).padStart(8, "0"))).toEqual(
        select("--fixed", `--slice=${number}`, "--reworded"),
      );
  });

  test.each([
    ["reworded", "-  `${id} is lying on the shelf.`\n+  `${id} has been shelved.`", true],
    ["moved", "-  `${id} is lying on the shelf.`\n+    warn(`${id} is lying on the shelf.`)", false],
    ["removed from a comment", "-  // It is lying on the shelf.", false],
  ])("decides whether a phrase that is %s selects its test", (_, diff, isSelected) => {
    // This file expects the phrase "is lying".
    expect(findOutdatedWording([diff])).toEqual(isSelected ? ["test/repo/ci.test.ts"] : []);
  });

  test.each(["--slice=0", "--slice=999", "--slice=3-2", "--slice=x", "--slice=", "--al", "test/missing"])(
    "rejects %s",
    (argument) => expect(() => select(argument)).toThrow(/^(Invalid slice|Unknown option|No test file)/),
  );
});

describe("the summary", () => {
  const jobs = [{ name: "lab", files: ["a"] }];
  const passed = { job: "lab", file: "a", seconds: 1, passed: 2, skipped: 1, failures: [] };
  const failed = { ...passed, passed: 1, failures: ["b: wrong"] };

  test("names a test that passed only on a retry, and counts it once", () => {
    expect(summarize(jobs, [failed, passed])).toEqual({
      isSuccess: true,
      lines: ["RETRIED a (lab): b: wrong", "1 skipped, 1 passed only on a retry", "2 passed, 0 failed"],
    });
  });

  test.each([
    ["a file fails twice", [failed, failed]],
    ["a retry skips the failed test", [failed, { ...passed, passed: 1, skipped: 2 }]],
    ["a file has no result", []],
    ["a file ran only in another job", [{ ...passed, job: "unit" }]],
    ["a step fails", [passed, { ...failed, job: "step" }]],
  ])("fails if %s", (_, results) => {
    const { isSuccess, lines } = summarize(jobs, results);
    expect([isSuccess, lines.at(-1)]).toEqual([false, expect.stringMatching(/^\d+ passed, 1 failed$/)]);
  });

  test("reports every way in which Vitest leaves tests unrun", () => {
    const passing = 'test("a", () => {});';
    const broken = {
      "hook.test.js": `${passing} describe("b", () => { beforeAll(() => { throw new Error("hook"); }); ${passing} });`,
      "import.test.js": 'throw new Error("import");',
      "killed.test.js": `${passing} test("b", () => process.kill(process.pid, "SIGKILL"));`,
      "only.test.js": `${passing} test.only("b", () => {});`,
      "skipped.test.js": 'test.skip("a", () => {});',
    };
    const files = { ...broken, "good.test.js": passing };
    const cwd = mkdtempSync(join(tmpdir(), "conn3x-ci-"));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
    vi.stubEnv("CI", "true")
      .stubEnv("CONN3X_TEST_JOB", "lab")
      .stubEnv("CONN3X_TEST_RESULTS", join(cwd, "results"));
    const reporter = `--reporter=${join(root, "scripts/ci/results.mjs")}`;
    spawnSync(join(root, "node_modules/.bin/vitest"), ["run", "--globals", reporter], { cwd });

    const { lines } = summarize([{ name: "lab", files: Object.keys(files) }], readResults());
    const reported = lines.flatMap((line) => /^(?:FAILED|NOT RUN) (\S+)/.exec(line)?.[1] ?? []);
    expect(new Set(reported)).toEqual(new Set([...Object.keys(broken), "Vitest"]));
  });
});

describe("test:changed", () => {
  test("maps every source folder to existing tests", () => {
    expect(
      listSources(["src", "provider"]).filter((file) => !isIn(file, Object.keys(testsByFolder))),
    ).toEqual([]);
    expect(() =>
      findTestFiles(Object.values(testsByFolder).flatMap((names) => names.map((name) => `test/${name}`))),
    ).not.toThrow();
  });

  test.each([
    [
      "src/resources/databases/mysql_user/deleted.sh",
      "src/resources/databases/mysql_user/mysql-user.test.ts",
    ],
    ["src/resources/databases/mysql_user/mysql-user.ts", "test/e2e/kinds/mysql.test.ts"],
    ["src/host/ssh/session.ts", "test/e2e/ssh/faults.test.ts"],
    ["test/e2e/attacks/paths/table/victims.ts", "test/e2e/attacks/paths/table.test.ts"],
    ["test/e2e/attacks/files/final-link.sh", "test/e2e/attacks/files.test.ts"],
    ["test/e2e/drift.test.ts", "test/e2e/drift.test.ts"],
  ])("selects for %s the file %s, but no unrelated one", (path, expected) => {
    const selected = findAffectedTests([path]);
    expect(selected).toContain(expected);
    expect(selected).not.toContain("test/engines/browser/site.test.ts");
  });
});
