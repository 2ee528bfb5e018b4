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

test("treats an entry that cannot be read as missing", () => {
  cache("a").write(content);
  // An offset that is not a number makes the read fail, as a stale NFS handle does.
  const damaged = readFileSync(path("a.cache"), "latin1").replace('"module":[0,', '"module":["x",');
  writeFileSync(path("a.cache"), damaged, "latin1");
  expect(cache("a").open()!.get("module")).toBeUndefined();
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
