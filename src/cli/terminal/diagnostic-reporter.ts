/**
 * @module Prints each diagnostic only once, even though the engine may report it during the run, with the plan and
 * again at the end. Identical warnings from several hosts are merged.
 */
import { isHostLevelDiagnostic } from "../../core/index.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { appendAffectedHosts } from "../../diagnostics/diagnostic.ts";
import { formatPath } from "../../values/path.ts";
import { compareText } from "../../values/set-order.ts";
import type { Terminal } from "./terminal.ts";

export type DeduplicatingDiagnosticReporter = (diagnostics: readonly Diagnostic[]) => void;

export interface DiagnosticReporterOptions {
  /** Whether to show only the summary and subject of each warning (`-compact-warnings`). Defaults to false. */
  readonly compact?: boolean;
  /**
   * Whether to repeat a host-level error, such as a connection failure, for every affected resource. JSON output
   * requires this. Defaults to false.
   */
  readonly each?: boolean;
}

/** Creates a function that prints diagnostics and skips any that it has already printed. */
export function createReporter(
  terminal: Pick<Terminal, "report">,
  { compact = false, each = false }: DiagnosticReporterOptions = {},
): DeduplicatingDiagnosticReporter {
  const shown = new Set<string>();
  return (diagnostics) => {
    const fresh = diagnostics.filter((diagnostic) => {
      const { address: _, ...withoutAddress } = diagnostic;
      const key = getDeduplicationKey(!each && isAboutHost(diagnostic) ? withoutAddress : diagnostic);
      return !shown.has(key) && shown.add(key);
    });
    terminal.report(foldWarnings(compact ? fresh.map(withoutDetail) : fresh));
  };
}

/**
 * Checks whether a diagnostic concerns a host rather than a setting. Such a diagnostic is identical for all instances
 * on the host.
 */
const isAboutHost = ({ host, attribute, range }: Diagnostic): boolean =>
  host !== undefined && attribute === undefined && range === undefined;

const getDeduplicationKey = ({
  severity,
  summary,
  detail,
  address,
  host,
  attribute,
  range,
}: Diagnostic): string =>
  JSON.stringify([
    severity,
    summary,
    detail,
    address,
    host,
    formatPath(attribute ?? []),
    range?.file.name,
    range?.start,
  ]);

/** Removes the detail and source range from a warning. Errors are returned unchanged. */
function withoutDetail(diagnostic: Diagnostic): Diagnostic {
  if (diagnostic.severity === "error") return diagnostic;
  const { range: _, ...rest } = diagnostic;
  return { ...rest, detail: "" };
}

/**
 * Merges warnings from different hosts if they report the same host-level failure, or have the same message and source
 * location. The result shows the warning for the alphabetically first host and lists the other hosts. Errors are never
 * merged.
 */
export function foldWarnings(diagnostics: readonly Diagnostic[]): Diagnostic[] {
  const groups = new Map<string, Diagnostic[]>();
  for (const diagnostic of diagnostics) {
    const key = getGroupingKey(diagnostic) ?? getDeduplicationKey(diagnostic);
    groups.getOrInsert(key, []).push(diagnostic);
  }
  return [...groups.values()].map(mergeGroup);
}

/**
 * Returns the key by which warnings from different hosts are merged, or undefined if the diagnostic must stay separate.
 */
function getGroupingKey(diagnostic: Diagnostic): string | undefined {
  const { severity, code, summary, detail, host, range, stepName } = diagnostic;
  if (severity !== "warning" || host === undefined) return undefined;
  if (isHostLevelDiagnostic({ code })) return summary;
  // A failed refresh has no source range, so only the name distinguishes two steps that fail in the same way.
  const step = code === "host-read-failed" ? stepName?.slice(0, -` on ${host}`.length) : undefined;
  return JSON.stringify([summary, detail, range?.file.name, range?.start, step]);
}

/**
 * Merges a group of warnings into one. A host with a different cause is listed on its own line, because it needs a
 * different fix.
 */
function mergeGroup(group: readonly Diagnostic[]): Diagnostic {
  const sorted = [...group].sort((a, b) => compareText(a.host ?? "", b.host ?? ""));
  const first = sorted[0]!;
  const byHost = new Map(sorted.toReversed().map((one) => [one.host, one]));
  byHost.delete(first.host);
  const others = [...byHost.values()].toReversed();
  const isSame = (one: Diagnostic): boolean =>
    firstLine(one.detail) === firstLine(first.detail) || normalizeDetail(one) === normalizeDetail(first);
  const same = others.filter(isSame).map(({ host }) => String(host));
  const detail = same.length === 0 ? first.detail : appendAffectedHosts(first.detail, same);
  const lines = others.filter((one) => !isSame(one)).map(formatHostLine);
  if (lines.length === 0) return same.length === 0 ? first : { ...first, detail };
  return { ...first, detail: `${detail}\n\nOn other hosts:\n${lines.join("\n")}` };
}

const formatHostLine = ({ host, detail }: Diagnostic): string => `    ${host}: ${firstLine(detail)}`;

const firstLine = (detail: string): string => detail.split("\n", 1)[0]!;

/**
 * Returns the first line of a diagnostic's detail, with host names and addresses replaced by a placeholder for
 * comparison.
 */
function normalizeDetail({ host = "-", detail }: Diagnostic): string {
  const isAbout = (word: string): boolean =>
    addressPattern.test(word) || word === host || word.startsWith(`${host}.`) || word.startsWith(`${host}:`);
  return firstLine(detail)
    .split(" ")
    .map((word) => (isAbout(word) ? "…" : word))
    .join(" ");
}

/** Matches a word that contains an IPv4 address, an IPv6 address or a key fingerprint. */
const addressPattern = /\d{1,3}(?:\.\d{1,3}){3}|^\[?[\da-f]*:[\da-f]*:|^SHA256:/i;
