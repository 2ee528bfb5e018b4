/** @module Formats the report of a migration, for the terminal and as Markdown. */
import { sanitizeLine, wrap } from "../../diagnostics/terminal-text.ts";
import { describeTask } from "../project/task.ts";
import { locate, type YamlNode } from "../project/yaml-node.ts";
import { type DifferenceName, differences, routineDifferences } from "./differences.ts";
import type { Outcome, Outcomes, Status } from "./outcomes.ts";
import { rankCauses } from "./rank-causes.ts";

export const reportFile = "MIGRATION.md";

const statuses: readonly Status[] = ["translated", "different", "placeholder", "manual", "left out"];
const countTitles = [
  "Role or playbook",
  "Tasks",
  "Translated",
  "Different",
  "Placeholder",
  "Manual",
  "Left out",
];

const sortOutcomes = ({ all }: Outcomes): readonly Outcome[] =>
  all.toSorted((a, b) =>
    a.task.source === b.task.source
      ? a.task.line - b.task.line
      : a.task.source.name < b.task.source.name
        ? -1
        : 1,
  );

/** Returns one row for each role, and a total if there are several. Tasks that are left out do not count as tasks. */
function countOutcomes(outcomes: readonly Outcome[]): readonly (readonly string[])[] {
  const toRow = (name: string, own: readonly Outcome[]) => {
    const counts = statuses.map((status) => own.filter((one) => one.status === status).length);
    return [name, own.length - counts.at(-1)!, ...counts].map(String);
  };
  const owners = [...new Set(outcomes.map(({ owner }) => owner))];
  const rows = owners.map((owner) =>
    toRow(
      owner,
      outcomes.filter((one) => one.owner === owner),
    ),
  );
  return owners.length > 1 ? [...rows, toRow("Total", outcomes)] : rows;
}

/** Returns the routine differences or the others, each with its tasks. The tasks of placeholders are listed as causes. */
const listDifferences = (outcomes: readonly Outcome[], isRoutine: boolean) =>
  (Object.keys(differences) as DifferenceName[])
    .filter((name) => routineDifferences.has(name) === isRoutine && name !== "manual-value")
    .sort()
    .map((name) => ({
      name,
      own: outcomes.filter((one) => one.status !== "manual" && one.differences.has(name)),
    }))
    .filter(({ own }) => own.length > 0);

/** The number of tasks that the report names for one cause. */
const maximumExamples = 5;

const listExamples = (
  tasks: readonly YamlNode[],
  describe: (task: YamlNode) => string,
): readonly string[] => [
  ...tasks.slice(0, maximumExamples).map(describe),
  ...(tasks.length > maximumExamples ? [`and ${tasks.length - maximumExamples} more`] : []),
];

/** Formats the counts, the causes of manual work, the differences and the notes. */
export function formatTerminalReport(all: Outcomes, width: number): string {
  const outcomes = sortOutcomes(all);
  const rows = [countTitles, ...countOutcomes(outcomes)].map((row) => row.map(sanitizeLine));
  const widths = countTitles.map((_, at) => Math.max(...rows.map((row) => row[at]!.length)));
  const indent = (text: string, depth: number) =>
    wrap(sanitizeLine(text), Math.max(40, width - depth)).map((line) => " ".repeat(depth) + line);
  const describe = (task: YamlNode) => `${locate(task)}: ${describeTask(task)}`;
  const different = listDifferences(outcomes, false).flatMap(({ name, own }) => [
    ...indent(`${name}: ${differences[name]}`, 2),
    ...own.flatMap((one) => [
      ...indent(describe(one.task), 4),
      ...[...one.differences.get(name)!].flatMap((detail) => indent(detail, 6)),
    ]),
  ]);
  const routine = listDifferences(outcomes, true).map(({ name, own }) => `${name} (${own.length})`);
  const causes = rankCauses(all, outcomes).flatMap(({ remedy, reason, tasks }) => [
    ...indent(`${tasks.length} ${tasks.length === 1 ? "task" : "tasks"}, ${remedy}: ${reason}`, 2),
    ...listExamples(tasks, describe).flatMap((line) => indent(line, 4)),
  ]);
  const sections = [
    ["Manual work and placeholders, by the number of affected tasks:", causes],
    ["Differences:", different],
    [
      `Routine differences, which ${reportFile} explains:`,
      routine.length > 0 ? indent(routine.join(", "), 2) : [],
    ],
    ["Notes:", [...all.notes].flatMap((note) => indent(note, 2))],
  ] as const;
  const table = rows.map((row) =>
    row.map((cell, at) => (at === 0 ? cell.padEnd(widths[at]!) : cell.padStart(widths[at]!))).join("  "),
  );
  return `${[table, ...sections.flatMap(([title, lines]) => (lines.length > 0 ? [[title, ...lines]] : []))].map((lines) => lines.join("\n")).join("\n\n")}\n`;
}

/** Escapes text from the project, so that it cannot add links, images or HTML to the report. */
export const escapeMarkdown = (text: string): string =>
  sanitizeLine(text).replace(/[\\|[\]<>*`]|(?<!\w)_|&(?=#?\w+;)/g, "\\$&");

const formatTable = (titles: readonly string[], rows: readonly (readonly string[])[]): string =>
  [titles, titles.map(() => "---"), ...rows].map((row) => `| ${row.join(" | ")} |`).join("\n");

/** Formats a report that lists every task. */
export function formatMarkdownReport(all: Outcomes): string {
  const outcomes = sortOutcomes(all);
  const formatDifference = ([name, sentences]: [string, ReadonlySet<string>]) =>
    sentences.size === 0 ? `\`${name}\`` : `\`${name}\`: ${escapeMarkdown([...sentences].join(" "))}`;
  const toRow = ({ task, status, steps, reason, differences: own }: Outcome) => [
    escapeMarkdown(locate(task)),
    escapeMarkdown(describeTask(task)),
    status,
    [...steps].map((name) => `\`${name}\``).join(", "),
    status !== "manual" && own.size > 0
      ? [...own].map(formatDifference).join(", ")
      : escapeMarkdown(reason ?? ""),
  ];
  const formatSection = (title: string, titles: readonly string[], rows: readonly (readonly string[])[]) =>
    rows.length > 0 ? [`## ${title}`, formatTable(titles, rows)] : [];
  const formatLocations = (tasks: readonly YamlNode[]) =>
    escapeMarkdown(listExamples(tasks, locate).join(", "));
  const owners = [...new Set(outcomes.map(({ owner }) => owner))];
  const sections = [
    "# Migration report",
    "A translated task has the same effect as in Ansible. A different task has a named difference that you should review. A manual task makes `conn3x validate` fail until you replace its `manual` block. So does a task with a placeholder, until you replace the call of `manual` with a value. A task that is left out never runs, and is not counted under Tasks.",
    formatTable(
      countTitles,
      countOutcomes(outcomes).map((row) => row.map(escapeMarkdown)),
    ),
    ...formatSection(
      "Manual work and placeholders",
      ["Tasks", "Remedy", "Cause", "Locations"],
      rankCauses(all, outcomes).map(({ remedy, reason, tasks }) => [
        String(tasks.length),
        escapeMarkdown(remedy),
        escapeMarkdown(reason),
        formatLocations(tasks),
      ]),
    ),
    ...(all.notes.size > 0
      ? ["## Notes", [...all.notes].map((note) => `- ${escapeMarkdown(note)}`).join("\n")]
      : []),
    ...formatSection(
      "Differences",
      ["Name", "Tasks", "Explanation", "Locations"],
      listDifferences(outcomes, false).map(({ name, own }) => [
        `\`${name}\``,
        String(own.length),
        differences[name],
        formatLocations(own.map(({ task }) => task)),
      ]),
    ),
    ...formatSection(
      "Routine differences",
      ["Name", "Tasks", "Explanation"],
      listDifferences(outcomes, true).map(({ name, own }) => [
        `\`${name}\``,
        String(own.length),
        differences[name],
      ]),
    ),
    ...owners.flatMap((owner) => [
      `## ${escapeMarkdown(owner)}`,
      formatTable(
        ["Location", "Task", "Result", "Steps", "Details"],
        outcomes.filter((one) => one.owner === owner).map(toRow),
      ),
    ]),
  ];
  return `${sections.join("\n\n")}\n`;
}
