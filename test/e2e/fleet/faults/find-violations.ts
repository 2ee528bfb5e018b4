/** @module Checks the guarantees of a fleet run against the evidence on its hosts. */
import { batchSize, type CommandName, type HostEvent, type SiteSnapshot } from "./fault-site.ts";

/** The result of a command with `-json`. */
export interface RunReport {
  readonly status: number | undefined;
  /** The codes of the errors. */
  readonly errors: readonly string[];
  /** Absent if the run has ended before its apply. */
  readonly summary:
    | {
        readonly updated: number;
        readonly failed: readonly string[];
        readonly not_done: readonly string[];
        readonly in_maintenance?: readonly string[];
      }
    | undefined;
}

export interface RunEvidence {
  readonly release: string;
  readonly report: RunReport;
  /** The report of `runs attach` after the fault has ended, if a stale worker may have been active since. */
  readonly laterReport: RunReport | undefined;
  readonly afterRun: SiteSnapshot;
  /** The attributes in the state after the run, as JSON by address. */
  readonly state: ReadonlyMap<string, string>;
  /** The next apply, if the run has stopped. */
  readonly repair: RunReport | undefined;
  readonly afterRepair: SiteSnapshot;
  /** The result of the final `plan -detailed-exitcode`. */
  readonly plan: RunReport;
}

type StepName = CommandName | "config" | "member";

/** Returns one sentence for each violated guarantee. */
export const findViolations = (evidence: RunEvidence): readonly string[] => [
  ...checkReport(evidence),
  ...Object.keys(evidence.afterRun.files).flatMap((host) =>
    [checkHostReport, checkState, checkRepetitions, checkConvergence].flatMap((check) =>
      [...check(evidence, host)].map((text) => `${host}: ${text}`),
    ),
  ),
  ...checkExclusion(evidence),
];

const isAddress = (address: string, host: string, name: StepName): boolean =>
  address.endsWith(`_${name}["${host}"]`);

function getResult({ summary }: RunReport, host: string, name: StepName): "done" | "failed" | "not done" {
  if (summary?.failed.some((address) => isAddress(address, host, name))) return "failed";
  return summary?.not_done.every((address) => !isAddress(address, host, name)) ? "done" : "not done";
}

const listStarts = ({ events }: SiteSnapshot, host: string, name: CommandName): readonly HostEvent[] =>
  events.filter((event) => event.kind === "start" && event.host === host && event.name === name);

/** Returns the hosts that are out of service after the events, and the highest number of them at any time. */
function traceMaintenance(events: readonly HostEvent[]) {
  const drained = new Set<string>();
  let most = 0;
  for (const { kind, host, name } of events) {
    if (name === "drain" && kind === "start") drained.add(host);
    if (name === "ready" && kind === "end") drained.delete(host);
    most = Math.max(most, drained.size);
  }
  return { drained, most };
}

function* checkReport({ report, laterReport, afterRun, repair, plan }: RunEvidence) {
  const { status, summary, errors } = report;
  const isComplete = summary?.failed.length === 0 && summary.not_done.length === 0;
  if (status !== (isComplete ? 0 : 1)) yield `report: the exit code is ${status} with the errors [${errors}]`;
  // The hosts are healthy, so only an interrupted change may stop a run.
  if (!isComplete && (errors.length === 0 || errors.some((code) => code !== "outcome-unknown")))
    yield `report: the run stopped with the errors [${errors}]`;
  if (laterReport !== undefined && JSON.stringify(laterReport) !== JSON.stringify(report))
    yield `report: it has changed to ${JSON.stringify(laterReport)}`;
  const updated = Object.keys(afterRun.files).flatMap((host) =>
    (["config", "member", "migrate"] as const).filter((name) => getResult(report, host, name) === "done"),
  );
  if (summary !== undefined && summary.updated !== updated.length)
    yield `report: it counts ${summary.updated} updates instead of ${updated.length}`;
  if (repair !== undefined && repair.status !== 0)
    yield `convergence: the next apply failed with [${repair.errors}]`;
  if (plan.status !== 0) yield `convergence: the last plan has the exit code ${plan.status}`;
}

function* checkHostReport({ report, afterRun, release }: RunEvidence, host: string) {
  const hasHappened = {
    config: afterRun.files[host]!.config === release,
    member: afterRun.files[host]!.member === release,
    migrate: listStarts(afterRun, host, "migrate").length > 0,
    restart: listStarts(afterRun, host, "restart").length > 0,
    ready: listStarts(afterRun, host, "ready").length > 0,
  };
  for (const [name, happened] of Object.entries(hasHappened)) {
    const result = getResult(report, host, name as StepName);
    if (result === (happened ? "not done" : "done")) yield `report: ${name} is wrongly reported as ${result}`;
  }
  for (const name of ["config", "member"] as const)
    if (getResult(report, host, name) === "failed")
      yield `report: ${name} failed, although it is safe to repeat`;
  const isDrained = traceMaintenance(afterRun.events).drained.has(host);
  const isReported = report.summary?.in_maintenance?.includes(host) === true;
  const isUncertain = (["drain", "ready"] as const).some((one) => getResult(report, host, one) === "failed");
  if (isDrained ? !isReported : isReported && !isUncertain)
    yield `report: the host is ${isDrained ? "drained" : "in service"}, but is not reported as such`;
}

function* checkState({ report, afterRun, state, release }: RunEvidence, host: string) {
  for (const name of ["config", "member", "migrate"] as const) {
    if (getResult(report, host, name) === "failed") continue;
    const isOnHost =
      name === "migrate"
        ? listStarts(afterRun, host, name).length > 0
        : afterRun.files[host]![name] === release;
    const isInState = [...state].some(([one, text]) => isAddress(one, host, name) && text.includes(release));
    if (isOnHost !== isInState) yield `state: ${name} is only ${isOnHost ? "on the host" : "in the state"}`;
  }
}

function* checkRepetitions({ report, afterRun, afterRepair }: RunEvidence, host: string) {
  for (const name of ["drain", "migrate", "restart", "ready"] as const) {
    const [first, total] = [afterRun, afterRepair].map((one) => listStarts(one, host, name).length);
    const mayRepeat = getResult(report, host, name) === "failed";
    if (first! > 1 || total! > (mayRepeat ? first! + 1 : 1))
      yield `repetition: ${name} ran ${first} times in the run and ${total} times in total`;
  }
}

function* checkConvergence({ afterRepair, release }: RunEvidence, host: string) {
  if (listStarts(afterRepair, host, "restart").at(-1)?.config !== release)
    yield "handler: it did not run after the change of the configuration file";
  if (listStarts(afterRepair, host, "migrate").length === 0) yield "convergence: migrate never ran";
  for (const [name, content] of Object.entries(afterRepair.files[host]!))
    if (content !== release) yield `convergence: ${name} contains "${content}"`;
  const names = afterRepair.events.filter((event) => event.host === host).map(({ name }) => name);
  if (names[0] !== "drain" || names.at(-1) !== "ready")
    yield `maintenance: the commands ran in the order ${names}`;
}

function* checkExclusion({ report, afterRun, afterRepair }: RunEvidence) {
  for (const { kind, host, name } of afterRepair.events)
    if (kind === "overlap") yield `${host}: overlap: ${name} started while another command was running`;
  const { most } = traceMaintenance(afterRepair.events);
  if (most > batchSize) yield `maintenance: ${most} hosts were drained at the same time`;
  const last = Object.keys(afterRun.files).at(-1)!;
  const hasEarlyFailure = report.summary?.failed.some((address) => !address.endsWith(`["${last}"]`));
  if (hasEarlyFailure && afterRun.events.some(({ host }) => host === last))
    yield "maintenance: the second batch started although the first one had failed";
}
