/** Checks the `.sh` files of the repository. `rendered.test.ts` checks the shell code in TypeScript templates. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { stripShell } from "../../../scripts/shell-text.mjs";
import { listFiles, repositoryRoot, runShellCheck } from "./shellcheck.ts";

const read = (file: string): string => readFileSync(join(repositoryRoot, file), "utf8");
const libraries = listFiles("src/*.sh");
const sources = listFiles("src/*.sh", "src/*.ts", ":!src/*.test.ts");

/** Returns `file:line` for each line that passes the predicate. */
const findLines = (files: readonly string[], predicate: (line: string, previous: string) => boolean) =>
  files.flatMap((file) =>
    read(file)
      .split("\n")
      .flatMap((line, i, all) => (predicate(line, all[i - 1] ?? "") ? [`${file}:${i + 1}`] : [])),
  );

test("ShellCheck accepts every .sh file", { timeout: 180_000 }, () => {
  const findings = runShellCheck(listFiles("*.sh"));
  expect(findings.map(({ file, line, code, message }) => `${file}:${line}: SC${code} ${message}`)).toEqual(
    [],
  );
});

test("every suppression names its checks and gives a reason", () => {
  const isUnexplained = (line: string) =>
    /# shellcheck disable/.test(line) && !/# shellcheck disable=SC\d+(,SC\d+)* # \S[^`]+$/.test(line);
  expect(findLines([...new Set([...sources, ...listFiles("*.sh")])], isUnexplained)).toEqual([]);
});

test("every function of a library has a comment", () => {
  const lacksComment = (line: string, previous: string) => /^\w+\(\)/.test(line) && !previous.startsWith("#");
  expect(findLines(libraries, lacksComment)).toEqual([]);
});

test("every c3x_ function and variable is defined somewhere", () => {
  const text = sources.map(read).join("\n");
  const definitions = text.match(/c3x_\w+(?==|\(\))|(?:\bfor|\bread -r)(?: \w+)+/g) ?? [];
  const defined = new Set(definitions.flatMap((definition) => definition.split(" ")));
  const used = new Set(text.match(/\bc3x_\w*[a-z0-9]\b/g));
  expect([...used].filter((name) => !defined.has(name))).toEqual([]);
});

test.each(libraries)("bash parses %s alike before and after its comments are removed", (file) => {
  const parse = (code: string) =>
    execFileSync("bash", { input: `library() {\n${code}\n}\ndeclare -f library`, encoding: "utf8" });
  expect(parse(stripShell(read(file)))).toBe(parse(read(file)));
});
