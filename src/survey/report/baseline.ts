/** @module Reads, updates and formats the baseline, a committed file with the accepted findings and the surveyed paths. */

import { join, posix } from "node:path";
import { decodeText } from "../../diagnostics/decode-text.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { readRegular } from "../../platform/files/read-regular.ts";
import { toUnicodeEscape } from "../../values/lexical-rules.ts";
import { compareText } from "../../values/set-order.ts";
import { defaultWorkspace } from "../../values/urn.ts";
import type { Finding, SurveyScope } from "../index.ts";
import type { ComparedFinding, HostFindings } from "./host-findings.ts";

/** The fields of an accepted finding, in the order of the file. The detail is stored only for its reviewers. */
const storedFields = ["category", "name", "detail", "fingerprint"] as const;

type AcceptedFinding = Pick<Finding, (typeof storedFields)[number]>;

/** The findings that are accepted on exactly these hosts. */
interface AcceptedGroup {
  readonly hosts: readonly string[];
  readonly findings: readonly AcceptedFinding[];
}

export interface Baseline extends SurveyScope {
  readonly accepted: readonly AcceptedGroup[];
}

export type BaselineResult =
  | { readonly baseline: Baseline; readonly problem?: undefined }
  | { readonly baseline?: undefined; readonly problem: Diagnostic };

const formatVersion = 1;

/** Returns the path of a workspace's baseline in a configuration directory. */
export const getBaselinePath = (directory: string, workspace: string): string =>
  join(directory, `unmanaged-baseline${workspace === defaultWorkspace ? "" : `-${workspace}`}.json`);

/** Reads a baseline, and adds the paths of `scope` to it. A missing file is an empty baseline. */
export async function readBaseline(path: string, scope: SurveyScope): Promise<BaselineResult> {
  const refuse = (reason: string): BaselineResult => ({
    problem: errorDiagnostic(
      "invalid-baseline",
      "Invalid baseline",
      `${path}: ${reason} Restore the file from version control, or delete it and run "conn3x drift -unmanaged -accept".`,
    ),
  });
  let content: unknown = { format_version: formatVersion };
  try {
    content = JSON.parse(decodeText(await readRegular(path)));
  } catch (error) {
    if (error instanceof SyntaxError) return refuse(`The file is not valid JSON (${error.message}).`);
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") return refuse(systemErrorSentence(error));
  }
  const { format_version: version, include = [], exclude = [], accepted = [], ...others } = Object(content);
  if (version !== formatVersion)
    return refuse(`This version of Conn3x requires a "format_version" of ${formatVersion}.`);
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) return refuse(`The property ${JSON.stringify(unknown)} is not supported.`);
  if (![include, exclude].every((paths) => isListOf(paths, (one) => isString(one) && one.startsWith("/"))))
    return refuse('"include" and "exclude" must be lists of absolute paths.');
  if (!isListOf(accepted, isGroup))
    return refuse(
      `Each item of "accepted" must have the lists "hosts" and "findings", and each finding the strings ${storedFields.join(", ")}.`,
    );
  return {
    baseline: {
      include: normalizePaths([...include, ...scope.include]),
      exclude: normalizePaths([...exclude, ...scope.exclude]),
      accepted,
    },
  };
}

const isString = (value: unknown): value is string => typeof value === "string";

const isListOf = (value: unknown, isItem: (item: unknown) => boolean): boolean =>
  Array.isArray(value) && value.every(isItem);

const isGroup = (group: unknown): boolean =>
  isListOf(Object(group).hosts, isString) &&
  isListOf(Object(group).findings, (one) => storedFields.every((field) => isString(Object(one)[field])));

const sortDistinct = (strings: readonly string[]): readonly string[] =>
  [...new Set(strings)].sort(compareText);

const normalizePaths = (paths: readonly string[]) => sortDistinct(paths.map((path) => posix.resolve(path)));

/** Returns the key of the object that a finding describes, which is the same on all hosts. */
export const getObjectKey = ({ category, name }: AcceptedFinding): string => JSON.stringify([category, name]);

/** Returns a function that compares the findings of a host with the baseline. Equal results share one object. */
export function createBaselineComparison({
  accepted,
}: Baseline): (host: string, findings: readonly Finding[]) => readonly ComparedFinding[] {
  const memberships = accepted.flatMap(({ hosts, findings }) => hosts.map((host) => ({ host, findings })));
  const byHost = Map.groupBy(memberships, ({ host }) => host);
  const shared = new Map<string, ComparedFinding>();
  return (host, findings) => {
    const known = Map.groupBy(byHost.get(host)?.flatMap((one) => one.findings) ?? [], getObjectKey);
    return findings.map((finding) => {
      const versions = known.get(getObjectKey(finding));
      const isAccepted = versions?.some(({ fingerprint }) => fingerprint === finding.fingerprint);
      const key = JSON.stringify({
        ...finding,
        status: isAccepted ? "accepted" : versions ? "changed" : "new",
      });
      // The parsed copy has its own strings. A substring would keep the host's whole response in memory.
      return shared.getOrInsertComputed(key, () => JSON.parse(key));
    });
  };
}

/** Replaces the accepted findings of the surveyed hosts with their current ones. Other hosts keep their entries. */
export function acceptFindings(baseline: Baseline, surveys: readonly HostFindings[]): Baseline {
  const surveyed = new Set(surveys.map(({ host }) => host));
  const entries = new Map<string, { readonly finding: AcceptedFinding; readonly hosts: string[] }>();
  const add = (host: string, findings: readonly AcceptedFinding[]): void => {
    for (const finding of findings) {
      const key = formatFinding(finding);
      entries.getOrInsertComputed(key, () => ({ finding, hosts: [] })).hosts.push(host);
    }
  };
  for (const { hosts, findings } of baseline.accepted)
    for (const host of hosts) if (!surveyed.has(host)) add(host, findings);
  for (const { host, findings } of surveys) add(host, findings);
  const sorted = [...entries]
    .sort(([a], [b]) => compareText(a, b))
    .map(([, { finding, hosts }]) => ({ finding, hosts: sortDistinct(hosts) }));
  const accepted = [...Map.groupBy(sorted, ({ hosts }) => JSON.stringify(hosts))]
    .sort(([a], [b]) => compareText(a, b))
    .map(([, group]) => ({ hosts: group[0]!.hosts, findings: group.map(({ finding }) => finding) }));
  return { ...baseline, accepted: accepted.sort((a, b) => b.hosts.length - a.hosts.length) };
}

/** Formats a baseline as JSON with one line for each path, host and finding, so that its diffs are easy to review. */
export function formatBaseline({ include, exclude, accepted }: Baseline): string {
  const groups = accepted.map(
    ({ hosts, findings }) => `{
      "hosts": ${formatList(hosts.map(quote), "      ")},
      "findings": ${formatList(findings.map(formatFinding), "      ")}
    }`,
  );
  return `{
  "format_version": ${formatVersion},
  "include": ${formatList(include.map(quote), "  ")},
  "exclude": ${formatList(exclude.map(quote), "  ")},
  "accepted": ${formatList(groups, "  ")}
}
`;
}

const formatList = (items: readonly string[], indent: string): string =>
  items.length === 0 ? "[]" : `[\n${items.map((item) => `${indent}  ${item}`).join(",\n")}\n${indent}]`;

const formatFinding = (finding: AcceptedFinding): string =>
  `{ ${storedFields.map((field) => `"${field}": ${quote(finding[field])}`).join(", ")} }`;

/** Quotes a string in printable ASCII, so that a host cannot mislead a reviewer with invisible characters. */
const quote = (text: string): string => JSON.stringify(text).replace(/[^ -~]/g, toUnicodeEscape);
