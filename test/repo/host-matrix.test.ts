/** Checks that the list of tested hosts in the documentation equals the matrix that CI runs. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parseSelection } from "../../scripts/ci/selection.mjs";
import { unsupportedKinds } from "../contract/host-matrix.ts";
import { contracts } from "../contract/kinds.ts";
import { defaultProfile, hostProfiles, programProfiles } from "../support/lab/profiles.ts";

const read = (path: string): string => readFileSync(join(import.meta.dirname, "../..", path), "utf8");
const [profiles, unsupported, limits] = read("docs/reference/hosts.md").split(/^## /m);

const listRows = (section = ""): string[] => section.match(/^\| `.*/gm) ?? [];
const formatRow = (...cells: readonly string[]): string => `| ${cells.join(" | ")} |`;
const formatKind = (type: string): string => `\`${type.replace("conn3x_", "")}\``;

test("the page lists every profile with its programs", () => {
  expect(listRows(profiles)).toEqual(
    programProfiles.map((name) => {
      const { system, shell, utilities, sudo, sshServer } = hostProfiles[name].programs;
      return formatRow(`\`${name}\``, system, shell, utilities, sudo, sshServer);
    }),
  );
});

test("the page lists every unsupported kind with its reason", () => {
  expect(listRows(unsupported)).toEqual(
    unsupportedKinds.map(({ profile, type, reason }) =>
      formatRow(`\`${profile}\``, formatKind(type), reason),
    ),
  );
});

test("the page names the kinds that only run on the virtual machine", () => {
  const onVm = [...contracts.values()].filter(({ labTest }) => labTest?.startsWith("../vm/"));
  const named = /^- (.*) need their own kernel/m.exec(limits!)![1]!.match(/`\w+`/g);
  expect(named).toEqual(onVm.map(({ type }) => formatKind(type)).sort());
});

test(".ci/run --all runs the contract suite on every additional profile", () => {
  const listed = parseSelection(["--all"]).queuedJobs.flatMap(({ env }) => env?.CONN3X_TEST_PROFILE ?? []);
  expect([defaultProfile, ...listed]).toEqual(programProfiles);
});
