/** Tests how CI selects tests and judges their results. See docs/dev/testing.md. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { parse } from "yaml";
import { findAffectedTests } from "../../scripts/ci/affected-tests.mjs";
import { findOutdatedWording } from "../../scripts/ci/removed-phrases.mjs";
import { readResults } from "../../scripts/ci/results.mjs";
import { recordUnrunFiles } from "../../scripts/ci/run-job.mjs";
import { parseSelection } from "../../scripts/ci/selection.mjs";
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

const select = (...args: string[]) => parseSelection(args);
const listQueued = (...args: string[]) => new Set(select(...args).queuedJobs.flatMap((job) => job.files));

describe("the selection", () => {
  test("puts each queued file into exactly one shard", () => {
    const shards = [1, 2, 3].map((number) => [...listQueued("--stale", `--shard=${number}/3`)]);
    expect(shards.flat().sort()).toEqual([...listQueued("--stale")].sort());
    expect(Math.min(...shards.map((files) => files.length))).toBeGreaterThan(100);
  });

  test("never builds the image of Debian unstable in the gate", () => {
    const files = listSources(["test/e2e"]).filter((file) => readSource(file).includes('"unstable"'));
    expect(files.filter((file) => !isIn(file, [unstableFolder]))).toEqual([]);
  });

  /** Lists the files that run in full, and the profiles of the matrix. */
  function listCovered(...selections: string[][]) {
    const jobs = selections
      .map((args) => select(...args))
      .flatMap((one) => [...one.requiredJobs, ...one.queuedJobs]);
    const complete = jobs.filter((job) => job.titlePattern === undefined);
    return {
      files: new Set(complete.flatMap((job) => job.files)),
      pairs: new Set(jobs.flatMap((job) => job.files.map((file) => `${job.name}: ${file}`))),
    };
  }

  test("runs every file in full with --all", () => {
    expect(listCovered(["--all"]).files).toEqual(new Set(testFiles));
  });

  test("runs everything in the hosted workflow", () => {
    const { selection } = parse(readSource(".github/workflows/ci.yml")).jobs.test.strategy.matrix;
    expect(listCovered(...selection.map((text: string) => text.split(" ")))).toEqual(listCovered(["--all"]));
  });

  test("gives the time that the fixed set leaves to the other files", () => {
    expect(select()).toEqual(select("--fixed", "--stale", "--budget=25"));
    expect(listQueued().has("test/e2e/drift.test.ts")).toBe(true);
    expect(listQueued().has("test/contract/wire.test.ts")).toBe(false);
  });

  test.each([
    ["reworded", "-  `${id} is lying on the shelf.`\n+  `${id} has been shelved.`", true],
    ["moved", "-  `${id} is lying on the shelf.`\n+    warn(`${id} is lying on the shelf.`)", false],
    ["removed from a comment", "-  // It is lying on the shelf.", false],
  ])("decides whether a phrase that is %s selects its test", (_, diff, isSelected) => {
    // This file expects the phrase "is lying".
    expect(findOutdatedWording([diff])).toEqual(isSelected ? ["test/repo/ci.test.ts"] : []);
  });

  test.each(["--shard=0/2", "--shard=3/2", "--shard=1", "--budget=1h", "--budget=", "--al", "test/missing"])(
    "rejects %s",
    (argument) =>
      expect(() => select(argument)).toThrow(/^(Invalid (shard|budget)|Unknown option|No test file)/),
  );
});

describe("the summary", () => {
  const passed = { job: "lab", file: "a", seconds: 1, passed: 2, skipped: 1, failures: [] };
  const failed = { ...passed, passed: 1, failures: ["b: wrong"] };

  test("names a test that passed only on a retry, and counts it once", () => {
    expect(summarize([failed, passed])).toEqual({
      isSuccess: true,
      lines: ["FLAKY a (lab): b: wrong", "1 skipped, 1 passed only on a retry", "2 passed, 0 failed"],
    });
  });

  test.each([
    ["a file fails twice", [failed, failed]],
    ["a retry skips the failed test", [failed, { ...passed, passed: 1, skipped: 2 }]],
    ["a step fails", [passed, { ...failed, job: "step" }]],
  ])("fails if %s", (_, results) => {
    const { isSuccess, lines } = summarize(results);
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

    recordUnrunFiles({ name: "lab", files: [...Object.keys(files), "missing.test.js"] }, readResults());
    const reported = summarize(readResults()).lines.flatMap((line) => /^FAILED (\S+)/.exec(line)?.[1] ?? []);
    expect(new Set(reported)).toEqual(new Set([...Object.keys(broken), "missing.test.js", "Vitest"]));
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
