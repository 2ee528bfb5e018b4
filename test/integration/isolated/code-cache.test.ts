import { execFileSync } from "node:child_process";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { buildSync } from "esbuild";
import { expect, onTestFinished, test } from "vitest";
import { requireCached } from "../../../src/platform/v8/code-cache.ts";

function cachedModule(): string {
  const file = join(mkdtempSync(join(tmpdir(), "conn3x-cache-")), "a.cjs");
  onTestFinished(() => rmSync(dirname(file), { recursive: true }));
  writeFileSync(file, "module.exports = 1");
  requireCached(file).save();
  return file;
}

test("invalidates the cache when its module is replaced, even by a file of the same length", () => {
  const file = cachedModule();
  expect(requireCached(file)).toMatchObject({ exports: 1, wasCached: true });
  writeFileSync(`${file}.new`, "module.exports = 2");
  renameSync(`${file}.new`, file);
  expect(requireCached(file)).toMatchObject({ exports: 2, wasCached: false });
});

test("updates the cache in the first four runs only", () => {
  const file = cachedModule();
  const rewrites = [2, 3, 4, 5, 6].map(() => {
    const before = statSync(`${file}.cache`).ino;
    requireCached(file).save();
    return statSync(`${file}.cache`).ino !== before;
  });
  expect(rewrites).toEqual([true, true, true, false, false]);
  expect(requireCached(file)).toMatchObject({ exports: 1, wasCached: true });
});

test("adds functions that are first called in a later run", () => {
  const file = cachedModule();
  const statements = 20_000;
  writeFileSync(file, `module.exports = () => { let a = 0; ${"a++;".repeat(statements)} return a; }`);
  requireCached(file).save();
  expect(statSync(`${file}.cache`).size).toBeLessThan(statements);
  const later = requireCached<() => number>(file);
  later.exports();
  later.save();
  expect(statSync(`${file}.cache`).size).toBeGreaterThan(statements);
});

test("does not follow a symbolic link in place of the cache", () => {
  const file = cachedModule();
  renameSync(`${file}.cache`, `${file}.other`);
  symlinkSync(`${file}.other`, `${file}.cache`);
  expect(requireCached(file)).toMatchObject({ exports: 1, wasCached: false });
});

test("leaves no temporary file if the cache cannot be written", () => {
  const file = cachedModule();
  rmSync(`${file}.cache`);
  mkdirSync(`${file}.cache`);
  requireCached(file).save();
  expect(readdirSync(dirname(file))).toEqual(["a.cjs", "a.cjs.cache"]);
});

test("saves a valid, complete cache despite changed V8 flags and garbage collection", () => {
  const file = cachedModule();
  const bundle = (outfile: string, contents: string) =>
    buildSync({
      stdin: { contents, resolveDir: import.meta.dirname },
      bundle: true,
      platform: "node",
      outfile,
    });
  const statements = 20_000;
  bundle(
    file,
    `require("../../../src/platform/v8/flags.ts").keepHeapSmallWhileWaiting();
    require("../../../src/platform/v8/flags.ts").delayOptimization();
    ${"exports.a++;".repeat(statements)}`,
  );
  const outfile = `${file}.run.cjs`;
  bundle(
    outfile,
    `const loaded = require("../../../src/platform/v8/code-cache.ts").requireCached(${JSON.stringify(file)});
    gc();
    loaded.save();
    console.log(String(loaded.wasCached));`,
  );
  const run = () =>
    execFileSync(process.execPath, ["--expose-gc", "--stress-flush-code", outfile]).toString();
  expect(run()).toBe("false\n");
  expect(statSync(`${file}.cache`).size).toBeGreaterThan(statements);
  expect(run()).toBe("true\n");
});
