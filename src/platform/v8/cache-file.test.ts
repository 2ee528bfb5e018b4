import { execFileSync } from "node:child_process";
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { createUserCache } from "./cache-file.ts";

let home: string;
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), "conn3x-cache-"));
  return () => rmSync(home, { recursive: true });
});
const cache = (identity: string) => createUserCache(identity, { HOME: home })!;
const path = (name = "") => join(home, ".cache/conn3x/code", name);
const content = () => new Map([["module", Buffer.from("bytecode")]]);

test("reads a cache only if its identity matches and other users have no access to it", () => {
  cache("a").write(content);
  expect(cache("a").open()?.get("module")?.toString()).toBe("bytecode");
  expect(cache("b").open()).toBeUndefined();
  chmodSync(path("a.cache"), 0o644);
  expect(cache("a").open()).toBeUndefined();
});

test("never returns a damaged entry, wherever a bit is flipped or the file ends", () => {
  // The names differ in one bit, so one flip in the index gives an entry the name of the other.
  const entries = new Map(["b", "c"].map((name) => [name, Buffer.from(`bytecode of ${name}`)]));
  cache("a").write(() => entries);
  const intact = readFileSync(path("a.cache"));
  const damaged = [...intact].flatMap((byte, at) => [
    intact.subarray(0, at),
    Buffer.from(intact).fill(byte ^ 1, at, at + 1),
  ]);
  for (const bytes of damaged) {
    writeFileSync(path("a.cache"), bytes);
    const opened = cache("a").open();
    for (const [name, entry] of entries) expect(opened?.get(name) ?? entry).toEqual(entry);
  }
});

test("treats an entry that cannot be read as missing", () => {
  cache("a").write(content);
  // An offset that is not a number makes the read fail, as a stale NFS handle does.
  const damaged = readFileSync(path("a.cache"), "latin1").replace('"module":[0,', '"module":["x",');
  writeFileSync(path("a.cache"), damaged, "latin1");
  expect(cache("a").open()!.get("module")).toBeUndefined();
});

test.each<[string, (file: string) => unknown]>([
  ["an empty file", (file) => writeFileSync(file, "", { mode: 0o600 })],
  ["an unreadable file", (file) => writeFileSync(file, "", { mode: 0 })],
  ["an index that is not an object", (file) => writeFileSync(file, "null\n", { mode: 0o600 })],
  ["a directory", (file) => mkdirSync(file, 0o700)],
  ["a named pipe", (file) => execFileSync("mkfifo", ["-m", "600", file])],
])("ignores and replaces %s", (_, create) => {
  mkdirSync(path(), { recursive: true, mode: 0o700 });
  create(path("a.cache"));
  expect(cache("a").open()).toBeUndefined();
  cache("a").write(content);
  expect(cache("a").open()?.get("module")?.toString()).toBe("bytecode");
});

test("leaves no temporary file if the cache cannot be written", () => {
  cache("a").write(() => {
    throw new Error("no space left on device");
  });
  expect(readdirSync(path())).toEqual([]);
});

test("keeps only the eight newest caches", () => {
  for (let day = 0; day < 10; day++) {
    cache(`${day}`).write(content);
    utimesSync(path(`${day}.cache`), 0, day * 86_400);
  }
  expect(readdirSync(path()).map((name) => name[0])).toEqual([..."23456789"]);
});

test("writes no cache if the home directory is shared or missing", () => {
  createUserCache("a", { HOME: join(home, "missing") })!.write(content);
  chmodSync(home, 0o1777);
  cache("a").write(content);
  expect(readdirSync(home)).toEqual([]);
  expect(createUserCache("a", {})).toBeUndefined();
});

test("writes a cache in a directory that was created with the umask 002", () => {
  chmodSync(home, 0o775);
  cache("a").write(content);
  expect(cache("a").open()?.get("module")?.toString()).toBe("bytecode");
});

test("does not write through a symbolic link in place of its directory", () => {
  mkdirSync(path(".."), { recursive: true });
  symlinkSync(home, path());
  cache("a").write(content);
  expect(readdirSync(home)).toEqual([".cache"]);
});
