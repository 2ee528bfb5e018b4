/** @module Renders recorded runs for the terminal, and provides the wording that the other formats share. */

import { formatNameList } from "../../diagnostics/name-list.ts";
import { displayWidth, sanitizeLine } from "../../diagnostics/terminal-text.ts";
import type { ChangeGroup, RunRecord, RunSummary } from "../../engine/history/index.ts";
import { describeFreeze } from "../../host/shell/freeze-file.ts";
import { at } from "../../values/path.ts";
import { describeReason } from "../render/change-description.ts";
import { formatElapsed } from "../render/progress.ts";

/** Renders a table with one row for each run. */
export const renderRunList = (runs: readonly RunSummary[]): string =>
  renderTable([
    ["ID", "STARTED", "USER", "OPERATION", "STATUS", "HOSTS", "CHANGES", "COMMIT", "REASON OR SUBJECT"],
    ...runs.map((run) => [
      run.id,
      formatLocalTime(run.started),
      run.user,
      run.operation,
      run.status,
      String(run.hosts),
      String(Object.values({ ...run.results, skipped: 0 }).reduce((sum, count) => sum + count, 0)),
      abbreviateCommit(run) ?? "-",
      run.reason ?? run.git?.subject ?? "-",
    ]),
  ]);

const abbreviateCommit = ({ git }: RunSummary): string | undefined =>
  git && `${git.commit.slice(0, 7)}${git.dirty ? "-dirty" : ""}`;

/**
 * Renders a run and a table of its changes.
 * @param isExpanded whether to name every host and path instead of abbreviating long lists
 */
export function renderRun({ summary, changes = [] }: RunRecord, isExpanded: boolean): string {
  const details = listRunDetails(summary, formatLocalTime).map(([name, text]) => [`${name}:`, text]);
  const table = changes.length === 0 ? "" : `\n${renderChanges(changes, isExpanded)}`;
  return `${renderTable([["Run:", summary.id], ...details])}${table}`;
}

/** Yields a heading and a table of changes for each run, or a message that the history has no such runs. */
export async function* renderChangeList(
  records: AsyncIterable<RunRecord>,
  isExpanded: boolean,
  historyName: string,
): AsyncGenerator<string> {
  let isFirst = true;
  for await (const { summary: run, changes = [] } of records) {
    if (!isFirst) yield "\n";
    isFirst = false;
    const heading = [run.id, formatLocalTime(run.started), run.user, run.operation, run.status];
    // The commit does not determine what an ad hoc command does.
    const cause = run.operation === "run" ? run.command : [abbreviateCommit(run), run.git?.subject];
    const origin = [...cause, run.reason && `(${run.reason})`];
    yield renderTable([[...heading, origin.filter(Boolean).join(" ")]]);
    yield renderChanges(changes, isExpanded).replace(/^(?=.)/gm, "  ");
  }
  if (isFirst) yield `No matching changes were found in ${historyName}.\n`;
}

function renderChanges(changes: readonly ChangeGroup[], isExpanded: boolean): string {
  const list = (names: readonly string[] = []) =>
    (isExpanded ? names.join(", ") : formatNameList(names)) || "-";
  const rows = changes.flatMap((group) => {
    const cells = [
      group.step,
      list(group.hosts),
      list(group.paths),
      group.action,
      group.result,
      formatDurations(group),
    ];
    const [first = "", ...more] = listExplanations(group, isExpanded);
    return [[...cells, first], ...more.map((line) => [...cells.map(() => ""), line])];
  });
  return renderTable([["STEP", "HOSTS", "PATHS", "ACTION", "RESULT", "TIME", "REASON"], ...rows]);
}

/** Returns the time of a change, or the range from its fastest to its slowest host. */
function formatDurations({ durations = [] }: ChangeGroup): string {
  const known = durations.filter((duration) => duration !== null);
  if (known.length === 0) return "-";
  const shortest = formatElapsed(known.reduce((a, b) => Math.min(a, b)));
  const longest = formatElapsed(known.reduce((a, b) => Math.max(a, b)));
  return shortest === longest ? longest : `${shortest}-${longest}`;
}

const approvalTexts: Readonly<Record<RunSummary["approval"], string>> = {
  prompt: "confirmed at the prompt",
  "auto-approve": "-auto-approve",
  "saved-plan": "saved plan",
  api: "applied by a program",
  signature: "signed with conn3x runs approve",
  none: "not required",
};

/** Returns the labelled details of a run. Details that the run does not have are omitted. */
export function listRunDetails(
  run: RunSummary,
  formatTime: (time: string) => string,
): readonly (readonly [name: string, text: string])[] {
  const { status, started, finished, git, approval, approver, command } = run;
  const tree = git?.dirty === undefined ? "working tree not checked" : git.dirty ? "dirty" : "clean";
  const details = [
    ["Operation", run.operation],
    ["Status", status === "incomplete" ? "incomplete (the run was killed or is still running)" : status],
    ["Started", formatTime(started)],
    ["Duration", finished && formatElapsed(Date.parse(finished) - Date.parse(started))],
    ["User", `${run.user}@${run.machine}`],
    ["Command", command.length > 0 ? ["conn3x", ...command.map(quoteArgument)].join(" ") : undefined],
    ["Reason", run.reason],
    ["Commit", git && `${git.commit} (${tree})`],
    ["Subject", git?.subject],
    [
      "Approval",
      `${approvalTexts[approval] ?? approval}${approver === undefined ? "" : `, approved by ${approver}`}`,
    ],
    ["Engine", `${run.engine}, Conn3x ${run.version}, workspace ${run.workspace}`],
    [
      "Changes",
      Object.entries(run.results)
        .map(([result, count]) => `${count} ${result}`)
        .join(", ") || "none",
    ],
    ...run.errors.map((error) => ["Error", error] as const),
  ] as const;
  return details.flatMap(([name, text]) => (text === undefined ? [] : [[name, text] as const]));
}

/** Describes why a change was planned, in the words of the plan. The result is empty if no reason is recorded. */
export function describeReasons({
  reasons = [],
  movedFrom,
}: Pick<ChangeGroup, "reasons" | "movedFrom">): string {
  const describeTriggers = (steps: readonly string[]): string =>
    `${steps.length === 0 ? "its triggers" : formatNameList(steps)} changed`;
  const clauses = reasons.map(
    ({ settings = [], ...reason }) =>
      describeReason({ ...reason, paths: settings.map((name) => at(name)) }, describeTriggers) ??
      (reason.kind === "create"
        ? "the step is new"
        : reason.kind === "destroy"
          ? "destroy was requested"
          : reason.kind),
  );
  return formatNameList([
    ...new Set([...clauses, ...(movedFrom === undefined ? [] : [`it was moved from ${movedFrom}`])]),
  ]);
}

/** Returns a line with the reasons for a change and its error or freeze, followed by the lines of its details and copies. */
export function listExplanations(group: ChangeGroup, isExpanded = true): readonly string[] {
  const sentences = [describeReasons(group), group.error, group.freeze && describeFreeze(group.freeze)];
  return [
    sentences.filter(Boolean).join(". "),
    ...(group.details ?? []),
    ...describeCopies(group, isExpanded),
  ].filter(Boolean);
}

/** The number of copies that are listed for one step without `-expand`. */
const maxListedCopies = 10;

function describeCopies({ copies = [] }: ChangeGroup, isExpanded: boolean): readonly string[] {
  const shown = isExpanded ? copies : copies.slice(0, maxListedCopies);
  const lines = shown.map(({ host, id, path }) => `copy ${id} of ${path}${host ? ` on ${host}` : ""}`);
  return shown.length === copies.length
    ? lines
    : [...lines, `and ${copies.length - shown.length} more copies`];
}

const quoteArgument = (argument: string): string =>
  /^(?:[\w@%+=:,./-]|\(hidden\))+$/.test(argument) ? argument : `'${argument.replaceAll("'", "'\\''")}'`;

export function formatLocalTime(time: string): string {
  const date = new Date(time);
  const shifted = new Date(date.getTime() - date.getTimezoneOffset() * 60_000);
  return shifted.toISOString().slice(0, 19).replace("T", " ");
}

/** The widest that a column is padded to, so that one long list of hosts does not widen every row. */
const maxColumnWidth = 80;

export function renderTable(rows: readonly (readonly string[])[]): string {
  const cells = rows.map((row) => row.map(sanitizeLine).map((text) => ({ text, width: displayWidth(text) })));
  const widths = cells[0]!.map((_, column) =>
    cells.reduce((widest, row) => Math.max(widest, Math.min(row[column]!.width, maxColumnWidth)), 0),
  );
  const pad = ({ text, width }: (typeof cells)[number][number], column: number): string =>
    text + " ".repeat(Math.max(0, widths[column]! - width));
  return cells.map((row) => `${row.map(pad).join("  ").trimEnd()}\n`).join("");
}
