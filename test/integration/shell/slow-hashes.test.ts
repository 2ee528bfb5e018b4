import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { slowCommandFunction } from "../../../src/host/shell/slow-command-signal.ts";
import { withDefaults } from "../../../src/resources/framework/hook-requests.ts";
import type { StepKind } from "../../../src/resources/framework/kind.ts";
import { buildPathsScript, parsePaths } from "../../../src/resources/framework/paths/path-facts.ts";
import { kinds } from "../../../src/resources/index.ts";
import type { PlainObject } from "../../../src/values/plain-data.ts";

const directory = mkdtempSync(join(tmpdir(), "conn3x-slow-"));
afterAll(() => rmSync(directory, { recursive: true }));
/** A private directory, and a world-writable one in which each path is inspected individually. */
const places = [directory, mkdtempSync("/tmp/conn3x-slow-")];
afterAll(() => rmSync(places[1]!, { recursive: true }));

const shells = [["/bin/sh"], ["/bin/bash", "--posix"], ["busybox", "sh"]].filter(
  ([program]) => spawnSync("sh", ["-c", `command -v ${program}`]).status === 0,
);

describe.each(shells)("with %s", (program, ...args) => {
  /** Runs the query of a kind in both places, for a sparse file of `size` bytes. */
  const readSparse = (type: string, settings: PlainObject, size: number) =>
    places.map((place, i) => {
      const kind = kinds.get(`conn3x_${type}`) as StepKind;
      const facts = kind.read.query;
      spawnSync("chmod", [i === 0 ? "0755" : "1777", place]);
      const path = join(place, "sparse");
      writeFileSync(path, "");
      truncateSync(path, size);
      const subjects = [facts.subject(withDefaults(kind, { path, ...settings }))];
      const input = `ulimit -t 5\n${facts.buildScript(subjects).text}\n`;
      return facts.parse(spawnSync(program!, args, { input }).stdout, subjects)[0];
    });

  test.each([
    ["line", {}, { why: expect.stringContaining("is larger than the limit") }],
    ["file", { content: "a" }, { facts: { size: 50e9 } }],
    ["file", { secret_intact: true }, { facts: { size: 50e9 } }],
  ])("does not hash a file of 50 GB for a %s step with %j", (type, settings, found) => {
    expect(readSparse(type, settings, 50e9)).toMatchObject([found, found]);
  });

  test("hashes a huge file that may equal its source", () => {
    // From `head -c 100000000 /dev/zero | sha256sum`.
    const found = { facts: { sha256: "a993f8c574e0fea8c1cdcbcd9408d9e2e107ee6e4d120edcfa11decd53fa0cae" } };
    expect(readSparse("file", { source: "image" }, 100e6)).toMatchObject([found, found]);
  });

  test.each([
    ["does not report a slow read for a small file", 1_000_000, true, 0],
    ["reports a slow read for a large file", 12_000_000, true, 1],
    ["does not report a slow read for a large file that is not hashed", 12_000_000, false, 0],
  ])("%s", (_, size, hash, times) => {
    for (const [i, place] of places.entries()) {
      spawnSync("chmod", [i === 0 ? "0755" : "1777", place]);
      const file = join(place, "large");
      writeFileSync(file, "");
      truncateSync(file, size);
      const runQuery = (defined: string) =>
        spawnSync(program!, args, { input: `${defined}\n${buildPathsScript([[file, false]], hash).text}\n` });
      const { stdout, stderr } = runQuery(`exec 9>&2; ${slowCommandFunction}() { echo slow >&9; }`);
      expect(stderr.toString()).toBe("slow\n".repeat(times));
      const [found] = parsePaths(stdout, [[file, false]], hash);
      expect(found).toMatchObject({ state: "present", facts: { size } });
      // The output is the same if the notification function is not defined.
      expect(runQuery("").stdout.toString()).toBe(stdout.toString());
      expect(runQuery("").stderr.toString()).toBe("");
    }
  });
});
