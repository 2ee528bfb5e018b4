/**
 * @module Formats analyzer findings as SARIF for code scanning services.
 *
 * GitHub additionally requires a location for every result, and paths relative to the repository root. Allowed findings
 * are omitted because GitHub opens alerts even for results with `suppressions`. Source excerpts are omitted because
 * they could contain secrets.
 * Source: https://docs.oasis-open.org/sarif/sarif/v2.1.0/
 */

import { hash } from "node:crypto";
import { relative, sep } from "node:path";
import { hasErrors } from "../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { maskSourceSecrets } from "../../diagnostics/source-masking.ts";
import { formatResourceAddress, parseAddress } from "../../values/address.ts";
import { type ActiveRule, type Finding, getUnallowedFindings, type PlanAnalysisResult } from "../finding.ts";

export interface SarifReportOptions {
  readonly version: string;
  /** The directory that paths are relative to. */
  readonly root: string;
  /** The location to report for findings that have no location in the repository. */
  readonly fallback: SourceRange | undefined;
}

export function buildSarifLog(analysis: PlanAnalysisResult, { version, root, fallback }: SarifReportOptions) {
  const { rules, problems } = analysis;
  const toLocations = (range: SourceRange | undefined, more = {}) =>
    range === undefined ? [] : [{ physicalLocation: physicalLocation(range, root), ...more }];
  const fingerprint = createFingerprinter();
  const results = getUnallowedFindings(analysis).map((finding) => ({
    ruleId: finding.rule.id,
    ruleIndex: rules.indexOf(finding.rule),
    level: finding.severity,
    message: { text: finding.message },
    locations: toLocations(findRangeInRepository(finding, root) ?? fallback, {
      logicalLocations: finding.instances.map(({ address }) => ({
        fullyQualifiedName: address,
        kind: "resource",
      })),
    }),
    partialFingerprints: { "conn3x/v1": fingerprint(finding) },
  }));
  const toolExecutionNotifications = problems
    .map(maskSourceSecrets)
    .map(({ severity, summary, detail, range }) => ({
      level: severity,
      message: { text: `${summary}. ${detail}` },
      locations: toLocations(range),
    }));
  const run = {
    tool: { driver: { name: "conn3x", version, rules: rules.map(toRuleDescriptor) } },
    invocations: [{ executionSuccessful: !hasErrors(problems), toolExecutionNotifications }],
    columnKind: "utf16CodeUnits",
    results,
  };
  return { $schema: "https://json.schemastore.org/sarif-2.1.0.json", version: "2.1.0", runs: [run] };
}

const toRuleDescriptor = ({ id, description, severity, help = description }: ActiveRule) => ({
  id,
  shortDescription: { text: description },
  fullDescription: { text: description },
  help: { text: help, markdown: help },
  defaultConfiguration: { level: severity },
});

/**
 * Returns the innermost source location of a finding that is inside the repository, because code scanning services
 * cannot display other files. For example, a finding inside a module that ships with Conn3x is reported at the `module`
 * block that calls it.
 */
const findRangeInRepository = ({ range, calls }: Finding, root: string): SourceRange | undefined =>
  [range ?? [], calls].flat().find(
    ({ file }) =>
      !relative(root, file.name)
        .split(sep)
        .some((part) => part === ".." || part === "node_modules"),
  );

function physicalLocation({ file, start, end }: SourceRange, root: string) {
  const column = (offset: number): number =>
    offset === 0 ? 1 : offset - file.text.lastIndexOf("\n", offset - 1);
  return {
    artifactLocation: { uri: relative(root, file.name).split(sep).map(encodeURIComponent).join("/") },
    region: {
      startLine: file.lineOf(start),
      startColumn: column(start),
      endLine: file.lineOf(end),
      endColumn: column(end),
    },
  };
}

/**
 * Returns a function that computes a SARIF fingerprint for each finding. Fingerprints do not depend on line numbers or
 * host names. If a rule reports the same setting more than once, a counter keeps the fingerprints unique.
 */
function createFingerprinter(): (finding: Finding) => string {
  const seen = new Map<string, number>();
  return ({ rule, instances: [first], path }) => {
    const address = first && parseAddress(first.address);
    const identity = JSON.stringify([rule.id, address && formatResourceAddress(address), path]);
    seen.set(identity, (seen.get(identity) ?? 0) + 1);
    return `${hash("sha256", identity).slice(0, 32)}:${seen.get(identity)}`;
  };
}
