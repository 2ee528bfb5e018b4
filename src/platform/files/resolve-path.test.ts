import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { resolvePath } from "./resolve-path.ts";

let base: string;
beforeAll(() => {
  base = realpathSync(mkdtempSync(join(tmpdir(), "conn3x-resolve-")));
  mkdirSync(join(base, "a/b"), { recursive: true });
  const links = { deep: "a/b", chain: "deep/..", dangling: "../missing/file", absolute: base, loop: "loop" };
  for (const [name, target] of Object.entries(links)) symlinkSync(target, join(base, name));
  symlinkSync(Buffer.from([0xff]), join(base, "bytes"));
  return () => rmSync(base, { recursive: true });
});

const targets = {
  "a/b/new": "a/b/new",
  "deep/../new": "a/new",
  "chain/b": "a/b",
  dangling: "../missing/file",
  "absolute/deep/": "a/b",
  "missing/../deep/./x": "a/b/x",
};

test.each(Object.entries(targets))("resolves %s to %s", (name, target) => {
  expect(resolvePath(`${base}/${name}`).target).toBe(join(base, target));
});

test.runIf(process.platform === "linux").each(Object.keys(targets))(
  "resolves %s as realpath -m does",
  (name) => {
    const path = `${base}/${name}`;
    expect(resolvePath(path).target).toBe(
      execFileSync("realpath", ["-m", path], { encoding: "utf8" }).trim(),
    );
  },
);

test.each([
  ["loop", "ELOOP"],
  ["bytes/file", "EILSEQ"],
  [`${"x".repeat(300)}/../deep`, "ENAMETOOLONG"],
])("fails for a path that it cannot inspect (%#)", (name, code) => {
  expect(() => resolvePath(`${base}/${name}`)).toThrow(expect.objectContaining({ code }));
});
