/**
 * @module Checks the diagnostic codes in the sources, and that a test triggers each code of each kind through a real plan or
 * apply. See docs/dev/diagnostic-cases.md.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import {
  codesModule,
  findDiagnosticCodes,
  parseSources,
  type SyntaxNode,
} from "../../../scripts/diagnostic-codes.mjs";
import { findCases, findKindCodes } from "../../../scripts/kind-codes.mjs";
import { dataSources, kinds } from "../../../src/resources/index.ts";

const root = join(import.meta.dirname, "../../..");
const sources = parseSources();
const uses = findDiagnosticCodes(sources);
const findSources = (pattern: RegExp) => sources.filter(({ text }) => pattern.test(text));

describe("diagnostic codes", () => {
  const codes = new Set(uses.map(({ code }) => code));

  test("are literals of at least two lower-case words joined by hyphens", () => {
    expect(uses.filter(({ code }) => !/^[a-z][a-z0-9]*(-[a-z0-9]+)+$/.test(code))).toEqual([]);
  });

  test("match the list of conn3x explain, which npm run docs regenerates", () => {
    const path = new URL("../../../src/cli/explain/diagnostic-codes.generated.ts", import.meta.url);
    expect(codesModule(uses)).toBe(readFileSync(path, "utf8"));
  });

  test("exist for every error of the external engines that is translated", () => {
    const table = readFileSync(
      new URL("../../../src/engine/external/plan/same-error.ts", import.meta.url),
      "utf8",
    );
    const translated = [...table.matchAll(/", "([a-z-]+)"\]/g)].map(([, code]) => code!);
    expect(translated).toContain("invalid-index");
    expect(translated.filter((code) => !codes.has(code))).toEqual([]);
  });

  test("exist wherever the source compares a code with a literal", () => {
    const comparison = /\bcode [!=]== "([a-z0-9]+(?:-[a-z0-9]+)+)"/g;
    const compared = findSources(new RegExp(comparison.source)).flatMap(({ text }) =>
      [...text.matchAll(comparison)].map(([, code]) => code!),
    );
    expect(compared).toContain("no-configuration");
    expect(compared.filter((code) => !codes.has(code))).toEqual([]);
  });
});

/** The source files that may search a summary or detail, each with the reason. */
const allowedMatches: Readonly<Record<string, string>> = {
  "src/cli/render/circuits/settings-in-title.ts": "It searches the title of a plan row, not a diagnostic.",
  "src/core/hosts/host-diagnostics.ts": "It searches for messages of the C library, systemd and polkit.",
  "src/diagnostics/unmasked-detail.ts": "It locates the masked text that it replaces, whatever its wording.",
  "src/engine/external/plan/located-errors.ts":
    "It searches the engine's error for a string that identifies a module in compiled HCL.",
  "src/engine/external/program/stderr-parser.ts": "It splits the engine's summaries into lines.",
  "src/engine/external/program/engine-commands.ts": "It drops a warning of the engine, which has no code.",
  "src/engine/external/run/json-output-parser.ts": "It drops messages of the engine, which have no codes.",
  "src/engine/plan/unapplied-instances.ts": "It uses the summary as a key to remove duplicates.",
  "src/host/ssh/auth/auth-offers.ts": "It removes duplicates from a list of notes.",
  "src/resources/access/firewall_rule/check.ts":
    "It adds a full stop unless the reason ends with a question mark.",
};

const searchMethods = new Set([
  "includes",
  "startsWith",
  "endsWith",
  "match",
  "matchAll",
  "search",
  "indexOf",
]);
const lookupMethods = new Set(["test", "exec", "has"]);

/** Returns whether a node is the summary or detail of a diagnostic, a title or note of a plan, or the `why` of a failed read. */
const isMessage = (node: SyntaxNode | undefined): boolean =>
  ["summary", "detail", "title", "note"].includes((node?.property ?? node)?.name ?? "") ||
  node?.property?.name === "why";

const isWording = (node: SyntaxNode | undefined): boolean =>
  node?.type === "TemplateLiteral" || (typeof node?.value === "string" && node.value !== "");

/** Returns whether a node compares a summary or detail with a string, or searches in it. */
function matchesOnMessage(node: SyntaxNode): boolean {
  const { operator, left, right, callee } = node;
  if (operator === "===" || operator === "!==")
    return (isMessage(left) && isWording(right)) || (isMessage(right) && isWording(left));
  const method = callee?.property?.name ?? "";
  if (searchMethods.has(method)) return isMessage(callee?.object) || isMessage(node.arguments?.[0]);
  return lookupMethods.has(method) ? isMessage(node.arguments?.[0]) : isMessage(node.discriminant);
}

test("no source file matches on the text of our own diagnostics", () => {
  const matches = findSources(/\b(summary|detail|title|note|why)\b/)
    .filter(({ path }) => !(path in allowedMatches))
    .flatMap(({ path, text, nodes }) =>
      nodes.filter(matchesOnMessage).map(({ start, end }) => `${path}: ${text.slice(start, end)}`),
    );
  expect(matches).toEqual([]);
});

/** Returns whether a node searches a variable that holds the reason for a refused path or a failed read. */
function searchesReason({ callee, arguments: [first] = [] }: SyntaxNode): boolean {
  const isReason = (node: SyntaxNode | undefined) => ["why", "reason", "problem"].includes(node?.name ?? "");
  const method = callee?.property?.name ?? "";
  return searchMethods.has(method) ? isReason(callee?.object) : method === "test" && isReason(first);
}

test("kinds and host scripts classify a failure by its cause, not by its reason", () => {
  const matches = findSources(/\b(why|reason|problem)\b/)
    .filter(({ path }) => /^src\/(resources|core|host\/shell)\//.test(path))
    .flatMap(({ path, text, nodes }) =>
      nodes.filter(searchesReason).map(({ start, end }) => `${path}: ${text.slice(start, end)}`),
    );
  expect(matches).toEqual([]);
});

// A suggestion can reveal a secret, so it is removed from some messages. That works only if one module words all of them.
test("builds name suggestions only in suggestions.ts", () => {
  const paths = findSources(/Did you mean (?!to )/).map(({ path }) => path);
  expect(paths).toEqual(["src/diagnostics/suggestions.ts"]);
});

/** The codes that a kind inherits from a shared function, although its settings rule them out. */
const impossible: readonly (readonly [code: string, kinds: readonly string[], reason: string])[] = [
  [
    "insertion-anchor-not-found",
    ["ini", "json_value", "yaml_value", "toml_value", "hosts_entry"],
    "They have neither insert_after nor insert_before.",
  ],
  ["file-not-found", ["hosts_entry"], "It creates a missing /etc/hosts."],
  ["secret-in-foreign-file", ["hosts_entry"], "It has no secret form."],
  ["missing-security-repository", ["package"], "It has no security_only."],
  ["package-release-locked", ["package"], "It does not upgrade the whole host."],
  ["stdin-conflict", ["query"], "It has no stdin."],
  ["lines-removed", ["replace"], 'It has no state = "absent".'],
  ["unsafe-file-overwrite", ["download"], "It has no unsafe_write."],
  ["service-masking-unsupported", ["systemd_unit"], "It cannot mask a unit."],
];

describe("the diagnostic codes of the kinds", () => {
  const { byKind, common } = findKindCodes(sources, uses);
  const reportable = [...byKind].flatMap(([kind, codes]) => codes.map((code) => `${kind} ${code}`));
  const excused = impossible.flatMap(([code, names]) => names.map((kind) => `${kind} ${code}`));
  const cases = ["test/e2e", "test/vm"]
    .flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true, encoding: "utf8" })
        .filter((name) => name.endsWith(".test.ts"))
        .map((name) => readFileSync(join(root, folder, name), "utf8")),
    )
    .flatMap(findCases);
  const tested = cases.map(({ kind, code }) => `${kind} ${code}`);
  const advice =
    "Add a case to test/e2e/diagnostics. If no real run can report the code, fix the kind or delete the code.";

  test("are collected for every kind and data source", () => {
    const types = [...kinds.keys(), ...[...dataSources.keys()].map((type) => `data.${type}`)];
    expect([...byKind.keys()].sort()).toEqual(types.map((type) => type.replace("conn3x_", "")).sort());
  });

  test("include the codes of shared functions and each branch of a condition", () => {
    expect(byKind.get("line")).toEqual(
      expect.arrayContaining(["insertion-anchor-not-found", "lines-removed", "line-replaced"]),
    );
    expect(byKind.get("container_volume")).toContain("in-place-update-unsupported");
    expect(byKind.get("link")).not.toContain("lines-removed");
    expect(common).toEqual(expect.arrayContaining(["host-read-failed", "insufficient-space"]));
  });

  test("have a case for each kind that can report them", () => {
    expect(
      reportable.filter((pair) => !tested.includes(pair) && !excused.includes(pair)),
      advice,
    ).toEqual([]);
  });

  test("have at least one case if all kinds report them in the same way", () => {
    const isCommonCase = (wanted: string) =>
      cases.some(({ kind, code }) => code === wanted && !byKind.get(kind)?.includes(code));
    expect(
      common.filter((code) => !isCommonCase(code)),
      advice,
    ).toEqual([]);
  });

  test("are only listed as impossible if the kind inherits them and has no case", () => {
    expect(excused.filter((pair) => !reportable.includes(pair) || tested.includes(pair))).toEqual([]);
  });
});

describe("a diagnostic case", () => {
  const define = "const triggers = defineDiagnosticCases(lab);";
  const call = 'triggers("line", "a-b", {});';
  const inLab = (body: string) => `describeLab("a", () => { ${define} ${body} });`;

  test.each([
    ["in a lab suite", inLab(call)],
    ["in a nested suite with options", inLab(`describe("b", { timeout: 1000 }, () => { ${call} });`)],
    ["on the virtual machine", `describeVm("a", () => { describe("b", () => { ${define} ${call} }); });`],
  ])("counts %s", (_, text) => {
    expect(findCases(text)).toEqual([{ kind: "line", code: "a-b" }]);
  });

  test.each([
    ["in a comment", inLab(`/*\n${call}\n*/`)],
    ["under a condition", inLab(`if (isEnabled) ${call}`)],
    ["after an early return", inLab(`if (!isEnabled) return; ${call}`)],
    ["in a function that may not be called", inLab(`const later = () => { ${call} };`)],
    ["in a skipped suite", inLab(`describe.skip("b", () => { ${call} });`)],
    ["in a suite with the option skip", inLab(`describe("b", { skip: true }, () => { ${call} });`)],
    ["if another function has the name", inLab(`describe("b", () => { const triggers = noop; ${call} });`)],
  ])("does not count %s", (_, text) => {
    expect(findCases(text)).toEqual([]);
  });
});
