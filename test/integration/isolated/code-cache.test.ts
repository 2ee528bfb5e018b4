/** Tests the module loader and its code cache. */
import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import { mkdtempSync, renameSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { buildSync } from "esbuild";
import { expect, onTestFinished, test } from "vitest";
import { formatEntries } from "../../../src/platform/v8/indexed-entries.ts";
import { openModulePack } from "../../../src/platform/v8/module-pack.ts";

const statements = 20_000;

/** Writes a pack whose modules `a` and `b` have the same code. */
function writePack(file: string, code: string): void {
  const entries = Object.entries({
    a: code,
    b: code,
    sha256: hash("sha256", code),
  });
  writeFileSync(`${file}.new`, formatEntries(new Map(entries.map(([id, text]) => [id, Buffer.from(text)]))));
  renameSync(`${file}.new`, file);
}

/** Loads a module of a pack, passes its exports to `use`, and saves the cache. */
function run(file: string, id = "a", use = (exports: unknown) => exports): unknown {
  const pack = openModulePack(file);
  const result = use(pack.load(id));
  pack.saveCodeCache();
  return result;
}

function createCachedPack(code = "module.exports = 1"): string {
  const file = join(mkdtempSync(join(tmpdir(), "conn3x-cache-")), "a.pack");
  onTestFinished(() => rmSync(dirname(file), { recursive: true }));
  writePack(file, code);
  run(file);
  return file;
}

test("invalidates the cache when its pack is replaced, even by a file of the same length", () => {
  const file = createCachedPack();
  writePack(file, "module.exports = 2");
  expect(run(file)).toBe(2);
});

test("keeps loading the opened version after the pack is replaced", () => {
  const file = createCachedPack();
  const pack = openModulePack(file);
  writePack(file, "module.exports = 200");
  expect(pack.load("a")).toBe(1);
});

test("updates the cache in the first four runs that load a module only", () => {
  const file = createCachedPack();
  const rewrites = ["a", "a", "a", "a", "b", "a"].map((id) => {
    const before = statSync(`${file}.cache`).ino;
    run(file, id);
    return statSync(`${file}.cache`).ino !== before;
  });
  expect(rewrites).toEqual([true, true, true, false, true, false]);
});

test("adds functions that are first called in a later run", () => {
  const file = createCachedPack(
    `module.exports = () => { let a = 0; ${"a++;".repeat(statements)} return a; }`,
  );
  expect(statSync(`${file}.cache`).size).toBeLessThan(statements);
  expect(run(file, "a", (count) => (count as () => number)())).toBe(statements);
  expect(statSync(`${file}.cache`).size).toBeGreaterThan(statements);
});

test("does not add to a module after four runs, even if another module is saved", () => {
  const file = createCachedPack(
    `module.exports = () => { let a = 0; ${"a++;".repeat(statements)} require("b"); }`,
  );
  for (let count = 1; count < 4; count++) run(file);
  run(file, "a", (loadOther) => (loadOther as () => void)());
  expect(statSync(`${file}.cache`).size).toBeLessThan(statements);
});

test("does not follow a symbolic link in place of the cache", () => {
  const file = createCachedPack();
  run(file);
  run(file);
  run(file);
  renameSync(`${file}.cache`, `${file}.other`);
  symlinkSync(`${file}.other`, `${file}.cache`);
  // A run that had read the complete cache would not write a new one.
  run(file);
  expect(statSync(`${file}.cache`).ino).not.toBe(statSync(`${file}.other`).ino);
});

test("reads an index of any size", () => {
  const file = createCachedPack();
  writeFileSync(file, `{${" ".repeat(1_000_000)}"a":[0,18],"sha256":[0,6]}\nmodule.exports = 3`);
  expect(run(file)).toBe(3);
});

test("saves and uses a complete cache despite changed V8 flags and garbage collection", () => {
  const file = createCachedPack(
    `require("src/platform/v8/flags.ts").keepHeapSmallWhileWaiting(); ${"module.exports.a++;".repeat(statements)}`,
  );
  rmSync(`${file}.cache`);
  const contents = `const vm = require("node:vm");
    vm.Script = class extends vm.Script {
      constructor(...args) { super(...args); console.log(String(this.cachedDataRejected === false)); }
    };
    const pack = require("../../../src/platform/v8/module-pack.ts").openModulePack(${JSON.stringify(file)});
    pack.load("a");
    pack.load("b");
    gc();
    pack.saveCodeCache();`;
  const outfile = `${file}.cjs`;
  buildSync({
    stdin: { contents, resolveDir: import.meta.dirname },
    bundle: true,
    platform: "node",
    outfile,
  });
  const start = () =>
    execFileSync(process.execPath, ["--expose-gc", "--stress-flush-code", outfile]).toString();
  expect(start()).toBe("false\nfalse\n");
  expect(statSync(`${file}.cache`).size).toBeGreaterThan(statements);
  expect(start()).toBe("true\ntrue\n");
});

// Node.js rejects the built-in cache of its own modules unless the flags are those of its start.
test("restores the flags with which V8 started", () => {
  const contents = `const { cachedDataVersionTag } = require("node:v8");
    const flags = require("../../../src/platform/v8/flags.ts");
    const initial = cachedDataVersionTag();
    flags.setFlags({ "flush-bytecode": false });
    flags.tuneGarbageCollector();
    flags.delayOptimization();
    console.log(cachedDataVersionTag() === initial);
    console.log(flags.withFlags(flags.defaultFlags, cachedDataVersionTag) === initial);`;
  const { outputFiles } = buildSync({
    stdin: { contents, resolveDir: import.meta.dirname },
    bundle: true,
    platform: "node",
    write: false,
  });
  const output = execFileSync(process.execPath, { input: outputFiles[0]!.text });
  expect(output.toString()).toBe("false\ntrue\n");
});
