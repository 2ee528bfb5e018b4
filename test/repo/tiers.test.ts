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

/** Returns the test files that an npm script runs, as Vitest lists them for the script's `--project` options. */
function listFiles(script: string): readonly string[] {
  const command: string = JSON.parse(read("package.json")).scripts[script];
  const projects = [...command.matchAll(/--project '?([\w*-]+)/g)].map(([, name]) => `--project=${name}`);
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
  const listed = ["test", "test:integration", "test:lab"].flatMap(listFiles);
  expect(listed.sort()).toEqual([...testFiles].sort());
});

test("only isolated tests mock a module", () => {
  const mocking = testFiles.filter((file) => /\bvi\.(?:mock|doMock|resetModules)\(/.test(read(file)));
  expect(mocking.filter((file) => !file.startsWith("test/integration/isolated/"))).toEqual([]);
});

// A shared module is evaluated once per worker, so its hooks would apply only to the first test file that imports it.
test("test helpers register no hooks or tests when they are imported", () => {
  const helpers = sourceFiles.filter((file) => /^test\/|\/testing\//.test(file) && !testFiles.includes(file));
  const registration = /^(?:(?:before|after)(?:All|Each)|describe|test|it)[.(]/m;
  expect(helpers.filter((file) => registration.test(read(file)))).toEqual([]);
});
