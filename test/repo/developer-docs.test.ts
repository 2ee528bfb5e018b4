/**
 * Checks `docs/dev` against the code. Every cited rule must be defined, and every file that a page mentions must exist.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";

const root = join(import.meta.dirname, "../..");
const read = (path: string): string => readFileSync(join(root, path), "utf8");
const filesIn = (folder: string, ending: string): readonly string[] =>
  readdirSync(join(root, folder), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(ending))
    .map((name) => join(folder, name));

const rules = read("docs/dev/rules.md") + read("docs/dev/provider-rules.md");
const defined = [...rules.matchAll(/^(?:\| |\*\*)([A-Z]\d+)(?: \||\*\*)/gm)].map(([, code]) => code!);
const sourceReadmes = ["src", "provider"].flatMap((folder) => filesIn(folder, "README.md"));

/**
 * Finds rule citations such as `(C3)`, `(C1–C4)`, `(C9, C10)` and `(A1 to A3)` in comments, and `"E10, E11: …"` in test
 * titles.
 */
function findCitations(text: string): readonly string[] {
  const code = String.raw`[CXDPUARE]\d{1,2}`;
  const codes = `${code}(?:(?:–|, | to | and )${code})*`;
  const group = new RegExp(`(?<=\\((?:rules? )?)${codes}(?=\\))|(?<=["\`])${codes}(?=: )`, "g");
  return [...text.matchAll(group)].flatMap(([found]) => found.split(/–|, | to | and /));
}

test("every rule that the code cites is defined", () => {
  const sources = ["src", "provider", "test"].flatMap((folder) => filesIn(folder, ".ts"));
  const cited = sources.flatMap((file) => findCitations(read(file)).map((code) => ({ file, code })));
  expect(cited.length).toBeGreaterThan(200);
  expect(cited.filter(({ code }) => !defined.includes(code))).toEqual([]);
});

test("rules are defined once", () => {
  expect(defined.filter((code, i) => defined.indexOf(code) !== i)).toEqual([]);
});

test.each([...filesIn("docs/dev", ".md"), "CONTRIBUTING.md"])("every file mentioned in %s exists", (page) => {
  const named = [
    ...read(page).matchAll(/`((?:src|provider|test|scripts|docs|examples|circuits)\/[\w./-]+)`/g),
  ];
  const missing = named
    .map(([, path]) => path!)
    .filter((path) => !/KIND|COMMAND|NAME/.test(path) && !existsSync(join(root, path)));
  expect(missing).toEqual([]);
});

test.each([...filesIn("docs/dev", ".md"), ...sourceReadmes])("every file that %s links to exists", (page) => {
  const targets = [...read(page).matchAll(/\]\((?!https?:)([^)#]+)[^)]*\)/g)].map(([, path]) => path!);
  expect(targets.filter((path) => !existsSync(join(root, dirname(page), path)))).toEqual([]);
});

test("the table of causes has the order of decideHandlerRun", () => {
  const table = /^\| Cause \|.*?\n\n/ms.exec(rules)![0];
  const documented = [...table.matchAll(/^\| `(\w+)` \|/gm)].map(([, cause]) => cause);
  const source = read("src/revision/handlers/decide-handler-run.ts");
  const returned = [...source.matchAll(/return (?:skip|run)\("(\w+)"/g)].map(([, cause]) => cause);
  expect(returned.slice(0, documented.length)).toEqual(documented);
  expect(documented.length).toBeGreaterThan(10);
});

test("the table of removals has the cases of decideRemoval, in the same order", () => {
  const table = /^\| Outcome \| Reason \|.*?\n\n/ms.exec(rules)![0];
  // A row with several reasons stands for a case that returns a variable.
  const documented = [...table.matchAll(/^\| (\w+) \| (?:`(\w+)` \||`)/gm)];
  const source = read("src/revision/decide-removal.ts").replaceAll("return remove(", "return delete(");
  const returned = [...source.matchAll(/return (keep|revoke|delete)\((?:"(\w+)")?/g)];
  const toCase = ([, outcome, reason]: RegExpExecArray) => [outcome, reason];
  expect(returned.map(toCase)).toEqual(documented.map(toCase));
  expect(documented.length).toBeGreaterThan(10);
});
