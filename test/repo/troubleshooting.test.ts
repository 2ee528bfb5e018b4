/**
 * Checks that the explanations of `conn3x explain` and docs/guides/troubleshooting.md refer only to things that exist.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { commandSet } from "../../src/cli/commands.ts";
import { diagnosticCodes } from "../../src/cli/explain/diagnostic-codes.generated.ts";
import { explainedCodes } from "../../src/cli/explain/explained-codes.ts";
import { topics } from "../../src/cli/explain/topics.ts";

const docs = join(import.meta.dirname, "../../docs");
const explanations = topics.flatMap((topic) => topic.explanations);
const { commands, globals } = commandSet;

/** The inline code and the lines of shell examples. */
const snippets = [
  readFileSync(join(docs, "guides/troubleshooting.md"), "utf8")
    .replaceAll("```sh\n", "`")
    .replaceAll("\n```", "`"),
  ...explanations.flatMap(({ cause, fix, notes = [] }) => [...cause, ...fix, ...notes]),
]
  .flatMap((text) => [...text.matchAll(/`([^`]+)`/g)].map(([, snippet]) => snippet!))
  .concat(explanations.flatMap(({ example }) => (example.language === "sh" ? example.text.split("\n") : [])));

const optionName = (word: string): string => word.slice(1).split("=")[0]!;

test("every explained code exists", () => {
  expect(explainedCodes.filter((code) => !diagnosticCodes.includes(code))).toEqual([]);
});

test("every code that has a hint has exactly one explanation", () => {
  expect(explanations.flatMap(({ codes }) => codes).sort()).toEqual(explainedCodes);
});

test("every linked guide exists", () => {
  expect(explanations.filter(({ guide }) => guide !== undefined && !existsSync(join(docs, guide)))).toEqual(
    [],
  );
});

const commandLines = new Set(snippets.flatMap((snippet) => /(?:^| )conn3x (.+)/.exec(snippet)?.[1] ?? []));

test.each([...commandLines])("conn3x %s uses an existing command and its options", (line) => {
  const words = line.split(" -- ")[0]!.split(" ");
  const operands = words.filter((word) => !word.startsWith("-"));
  const command = commands.find(({ name }) => name.split(" ").every((word, i) => word === operands[i]));
  expect(command).toBeDefined();
  const options = [...globals, ...command!.options].map(({ name }) => name);
  expect(words.filter((word) => word.startsWith("-") && !options.includes(optionName(word)))).toEqual([]);
  if (command!.name === "explain" && operands[1] !== undefined) expect(explainedCodes).toContain(operands[1]);
});

test("every option that is mentioned without a command exists", () => {
  const options = [...globals, ...commands.flatMap(({ options }) => options)].map(({ name }) => name);
  const mentioned = snippets.filter((snippet) => snippet.startsWith("-")).map(optionName);
  expect(mentioned).toContain("lock-timeout");
  expect(mentioned.filter((name) => !options.includes(name))).toEqual([]);
});
