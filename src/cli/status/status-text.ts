/** @module Renders the status of a workspace for the terminal, and provides the wording that the other formats share. */

import type { Colors } from "picocolors/types";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { formatAge } from "../../diagnostics/format-age.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import { sanitizeLine, wrapToString } from "../../diagnostics/terminal-text.ts";
import {
  countHosts,
  type Finding,
  findingStates,
  type HostState,
  type HostStatus,
  hostStates,
} from "../../engine/history/index.ts";
import type { RunFilterOptions } from "../../engine/index.ts";
import type { CheckResult, CheckStatus, ScheduleTiming } from "../../fleet/index.ts";
import { renderTable } from "../history/record-text.ts";
import { formatHostCount } from "../render/unrefreshed-hosts.ts";
import type { WorkspaceStatus } from "./workspace-status.ts";

export const noChecksText = 'No drift check has been recorded. To check the hosts, run "conn3x drift".';

export const countColumns = ["hosts", "ok", ...findingStates] as const;

const maxFindings = 20;
const maxHosts = 20;

interface StatusStyle {
  readonly colors: Colors;
  readonly width: number;
  readonly isExpanded: boolean;
}

/** Renders the hosts and the schedules. Unless it is expanded, the length does not depend on the number of hosts. */
export function renderStatus(status: WorkspaceStatus, now: Date, style: StatusStyle): string {
  const { colors, width, isExpanded } = style;
  const wrap = (text: string): string => `${wrapToString(text, width)}\n`;
  const renderDiagnostic = ({ severity, summary, detail }: Diagnostic): string => {
    const label = severity === "error" ? colors.red("Error:") : colors.yellow("Warning:");
    return wrap(`${label} ${sanitizeLine(`${summary}. ${detail.replace(/\s+/g, " ")}`)}`);
  };
  return [
    wrap(colors.bold(describeHosts(status.hosts))),
    ...status.diagnostics.map(renderDiagnostic),
    ...renderHosts(status.hosts, now, style),
    ...(status.recentChecks.length === 0 ? [wrap(noChecksText)] : []),
    ...status.schedules.flatMap((check) => [
      wrap(colors.bold(sanitizeLine(`${check.name}: ${describeResult(check)}`))) +
        wrap(sanitizeLine(describeTimes(check, (time) => formatAge(time, now)))),
      ...check.diagnostics.map(renderDiagnostic),
      ...(check.result === undefined ? [] : renderTables(check.result, isExpanded)),
    ]),
  ].join("\n");
}

const formatState = (state: HostState): string => (state === "uninspected" ? "not inspected" : state);

/** Returns a sentence such as `3 hosts: 1 failed, 2 ok.` */
export function describeHosts(hosts: readonly HostStatus[]): string {
  const groups = Map.groupBy(hosts, ({ state }) => state);
  const counts = hostStates.flatMap((state) =>
    groups.has(state) ? `${groups.get(state)!.length} ${formatState(state)}` : [],
  );
  // A drift check cannot tell whether a failed change is still wanted (voxpupuli/puppetboard#709).
  const behind = groups.get("ok")?.filter(({ problems }) => problems.length > 0).length ?? 0;
  const caveat = behind > 0 ? ` (${behind} with an unsuccessful last apply)` : "";
  return hosts.length === 0
    ? "No hosts were found."
    : `${formatHostCount(hosts.length)}: ${counts.join(", ")}${caveat}.`;
}

function renderHosts(
  hosts: readonly HostStatus[],
  now: Date,
  { width, isExpanded }: StatusStyle,
): readonly string[] {
  if (hosts.length === 0) return [];
  const shown = isExpanded ? hosts : hosts.slice(0, maxHosts);
  const rows = shown.map(({ name, state, lastApply, lastCheck }) => [
    name,
    formatState(state),
    lastApply ? `${formatAge(lastApply.started, now)}, ${lastApply.result}` : "-",
    lastApply?.id ?? "-",
    lastCheck ? formatAge(lastCheck.started, now) : "-",
  ]);
  const problems = shown.flatMap(({ name, problems }) => problems.map((problem) => ({ name, ...problem })));
  const causes = [...Map.groupBy(problems, ({ step, reason }) => `${step} ${reason}`).values()].map(
    (group) => {
      const names = group.map(({ name }) => name);
      const line = `${group[0]!.step} on ${isExpanded ? names.join(", ") : formatNameList(names)}: ${group[0]!.reason}`;
      return `${wrapToString(sanitizeLine(line), width - 2).replaceAll("\n", "\n  ")}\n`;
    },
  );
  const listed = isExpanded ? causes : causes.slice(0, maxFindings);
  const isShortened = shown.length < hosts.length || listed.length < causes.length;
  return [
    renderTable([["HOST", "STATE", "LAST APPLY", "RUN", "LAST CHECK"], ...rows]),
    listed.join(""),
    isShortened ? "Some hosts or causes are not shown. Use -expand to list all.\n" : "",
  ].filter((part) => part !== "");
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

const runStatusTexts = {
  unfinished: "has not finished",
  succeeded: "has succeeded",
  failed: "has not succeeded",
  skipped: "was skipped",
};

/** Returns a sentence such as `2 drifted, 1 unreachable of 40 hosts.` It never claims more than the check has shown. */
export function describeResult({ schedule, progress, result, isOlderThanApply }: CheckStatus): string {
  if (schedule.procedure !== undefined)
    return `The procedure "${schedule.procedure.name}" ${progress.lastRun ? runStatusTexts[progress.lastRun.status] : "has not run yet"}.`;
  if (result === undefined) return "No check has ended yet.";
  const counts = countHosts(result);
  const states = findingStates.filter((state) => counts[state] > 0);
  const [hosts, when] = [formatHostCount(counts.hosts), isOlderThanApply ? ", before the last apply" : ""];
  if (states.length > 0)
    return `${states.map((state) => `${counts[state]} ${state}`).join(", ")} of ${hosts}${when}.`;
  if (result.errors.length > 0) return `The check failed${when}.`;
  return result.findings.length > 0
    ? `Findings in resources outside circuits${when}.`
    : `No drift on ${hosts}${when}${result.uninspected ? `, but steps on ${formatHostCount(result.uninspected.length)} were not inspected` : ""}.`;
}

/** Describes when the hosts were checked, and when they will be. */
export function describeTimes(
  { schedule, result, progress }: CheckStatus,
  formatTime: (time: string) => string,
): string {
  const { lastSuccess, lastRun } = progress;
  const success =
    lastSuccess === undefined
      ? "No check has succeeded."
      : `The last success was ${formatTime(lastSuccess)}.`;
  const selection = formatSelection(schedule);
  return [
    result && `Checked ${formatTime(result.finished)} by run ${result.id}.`,
    lastRun && `Run ${lastRun.id} ${lastRun.reason ? "was due" : "started"} ${formatTime(lastRun.started)}.`,
    lastRun?.reason,
    result && result.errors.length > 0 && success,
    `Scheduled ${formatTiming(schedule.timing)}${selection && ` with ${selection}`}.`,
  ]
    .filter((sentence) => sentence)
    .join(" ");
}

const units = [
  ["h", 3_600_000],
  ["m", 60_000],
  ["s", 1000],
] as const;

export function formatTiming(timing: ScheduleTiming): string {
  if ("cron" in timing) return `at "${timing.cron}"`;
  const [unit, size] = units.find(([, one]) => timing.every % one === 0) ?? units[2];
  return `every ${timing.every / size}${unit}`;
}

/** Converts a selection back to command-line options. */
export const listSelectionArguments = (selection: RunFilterOptions): readonly string[] =>
  Object.entries(selection).flatMap(([name, values]: [string, RunFilterOptions[keyof RunFilterOptions]]) => {
    const option = `-${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    if (!values) return [];
    if (values === true) return [option];
    if (typeof values === "string") return [`${option}=${values}`];
    return values.map((value) => `${option}=${value}`);
  });

export const formatSelection = ({ selection, surveysHosts }: CheckStatus["schedule"]): string =>
  [...listSelectionArguments(selection), ...(surveysHosts ? ["-unmanaged"] : [])].join(" ");
