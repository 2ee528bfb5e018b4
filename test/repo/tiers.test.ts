/**
 * @module Checks that every test file runs in exactly one tier, and follows the rules for tests in CONTRIBUTING.md.
 */
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { expect, test } from "vitest";

const root = join(import.meta.dirname, "../..");
const read = (path: string): string => readFileSync(join(root, path), "utf8");

const sourceFiles = ["src", "provider", "scripts", "test"].flatMap((folder) =>
  readdirSync(join(root, folder), { recursive: true, encoding: "utf8" })
    .filter((name) => /\.m?[jt]s$/.test(name))
    .map((name) => join(folder, name)),
);
const testFiles = sourceFiles.filter((file) => /\.test\.\w+$/.test(file));
const isTestCode = (file: string): boolean => /^test\/|\/testing\/|\.test\./.test(file);

/** Returns the test files that the npm scripts run. Vitest lists a file once for each project that includes it. */
function listFiles(names: readonly string[]): readonly string[] {
  const { scripts } = JSON.parse(read("package.json"));
  const commands = names.map((name) => scripts[name]).join("\n");
  const projects = [...commands.matchAll(/--project '?([\w*-]+)/g)].map(([, name]) => `--project=${name}`);
  expect(projects).toEqual([...new Set(projects)]);
  const vitest = join(root, "node_modules/vitest/vitest.mjs");
  const listed: readonly { readonly file: string }[] = JSON.parse(
    execFileSync(process.execPath, [vitest, "list", "--filesOnly", ...projects, "--json"], {
      cwd: root,
      encoding: "utf8",
    }),
  );
  return listed.map(({ file }) => relative(root, file));
}

test("every test file belongs to exactly one tier", () => {
  const listed = listFiles(["test", "test:integration", "test:lab", "test:vm"]);
  expect([...listed].sort()).toEqual([...testFiles].sort());
});

test("only isolated tests mock a module", () => {
  const mocking = testFiles.filter((file) => /\bvi\.(?:mock|doMock|resetModules)\(/.test(read(file)));
  expect(mocking.filter((file) => !file.startsWith("test/integration/isolated/"))).toEqual([]);
});

/** Files that read the clock for another purpose than to assert a duration. */
const clockReaders = {
  "test/e2e/examples/row-writer.ts": "prints durations",
  "test/e2e/faults/interruption.test.ts": "kills a run after a fraction of its duration",
  "test/e2e/faults/lost-runner.ts": "kills a run after a fraction of its duration",
  "test/e2e/faults/lost-state-suite.ts": "kills a run after a fraction of its duration",
  "test/e2e/fleet/faults/fault-lane.ts": "prints durations",
  "test/engines/large-run.ts": "prints durations",
  "test/engines/large.test.ts": "prints durations",
};

test("no test measures wall-clock time, apart from the benchmarks", () => {
  const measurement = /Date\.now\(\) - [a-zA-Z]|performance\.now\(\)|process\.hrtime/;
  const measuring = sourceFiles
    .filter((file) => isTestCode(file) && !/^test\/(?:bench|support\/lab)\//.test(file))
    .filter((file) => measurement.test(read(file)));
  const advice = "Observe a count, an order or a fake clock instead: see test/support/timing.ts.";
  expect(measuring.sort(), advice).toEqual(Object.keys(clockReaders).sort());
});

// A shared module is evaluated once per worker, so its hooks would apply only to the first test file that imports it.
test("test helpers register no hooks or tests when they are imported", () => {
  const helpers = sourceFiles.filter((file) => isTestCode(file) && !testFiles.includes(file));
  const registration = /^(?:(?:before|after)(?:All|Each)|describe|test|it)[.(]/m;
  // Vitest evaluates the setup file again for each test file.
  expect(helpers.filter((file) => registration.test(read(file)))).toEqual(["test/support/setup.ts"]);
});
