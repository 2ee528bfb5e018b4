/** @module Renders the final output of an apply: the table of failures and the summary line. */

import type { Colors } from "picocolors/types";
import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import { displayWidth, sanitizeText, wrap, wrapToString } from "../../diagnostics/terminal-text.ts";
import {
  type ApplyOutcome,
  type FailedInstance,
  listFrozenHosts,
  type Plan,
  type PlannedChange,
} from "../../engine/index.ts";
import { type AppliedChangeResult, classifyEffect } from "../../engine/json/index.ts";
import { getActionPhase } from "../../revision/handlers/maintenance-change.ts";
import { withKey } from "../../values/address.ts";
import { formatMemberPath } from "../../values/step-name.ts";
import { type HostApplyResults, summarizeHostResults } from "./circuits/host-results.ts";
import { formatResultCounts } from "./circuits/summary-counts.ts";
import { describeSkippedHosts } from "./circuits/targeting-and-rollout-lines.ts";
import { keptCopiesTitle, renderKeptCopies } from "./kept-copies.ts";
import { renderPendingHandlerAdvice } from "./pending-handler-advice.ts";
import { collectHosts, describeUnreadAfterApply } from "./unrefreshed-hosts.ts";

export interface ApplyOutcomeRenderOptions {
  readonly colors: Colors;
  readonly width: number;
  /** The result of each change. If it is omitted, the summary counts resource actions instead. */
  readonly results?: readonly AppliedChangeResult[];
  /** The format in which the plan was shown. Defaults to `circuits`. */
  readonly format?: "circuits" | "resources";
  /** Whether to list every copy. Defaults to false. */
  readonly expand?: boolean;
}

/**
 * Counts the removed resources that had nothing to delete on the host, such as commands. The engine counts them as
 * "kept", but the apply summary reports them separately as "forgotten".
 */
function countForgotten({ changes }: Plan, { failed, notDone, kept = 0 }: ApplyOutcome): number {
  const left = new Set([...notDone, ...failed.map(({ address }) => address)]);
  const ended = changes.filter(
    (change) =>
      change.decision.action === "delete" &&
      !["kept", "removed"].includes(classifyEffect(change)) &&
      !left.has(change.address),
  );
  return Math.min(ended.length, kept);
}

/** Renders the failures of an apply and the changes that they blocked, followed by the summary line. */
export function renderOutcome(plan: Plan, outcome: ApplyOutcome, options: ApplyOutcomeRenderOptions): string {
  const { colors, width } = options;
  const { verdict, isSuccess, counts } = outcomeSummary(plan, outcome, options);
  const text = `${verdict} ${counts}`;
  const summary = (options.results === undefined ? text : wrapToString(text, width)).replace(verdict, () =>
    colors.bold((isSuccess ? colors.green : colors.red)(verdict)),
  );
  const hosts = summarizeHostResults(plan, options.results ?? [], width);
  const table = failureTable(plan, outcome, hosts.notStarted, width);
  const pending =
    renderPendingHandlerAdvice(plan, outcome, width) +
    wrapToString(
      renderPendingHandlerNotice(plan, outcome, hosts.notStarted) + renderMaintenanceNotice(outcome),
      width,
    );
  const copies = renderKeptCopies(options.results ?? [], options.expand);
  const kept = copies === "" ? "" : `\n${keptCopiesTitle}:\n${copies}`;
  return `${kept}${hosts.table}${table === "" ? "" : `\n${table}`}${pending}\n${summary}\n`;
}

interface ApplyOutcomeSummary {
  /** The opening sentence, such as `Apply complete!` or `Apply incomplete: 1 failed, 2 not applied.` */
  readonly verdict: string;
  readonly isSuccess: boolean;
  /** The summary text that counts completed changes, ignored failures and hosts that could not be read. */
  readonly counts: string;
}

/** Returns the parts of the summary line of an apply, and whether the apply succeeded. */
export function outcomeSummary(
  plan: Plan,
  outcome: ApplyOutcome,
  { results, format }: Pick<ApplyOutcomeRenderOptions, "results" | "format">,
): ApplyOutcomeSummary {
  const { failed, notDone, diagnostics, imported = 0 } = outcome;
  const normal = plan.procedure === undefined ? "Apply" : "Procedure";
  const verb = { normal, destroy: "Destroy", "refresh-only": "Refresh" }[plan.mode];
  const done =
    results === undefined || format === "resources"
      ? resourceCounts(plan, outcome)
      : formatResultCounts(results, imported);
  const changed =
    plan.mode === "refresh-only" ? "Nothing was changed on any host." : done + ignoredText(results ?? []);
  const frozen = listFrozenHosts(diagnostics);
  const leftOut =
    frozen.length === 0 ? "" : ` Left out because of a freeze: ${sanitizeText(formatNameList(frozen))}.`;
  const counts = changed + describeSkippedHosts(plan.coverage) + leftOut;
  const unread = describeUnreadAfterApply(plan, outcome);
  const failure = (why: string) => ({ verdict: `${verb} ${why}`, isSuccess: false, counts: counts + unread });
  if (failed.length > 0)
    return failure(`incomplete: ${failed.length} failed, ${notDone.length} not applied.`);
  if (notDone.length > 0)
    return failure(`${leftOut ? "incomplete" : "stopped"}: ${notDone.length} not applied.`);
  if (hasErrors(diagnostics)) return failure("incomplete because of errors.");
  if (unread !== "") return { ...failure("incomplete:"), counts: `${unread.trim()} ${counts}` };
  return { verdict: `${verb} complete!`, isSuccess: true, counts };
}

function resourceCounts(plan: Plan, outcome: ApplyOutcome): string {
  const { created, updated, replaced, deleted, imported = 0 } = outcome;
  const forgotten = countForgotten(plan, outcome);
  const kept = (outcome.kept ?? 0) - forgotten;
  const counts = [
    ...(imported === 0 ? [] : [`${imported} imported`]),
    `${created} created, ${updated} updated, ${replaced} replaced, ${deleted} deleted`,
    ...(kept <= 0 ? [] : [`${kept} left on the host`]),
    ...(forgotten === 0 ? [] : [`${forgotten} forgotten`]),
  ];
  return `${counts.join(", ")}.`;
}

/**
 * Returns a sentence such as ` 2 failures were ignored: warm on web1 and web2.`, or an empty string if no failure was
 * ignored.
 */
function ignoredText(results: readonly AppliedChangeResult[]): string {
  const ignored = results.flatMap(({ status, change }) => (status === "ignored" ? [change] : []));
  if (ignored.length === 0) return "";
  const steps = [...Map.groupBy(ignored, (change) => formatMemberList([change]))].map(
    ([step, changes]) => `${step} on ${formatNameList([...collectHosts(changes)])}`,
  );
  return ` ${ignored.length} ${ignored.length === 1 ? "failure was" : "failures were"} ignored: ${sanitizeText(steps.join("; "))}.`;
}

/**
 * Returns a notice that some notified handlers failed or did not run, and will run during the next apply (rule C9).
 * Returns an empty string if there are no such handlers.
 */
function renderPendingHandlerNotice(
  { changes, procedure }: Plan,
  { unrecordedHandlers, notDone }: ApplyOutcome,
  notStarted: HostApplyResults["notStarted"],
): string {
  // A procedure has no state in which a handler could remain pending.
  if (procedure !== undefined) return "";
  const missing = new Set(unrecordedHandlers);
  const pending = changes.filter(
    (change) =>
      missing.has(change.address) &&
      !notStarted.has(change.host) &&
      getActionPhase(change) === undefined &&
      classifyEffect(change) === "runs",
  );
  if (pending.length === 0) return "";
  const skipped = new Set(notDone);
  const skippedCount = pending.filter(({ address }) => skipped.has(address)).length;
  if (skippedCount === 0)
    return "\nHandlers that failed remain pending and will run again during the next apply.\n";
  const outcome = skippedCount === pending.length ? "did not run" : "failed or did not run";
  return `\nHandlers that ${outcome} remain pending and will run during the next apply.\n`;
}

/** Returns a notice for each `maintenance` block that still has hosts in maintenance, or an empty string. */
export const renderMaintenanceNotice = ({ inMaintenance }: ApplyOutcome): string =>
  (inMaintenance?.warnings ?? [])
    .map(({ summary, detail }) => `\n${summary}. ${sanitizeText(detail)}\n`)
    .join("");

interface FailureTableRow {
  readonly host: string;
  readonly step: string;
  readonly reason: string;
  readonly notDone: string;
}

const heading: FailureTableRow = { host: "HOST", step: "STEP", reason: "REASON", notDone: "NOT APPLIED" };

function failureTable(
  plan: Plan,
  { failed, notDone }: ApplyOutcome,
  notStarted: HostApplyResults["notStarted"],
  width: number,
): string {
  if (failed.length === 0) return "";
  const orders = getHostPositions(plan.changes);
  const inOrder = [...failed].sort((a, b) => (orders.get(a.host) ?? 0) - (orders.get(b.host) ?? 0));
  const changes = new Map(plan.changes.map((change) => [change.address, change]));
  const missing = new Set(notDone);
  const missed = plan.changes.filter(
    // The bookkeeping of a maintenance block would read like an action that was due and did not run.
    (change) =>
      missing.has(change.address) && !(change.role === "handler" && classifyEffect(change) === "recorded"),
  );
  const reported = new Set<string | undefined>();
  const name = createStepNamer(plan.changes);
  const rows = inOrder.map((instance): FailureTableRow => {
    // If a host has several failures, list its unapplied steps only next to the first failure.
    const first = !reported.has(instance.host);
    reported.add(instance.host);
    return createFailureRow(
      instance,
      changes.get(instance.address),
      first ? missed.filter(({ host }) => host === instance.host) : [],
      name,
    );
  });
  const elsewhere = describeUnappliedElsewhere(
    missed.filter(({ host }) => !reported.has(host) && !notStarted.has(host)),
    name,
  );
  return (
    layOutTable([heading, ...rows], width) +
    (elsewhere.length === 0 ? "" : `\n${wrapToString(elsewhere.join(""), width)}`)
  );
}

/**
 * Maps each host to the index of its first change in the plan. This is used to list failures in plan order rather than
 * in the order in which they occurred.
 */
function getHostPositions(changes: readonly PlannedChange[]): ReadonlyMap<string | undefined, number> {
  const orders = new Map<string | undefined, number>();
  for (const [i, { host }] of changes.entries()) orders.getOrInsert(host, i);
  return orders;
}

/**
 * Lists the steps that were not applied on hosts where nothing failed, for example because a failure on another host
 * stopped the run. Hosts with the same list of steps share one line.
 */
function describeUnappliedElsewhere(
  missed: readonly PlannedChange[],
  name: StepNameFormatter,
): readonly string[] {
  const changesByHost = Map.groupBy(missed, ({ host }) => host);
  const lacking = [...changesByHost].flatMap(([host, changes]) =>
    host === undefined ? [] : [{ host: sanitizeText(host), members: formatMemberList(changes, name) }],
  );
  const hostless = (changesByHost.get(undefined) ?? []).map(({ address }) => sanitizeText(address));
  return [
    ...[...Map.groupBy(lacking, ({ members }) => members)].map(
      ([members, hosts]) =>
        `Also not applied on ${formatNameList(hosts.map(({ host }) => host))}: ${members}.\n`,
    ),
    ...(hostless.length === 0 ? [] : [`Also not applied: ${formatNameList(hostless)}.\n`]),
  ];
}

type StepNameFormatter = (step: string, change: PlannedChange | undefined) => string;

/**
 * Returns a function that names steps unambiguously. The name includes the circuit if the plan has several circuits, and
 * a handler that shares its name with a step gets a suffix, as in the plan.
 */
function createStepNamer(changes: readonly PlannedChange[]): StepNameFormatter {
  // Instances of one circuit in different modules are already distinguished by the module path.
  const circuits = new Set(changes.flatMap(({ circuit }) => circuit?.split(".").at(-1) ?? []));
  const key = ({ circuit, member }: PlannedChange): string => `${circuit} ${member}`;
  const steps = new Set(changes.filter(({ role }) => role === "step").map(key));
  return (step, change) => {
    const circuit = change?.circuit;
    const name =
      circuits.size > 1 && circuit !== undefined
        ? `${circuit} / ${formatMemberPath(step)}`
        : withModule(step, circuit);
    return change?.role === "handler" && steps.has(key(change)) ? `${name} (handler)` : name;
  };
}

const formatMemberList = (
  changes: readonly PlannedChange[],
  name: StepNameFormatter = (step, change) => withModule(step, change?.circuit),
): string =>
  formatNameList([
    ...new Set(
      changes.map((change) => (change.member === undefined ? change.address : name(change.member, change))),
    ),
  ]);

const createFailureRow = (
  { address, host, member, reason }: FailedInstance,
  change: PlannedChange | undefined,
  missed: readonly PlannedChange[],
  name: StepNameFormatter,
): FailureTableRow => ({
  host: sanitizeText(host ?? "-"),
  step: sanitizeText(member === undefined ? address : name(withKey(member, change?.ownKey), change)),
  reason: sanitizeText(reason).replaceAll("\n", " "),
  notDone: missed.length === 0 ? "-" : formatMemberList(missed, name),
});

/**
 * Prefixes a step name with its Terraform module path, as in `module.site["blog"].config`, to distinguish steps in
 * different instances of the same module.
 */
const withModule = (step: string, circuit = ""): string =>
  circuit.slice(0, circuit.lastIndexOf(".") + 1) + formatMemberPath(step);

/**
 * Formats the table of failed steps. If the REASON column is too wide for the terminal, each reason is printed below
 * its row instead.
 */
function layOutTable(rows: readonly FailureTableRow[], width: number): string {
  const widest = (column: keyof FailureTableRow): number =>
    Math.max(...rows.map((row) => displayWidth(row[column])));
  const [host, step, notDone] = [widest("host"), widest("step"), widest("notDone")];
  const room = width - 2 - host - 2 - step - 2 - 2 - notDone;
  const fits = widest("reason") <= room;
  const pad = (text: string, columns: number): string => text + " ".repeat(columns - displayWidth(text));
  return rows
    .map((row, i) => {
      const start = `  ${pad(row.host, host)}  ${pad(row.step, step)}  `;
      if (fits) return `${start}${pad(row.reason, widest("reason"))}  ${row.notDone}\n`;
      const reason = i === 0 ? [] : wrap(row.reason, Math.max(20, width - 4)).map((line) => `    ${line}\n`);
      return `${start}${row.notDone}\n${reason.join("")}`;
    })
    .join("");
}
