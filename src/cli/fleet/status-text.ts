/** @module Renders the status of a fleet for the terminal, and provides the wording that the other formats share. */

import type { Colors } from "picocolors/types";
import { formatNameList } from "../../diagnostics/name-list.ts";
import { sanitizeLine, wrapToString } from "../../diagnostics/terminal-text.ts";
import type { RunFilterOptions } from "../../engine/index.ts";
import {
  type CheckResult,
  type CheckStatus,
  countHosts,
  type Finding,
  findingStates,
  type ScheduleTiming,
} from "../../fleet/index.ts";
import { renderTable } from "../history/record-text.ts";
import { formatHostCount } from "../render/unrefreshed-hosts.ts";

export const noChecksText =
  'No drift check has been recorded. Run "conn3x drift", or create a schedule with "conn3x schedules set NAME -every=1h".';

export const countColumns = ["hosts", "ok", ...findingStates] as const;

const maxFindings = 20;

/** Renders one schedule with its latest result. Unless it is expanded, its length does not depend on the number of hosts. */
export function renderCheck(
  check: CheckStatus,
  now: Date,
  {
    colors,
    width,
    isExpanded,
  }: { readonly colors: Colors; readonly width: number; readonly isExpanded: boolean },
): string {
  const { name, result, diagnostics } = check;
  const wrap = (text: string): string => `${wrapToString(text, width)}\n`;
  const parts = [
    wrap(colors.bold(`${name}: ${describeResult(check)}`)) +
      wrap(describeTimes(check, (time) => formatAge(time, now))),
    ...diagnostics.map(({ severity, summary, detail }) => {
      const label = severity === "error" ? colors.red("Error:") : colors.yellow("Warning:");
      return wrap(`${label} ${sanitizeLine(`${summary}. ${detail.replace(/\s+/g, " ")}`)}`);
    }),
    ...(result === undefined ? [] : renderTables(result, isExpanded)),
  ];
  return parts.join("\n");
}

function renderTables(result: CheckResult, isExpanded: boolean): readonly string[] {
  const circuits = result.circuits.map(({ circuit }) => {
    const counts = countHosts(result, circuit);
    return [formatCircuit(circuit), ...countColumns.map((column) => String(counts[column]))];
  });
  const shown = isExpanded ? result.findings : result.findings.slice(0, maxFindings);
  const findings = shown.map((finding) => [
    ...[finding.state, formatSubject(finding), finding.reason],
    (isExpanded ? finding.hosts.join(", ") : formatNameList(finding.hosts)) || "-",
  ]);
  const omitted = result.findings.length - shown.length;
  const tables = [
    [["CIRCUIT", ...countColumns.map((column) => column.toUpperCase())], ...circuits],
    [["STATE", "STEP", "REASON", "HOSTS"], ...findings],
  ];
  return [
    ...tables.filter((rows) => rows.length > 1).map(renderTable),
    ...(omitted > 0
      ? [`Showing ${shown.length} of ${result.findings.length} findings. Use -expand to list all.\n`]
      : []),
  ];
}

export const formatCircuit = (circuit: string): string => circuit || "(unknown)";

export const formatSubject = ({ step, circuit }: Finding): string => step ?? formatCircuit(circuit);

/** Returns a sentence such as `2 drifted, 1 unreachable of 40 hosts.` It never claims more than the check has shown. */
export function describeResult({ result, isOlderThanApply }: CheckStatus): string {
  if (result === undefined) return "No check has ended yet.";
  const counts = countHosts(result);
  const states = findingStates.filter((state) => counts[state] > 0);
  const [hosts, when] = [formatHostCount(counts.hosts), isOlderThanApply ? ", before the last apply" : ""];
  if (states.length > 0)
    return `${states.map((state) => `${counts[state]} ${state}`).join(", ")} of ${hosts}${when}.`;
  if (result.errors.length > 0) return `The check failed${when}.`;
  return result.findings.length > 0
    ? `Findings in resources outside circuits${when}.`
    : `No drift on ${hosts}${when}.`;
}

/** Describes when the hosts were checked, and when they will be. */
export function describeTimes(
  { schedule, result, progress }: CheckStatus,
  formatTime: (time: string) => string,
): string {
  const { lastSuccess } = progress;
  const success =
    lastSuccess === undefined
      ? "No check has succeeded."
      : `The last success was ${formatTime(lastSuccess)}.`;
  const selection = schedule && formatSelection(schedule.selection);
  return [
    result &&
      `Checked ${formatTime(result.finished)} by ${schedule === undefined ? "conn3x drift" : `run ${result.id}`}.`,
    result && result.errors.length > 0 && success,
    schedule && `Scheduled ${formatTiming(schedule.timing)}${selection && ` with ${selection}`}.`,
  ]
    .filter((sentence) => sentence)
    .join(" ");
}

const units = [
  ["h", 3_600_000],
  ["m", 60_000],
  ["s", 1000],
] as const;

function formatAge(time: string, now: Date): string {
  const age = Math.max(0, now.getTime() - Date.parse(time));
  const [unit, size] = ([["d", 86_400_000], ...units] as const).find(([, one]) => age >= 2 * one) ?? units[2];
  return `${Math.floor(age / size)}${unit} ago`;
}

export function formatTiming(timing: ScheduleTiming): string {
  if ("cron" in timing) return `at "${timing.cron}"`;
  const [unit, size] = units.find(([, one]) => timing.every % one === 0) ?? units[2];
  return `every ${timing.every / size}${unit}`;
}

/** Converts a selection back to command-line options. */
export const listSelectionArguments = (selection: RunFilterOptions): readonly string[] =>
  Object.entries(selection).flatMap(([name, values]: [string, boolean | readonly string[]]) => {
    const option = `-${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    if (typeof values === "boolean") return values ? [option] : [];
    return values.map((value) => `${option}=${value}`);
  });

export const formatSelection = (selection: RunFilterOptions): string =>
  listSelectionArguments(selection).join(" ");
