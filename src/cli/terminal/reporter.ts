/**
 * @module Shows every diagnostic once, though it comes from several sources (as an event, with the plan, at the end), and
 * what many hosts have in common once for all of them.
 */
import { isHostLevelDiagnostic } from "../../core/index.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { appendAffectedHosts } from "../../diagnostics/diagnostic.ts";
import { formatPath } from "../../values/path.ts";
import { compareText } from "../../values/set-order.ts";
import type { Terminal } from "./terminal.ts";

export type Reporter = (diagnostics: readonly Diagnostic[]) => void;

export interface ReporterOptions {
  /** Whether of warnings only that is shown what happened and where (`-compact-warnings`). Default false. */
  readonly compact?: boolean;
  /** Whether a host's problem is reported for each of its instances that fail of it, as programs want it. Default false. */
  readonly each?: boolean;
}

export function createReporter(
  terminal: Pick<Terminal, "report">,
  { compact = false, each = false }: ReporterOptions = {},
): Reporter {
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

/** Whether it is about the host of an instance rather than about a setting: all that fail of it say the same. */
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

/** What an error is about is never left out. */
function withoutDetail(diagnostic: Diagnostic): Diagnostic {
  if (diagnostic.severity === "error") return diagnostic;
  const { range: _, ...rest } = diagnostic;
  return { ...rest, detail: "" };
}

/**
 * Warnings that say of several hosts that each cannot be worked with, or the same about the same location, become that of
 * the first host by name, which names the others. Errors stay: each of them has to be dealt with.
 */
export function foldWarnings(diagnostics: readonly Diagnostic[]): Diagnostic[] {
  const groups = new Map<string, Diagnostic[]>();
  for (const diagnostic of diagnostics) {
    const key = getGroupingKey(diagnostic) ?? getDeduplicationKey(diagnostic);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [diagnostic]);
    else group.push(diagnostic);
  }
  return [...groups.values()].map(mergeGroup);
}

/** What warnings of several hosts have in common that become one; undefined where each stands for itself. */
function getGroupingKey({ severity, code, summary, detail, host, range }: Diagnostic): string | undefined {
  if (severity !== "warning" || host === undefined) return undefined;
  if (isHostLevelDiagnostic({ code })) return summary;
  return JSON.stringify([summary, detail, range?.file.name, range?.start]);
}

/** What differs from the first of them has a line of its own: another cause needs another cure. */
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

/** What it says, whichever host and address it is about. */
function normalizeDetail({ host = "-", detail }: Diagnostic): string {
  const isAbout = (word: string): boolean =>
    addressPattern.test(word) || word === host || word.startsWith(`${host}.`) || word.startsWith(`${host}:`);
  return firstLine(detail)
    .split(" ")
    .map((word) => (isAbout(word) ? "…" : word))
    .join(" ");
}

/** IPv4, IPv6, a fingerprint, with what stands around it. */
const addressPattern = /\d{1,3}(?:\.\d{1,3}){3}|^\[?[\da-f]*:[\da-f]*:|^SHA256:/i;
