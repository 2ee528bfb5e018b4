/** Checks that a test triggers each diagnostic code of each kind through a real plan or apply. See docs/dev/diagnostic-cases.md. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { findCases, findKindCodes } from "../../scripts/kind-codes.mjs";
import { dataSources, kinds } from "../../src/resources/index.ts";

const root = join(import.meta.dirname, "../..");

/** The codes that a kind inherits from a shared function, although its settings rule them out. */
const impossible: readonly (readonly [code: string, kinds: readonly string[], reason: string])[] = [
  [
    "insertion-anchor-not-found",
    ["ini", "json_value", "yaml_value", "toml_value", "hosts_entry"],
    "They have neither insert_after nor insert_before.",
  ],
  ["file-not-found", ["hosts_entry"], "It creates a missing /etc/hosts."],
  ["secret-in-readable-file", ["hosts_entry"], "It has no secret form."],
  ["missing-security-repository", ["package"], "It has no security_only."],
  ["stdin-conflict", ["query"], "It has no stdin."],
  ["lines-removed", ["replace"], 'It has no state = "absent".'],
  ["unsafe-file-overwrite", ["download"], "It has no unsafe_write."],
  ["service-masking-unsupported", ["systemd_unit"], "It cannot mask a unit."],
];

describe("the diagnostic codes of the kinds", () => {
  const { byKind, common } = findKindCodes();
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
