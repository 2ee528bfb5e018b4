/** Compares the glob patterns of `directory.keep` and of ssh_config's `Include` with the programs that define them. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { expandIncludePattern } from "../../src/host/ssh/config/include-files.ts";
import { compileFnmatch } from "../../src/lang/regexp/glob.ts";

const names = ["!", "-", "1", "]", "^", "a", "b", "z", "é", "[a]", "a\\b", "ab", "café"];

/** Patterns in the syntax that both programs support. */
const patterns = [
  ...["[z-a]", "[!z-a]", "[z-ab]", "[]a]", "[!]a]", "[!]", "[a-]", "[^a]", "[a\\-z]"],
  ...["[[:digit:]]", "[[:alpha:]1]", "[![:punct:]]", "[[:nope:]]", "[![:nope:]]"],
  ...["?", "??", "caf?", "caf??", "caf[éè]", "\\a*", "a\\b", "\\[a\\]"],
];

let directory: string;
const files = () => join(directory, "files");

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "conn3x-glob-"));
  mkdirSync(files());
  // OpenSSH collects all SendEnv lines, so its output shows which files it has read.
  for (const [index, name] of names.entries())
    writeFileSync(join(files(), name), `SendEnv FILE_${index}\n`, { mode: 0o600 });
});
afterAll(() => rmSync(directory, { recursive: true }));

const run = (program: string, ...args: string[]): string =>
  execFileSync(program, args, { encoding: "utf8", env: { ...process.env, LC_ALL: "C" } });

test.each([...patterns, "[[=a=]]", "[[.a.]-b]", "a\\\\b", "a\\"])(
  "%s matches the same names as in find",
  (pattern) => {
    const found = run("find", files(), "-mindepth", "1", "-name", pattern, "-printf", "%f\n").split("\n");
    expect(names.filter(compileFnmatch(pattern))).toEqual(names.filter((name) => found.includes(name)));
  },
);

test.each(patterns)("Include %s reads the same files as in OpenSSH", (pattern) => {
  const config = join(directory, "config");
  writeFileSync(config, `Include ${files()}/${pattern}\n`);
  const output = run("ssh", "-G", "-T", "-F", config, "example");
  const read = names.filter((_, index) => output.includes(`sendenv FILE_${index}\n`));
  expect(
    expandIncludePattern(`${files()}/${pattern}`)
      .map((path) => basename(path))
      .sort(),
  ).toEqual(read.sort());
});
