/** @module Reduces the plan of a drift check to names and states. A summary contains no values of settings. */

import { findDisabledInspection, isHostLevelDiagnostic, providerSchema } from "../../core/index.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { getDriftType, getPendingWork } from "../../revision/plan-decision.ts";
import { type HostFindings, listUnaccepted } from "../../survey/report/host-findings.ts";
import { formatPath } from "../../values/path.ts";
import { compareText } from "../../values/set-order.ts";
import { stepPath } from "../../values/step-name.ts";
import type { HostInMaintenance } from "../apply-outcome.ts";
import type { Plan, PlannedChange } from "../plan.ts";
import type { RunFilterOptions } from "../select/selection-options.ts";
import type { ChangeGroup, CheckCoverage } from "./run-record.ts";

/** The states in which a host needs attention. A `failed` host could not be checked for another reason than its login. */
export const findingStates = ["drifted", "pending", "unreachable", "failed"] as const;

export type FindingState = (typeof findingStates)[number];

/** A problem that one or more hosts of a circuit share. */
export interface Finding {
  readonly state: FindingState;
  /** The name is empty for a resource that is not a step, and for hosts whose circuits are unknown. */
  readonly circuit: string;
  /** The path of the step or the address of the resource. It is absent if the problem concerns the whole host. */
  readonly step?: string;
  readonly reason: string;
  /** The time at which the problem ends by itself, in RFC 3339 format. */
  readonly until?: string | undefined;
  /** The list is empty for a resource that is not a step. */
  readonly hosts: readonly string[];
}

export interface CircuitHosts {
  readonly circuit: string;
  readonly hosts: readonly string[];
}

export type CheckError = Pick<Diagnostic, "code" | "summary" | "detail">;

/** The results of one shard or of a whole check. */
export interface CheckSummary {
  readonly circuits: readonly CircuitHosts[];
  readonly findings: readonly Finding[];
  /** The hosts with a step that the check has not inspected. It is absent if there are none. */
  readonly uninspected?: readonly string[];
  /** The errors that have prevented a shard from being checked. */
  readonly errors: readonly CheckError[];
}

const maxErrors = 10;

/**
 * Summarises the `refresh-only` plan of a drift check.
 * @param drained the hosts that procedures have left in maintenance. Those that the plan does not cover are ignored.
 */
export function summarizeDrift(
  { changes, diagnostics, coverage, leftOut = [], surveys = [] }: Plan,
  drained: readonly HostInMaintenance[],
): CheckSummary {
  const skipped = new Set(coverage?.skipped);
  const absent = leftOut.filter(({ host }) => skipped.has(host!));
  const warnings = Map.groupBy(diagnostics, ({ host }) => host);
  const findings = [
    ...changes.flatMap((change) =>
      change.unreached ? describeUnread(change, warnings.get(change.host) ?? []) : describeDrift(change),
    ),
    ...changes.flatMap(describePendingWork),
    ...surveys.flatMap(describeUnmanaged),
    ...diagnostics.flatMap((one) => describeFreeze(one, changes)),
    ...absent.map((change) => describeUnread(change, [])),
  ];
  const circuits = [...changes, ...absent].filter(({ host }) => host !== undefined).map(locate);
  const covered = new Set(listHosts(circuits));
  const maintenance = drained
    .filter(({ host }) => covered.has(host))
    .map(({ circuit, block, host }): Finding => {
      const reason = "left in maintenance by a procedure";
      return { state: "pending", circuit, step: `${circuit}/${block}`, reason, hosts: [host] };
    });
  return mergeSummaries([
    {
      circuits,
      findings,
      errors: [],
      uninspected: listHosts(changes.filter(findDisabledInspection).map(locate)),
    },
    {
      circuits: maintenance.map(({ circuit, hosts }) => ({ circuit, hosts })),
      findings: maintenance,
      errors: [],
    },
  ]);
}

/** Keeps the drift and pending work of the hosts that a check could not read, so that an outage does not resolve their alerts. */
export function withLastKnownDrift(summary: CheckSummary, previous: readonly Finding[]): CheckSummary {
  const isResult = (state: FindingState) => state === "drifted" || state === "pending";
  const unread = new Set(
    listHosts(summary.findings.filter(({ state, step }) => !isResult(state) && step === undefined)),
  );
  const findings = previous
    .map((finding) => ({ ...finding, hosts: finding.hosts.filter((host) => unread.has(host)) }))
    .filter(({ state, hosts }) => isResult(state) && hosts.length > 0);
  return mergeSummaries([summary, { circuits: [], findings, errors: [] }]);
}

const locate = ({ circuit = "", host }: PlannedChange): CircuitHosts => ({
  circuit,
  hosts: host === undefined ? [] : [host],
});

const driftReasons = { deleted: "deleted", missing: "not in the state" };

function describeDrift(change: PlannedChange): Finding | [] {
  const type = getDriftType(change.decision);
  if (type === undefined) return [];
  // The keys of a map can be sensitive, so only the first name of each path is kept.
  const names = change.decision.drift.map(({ path }) => formatPath(path.slice(0, 1)));
  const attributes = providerSchema.resources.get(change.type)?.attributes;
  // A result such as a hash stands for the setting from which it is computed.
  const toSetting = (name: string) => {
    const { follows = [] } = attributes?.[name] ?? {};
    return follows.find((setting) => names.includes(setting) || attributes![setting]?.writeOnly) ?? name;
  };
  const settings = new Set(names.map(toSetting));
  const reason = type === "changed" ? `changed: ${[...settings].join(", ")}` : driftReasons[type];
  return { state: "drifted", step: stepPath(change), reason, ...locate(change) };
}

function describePendingWork(change: PlannedChange): Finding | [] {
  const reason = getPendingWork(change.decision)?.text;
  return reason === undefined ? [] : { state: "pending", step: stepPath(change), reason, ...locate(change) };
}

/** Takes the place of a step's name in a finding about unmanaged objects. No step can have this name. */
const unmanagedStep = "(unmanaged)";

export const concernsUnmanagedObjects = ({ step }: Pick<ChangeGroup, "step">): boolean =>
  step.endsWith(`/${unmanagedStep}`);

/** Counts a host as drifted if it has unmanaged objects that the baseline does not accept. */
function describeUnmanaged(survey: HostFindings): readonly Finding[] {
  const found = listUnaccepted(survey);
  if (found.length === 0) return [];
  const reason = `unmanaged objects${found.some(({ grantsAccess }) => grantsAccess) ? " that grant access" : ""}`;
  return survey.circuits.map((circuit) => ({
    ...{ state: "drifted", circuit, reason, hosts: [survey.host] },
    step: `${circuit}/${unmanagedStep}`,
  }));
}

/** Takes the place of a step's name in the findings and records about a freeze. No step can have this name. */
export const freezeStep = "(freeze)";

/** Counts a frozen host as pending, because it accepts no changes until someone acts or the freeze expires. */
function describeFreeze(warning: Diagnostic, changes: readonly PlannedChange[]): Finding | [] {
  const { code, host, shortReason: reason = "frozen", until } = warning;
  const change = code === "host-frozen" && changes.find((one) => one.host === host);
  return change ? { state: "pending", step: freezeStep, reason, until, ...locate(change) } : [];
}

function describeUnread(change: PlannedChange, warnings: readonly Diagnostic[]): Finding {
  const own = warnings.find(
    ({ address, code }) => address === change.address && !isHostLevelDiagnostic({ code }),
  );
  if (own !== undefined)
    return { state: "failed", step: stepPath(change), reason: own.summary, ...locate(change) };
  const error = warnings.find((one) => one.severity === "error" && !isHostLevelDiagnostic(one));
  if (error !== undefined) return { state: "failed", reason: error.summary, ...locate(change) };
  const reason = warnings.find(isHostLevelDiagnostic)?.summary ?? "Host was not read";
  return { state: "unreachable", reason, ...locate(change) };
}

/** Returns a summary that has only the errors among the diagnostics. */
export const summarizeErrors = (diagnostics: readonly Diagnostic[]): CheckSummary => ({
  circuits: [],
  findings: [],
  errors: diagnostics
    .filter(({ severity }) => severity === "error")
    .slice(0, maxErrors)
    .map(({ code, summary, detail }) => ({ code, summary, detail })),
});

/** Merges summaries, and groups the hosts that have the same finding. The findings with the most hosts come first. */
export function mergeSummaries(summaries: readonly CheckSummary[]): CheckSummary {
  const circuits = mergeHosts(
    summaries.flatMap((summary) => summary.circuits),
    ({ circuit }) => circuit,
  );
  const findings = mergeHosts(
    summaries.flatMap((summary) => summary.findings),
    ({ state, circuit, step, reason }) => JSON.stringify([circuit, step, state, reason]),
  );
  const errors = Map.groupBy(
    summaries.flatMap((summary) => summary.errors),
    ({ summary, detail }) => summary + detail,
  );
  const uninspected = [...new Set(summaries.flatMap((summary) => summary.uninspected ?? []))];
  return {
    circuits,
    ...(uninspected.length > 0 && { uninspected }),
    findings: findings.toSorted((a, b) => b.hosts.length - a.hosts.length),
    errors: [...errors.values()].slice(0, maxErrors).map(([first]) => first!),
  };
}

const mergeHosts = <Entry extends CircuitHosts>(
  entries: readonly Entry[],
  getKey: (entry: Entry) => string,
): readonly Entry[] =>
  [...Map.groupBy(entries, getKey)]
    .sort(([a], [b]) => compareText(a, b))
    .map(([, group]) => ({ ...group[0]!, hosts: listHosts(group) }));

/** Returns the distinct hosts of the entries in ascending order. */
export const listHosts = (entries: readonly CircuitHosts[]): readonly string[] =>
  [...new Set(entries.flatMap(({ hosts }) => hosts))].sort(compareText);

/** The number of hosts, in total and in each state. A host can be in several states. */
export type HostCounts = Readonly<Record<"hosts" | "ok" | FindingState, number>>;

/** Counts the hosts of one circuit, or by default those of all circuits. */
export function countHosts({ circuits, findings }: CheckSummary, circuit?: string): HostCounts {
  const count = (entries: readonly CircuitHosts[]): number =>
    new Set(entries.flatMap((one) => (circuit === undefined || one.circuit === circuit ? one.hosts : [])))
      .size;
  const countState = (state: FindingState) => count(findings.filter((one) => one.state === state));
  const hosts = count(circuits);
  return {
    hosts,
    ok: hosts - count(findings),
    drifted: countState("drifted"),
    pending: countState("pending"),
    unreachable: countState("unreachable"),
    failed: countState("failed"),
  };
}

/** The findings and the coverage of a check, as the history stores them. */
export interface RecordedCheck {
  readonly changes: readonly ChangeGroup[];
  readonly coverage: CheckCoverage;
}

export function toRecordedCheck(
  { circuits, findings, uninspected }: CheckSummary,
  selection: RunFilterOptions,
  isSurvey = false,
): RecordedCheck {
  const stepFilters = Object.entries(selection).filter(
    ([name, value]) => name !== "limit" && value?.length > 0,
  );
  return {
    changes: findings.map(({ state, circuit, step, reason, until, hosts }) => ({
      step: step ?? (circuit || "-"),
      hosts,
      action: "check",
      result: state,
      error: reason,
      until,
    })),
    coverage: {
      hosts: listHosts(circuits),
      scope: stepFilters.join(" "),
      ...(isSurvey && { isSurvey }),
      ...(uninspected && { uninspected }),
    },
  };
}
