/** Checks that an example, copied as it is, reaches nobody's machine and lets nobody log in. */
import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { expect, test } from "vitest";

const root = join(import.meta.dirname, "../..");

/** Returns the lines of the files in the folders, without tests, their data and installed packages. */
const readLines = (...folders: readonly string[]) =>
  folders
    .flatMap((folder) => readdirSync(join(root, folder), { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile())
    .map((entry) => relative(root, join(entry.parentPath, entry.name)))
    .filter((path) => !/\.test[.-]|\/(tests|testing|fixtures|node_modules)\//.test(path))
    .flatMap(readFileLines);

function readFileLines(path: string) {
  const lines = readFileSync(join(root, path), "utf8").split("\n");
  return lines.map((text, index) => ({ place: `${path}:${index + 1}`, text }));
}

const examples = [...readFileLines("README.md"), ...readLines("docs", "examples", "circuits", "templates")];
/** The source holds the help texts, the advice in errors and the files that `init` writes. Users do not see its comments. */
const source = readLines("src").filter(({ text }) => !/^\s*(\/\/|\/?\*|#)/.test(text));

const find = (lines: typeof examples, pattern: RegExp, isHarmless = (_: string) => false): string[] =>
  lines.flatMap(({ place, text }) =>
    (text.match(pattern) ?? []).filter((found) => !isHarmless(found)).map((found) => `${place}: ${found}`),
  );

test("hosts have addresses from the documentation ranges of RFC 5737", () => {
  // With a prefix length, an address describes a network, such as a firewall's source, and may be private.
  const address = /(?<![\w.])(\d{1,3}\.){3}\d{1,3}(?!\w|[./]\d)/g;
  const isReserved = (found: string) => /^(192\.0\.2|198\.51\.100|203\.0\.113|127|0)\./.test(found);
  expect(find(examples, address, isReserved)).toEqual([]);
  // The source also has object identifiers and real protocol constants, which look like public addresses.
  const isPublic = (found: string) => !/^(10|192\.168|172\.(1[6-9]|2\d|3[01]))\./.test(found);
  expect(find(source, address, isPublic)).toEqual([]);
});

test("hosts have names below example.org", () => {
  const lines = [...examples, ...source];
  // The domain of a mail address is not a host.
  expect(find(lines, /(?<!@)\bexample\.(com|net)\b/g)).toEqual([]);
  expect(find(lines, /(?<=["@/])[\w.-]+\.(internal|intranet|corp|lan|home)(?=[":/])/g)).toEqual([]);
  const login = /(?<=\b(ssh_)?address"? *[=:] *"|ansible_host=)[a-z][\w-]*(\.[\w-]+)+/g;
  expect(find(examples, login, (found) => found.endsWith(".example.org"))).toEqual([]);
});

test("no example has a usable SSH key or password hash", () => {
  // The kinds' examples must be valid. Their key consists of this text, so nobody has its private key.
  const isText = (found: string) => Buffer.from(found, "base64").includes("example example example example!");
  const credential = /\bAAAA[BCEGI][\w+/]{60,}|\$(\d|2[aby]|y)\$[\w./$=]{40,}/g;
  expect(find([...examples, ...source], credential, isText)).toEqual([]);
});
