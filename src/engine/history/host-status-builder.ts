/** @module Derives the state of each host from the applies and drift checks that have covered it. */
import { describeFreeze } from "../../core/index.ts";
import { concernsUnmanagedObjects, freezeStep, type RecordedCheck } from "./check-summary.ts";
import type { ChangeGroup, ChangeResult, RunSummary } from "./run-record.ts";

/** The states that need attention, the most urgent first. */
export const problemStates = ["failed", "unreachable", "pending", "drifted"] as const;

/** All states in display order. A host is `unknown` if no record covers it, and `uninspected` if its last check left out a step. */
export const hostStates = [...problemStates, "unknown", "uninspected", "destroyed", "ok"] as const;

export type HostState = (typeof hostStates)[number];

export type RunStart = Pick<RunSummary, "id" | "started">;

interface HostProblem {
  readonly state: HostState;
  readonly step: string;
  readonly reason: string;
  readonly until?: string | undefined;
}

export interface HostStatus {
  readonly name: string;
  readonly state: HostState;
  /** The last apply or destroy with a change for the host, and its result on that host. */
  readonly lastApply: (RunStart & { readonly result: "succeeded" | "failed" | "unfinished" }) | undefined;
  readonly lastCheck: RunStart | undefined;
  /** The cause of an unsuccessful last apply, and the findings that no later run has resolved. The most urgent is first. */
  readonly problems: readonly HostProblem[];
}

/** The number of hosts that a check has found in each state. Each host counts once, in its most urgent state. */
export interface CheckTotals extends RunStart {
  readonly counts: Readonly<Partial<Record<HostState, number>>>;
}

export interface HostsStatus {
  /** The hosts in the order of their states and names. Within a state, those with problems come first. */
  readonly hosts: readonly HostStatus[];
  /** The latest checks, the oldest first. */
  readonly recentChecks: readonly CheckTotals[];
}

/** The facts about one host from the runs that have been added so far. */
interface HostEntry {
  lastApply?: HostStatus["lastApply"];
  lastCheck?: RunStart;
  /** Whether a check that no later apply or complete check has superseded has left a step uninspected. */
  isUninspected?: boolean;
  /** The state that the last apply has left, unless a check of all steps has followed it. */
  stateAfterApply?: HostState;
  applyProblem?: HostProblem | undefined;
  /** Whether a later check has surveyed the host. No other run resolves a finding about unmanaged objects. */
  wasSurveyed?: boolean;
  /** Whether a later run has set or lifted the host's freeze. */
  isFreezeKnown?: boolean;
  readonly findings: HostProblem[];
  readonly checkedScopes: Set<string>;
  readonly appliedSteps: Set<string>;
}

const maxRecentChecks = 48;

/** The results that make an apply unsuccessful on a host, the most informative first. */
const unsuccessfulResults: readonly (readonly [ChangeResult, HostState, reason: string])[] = [
  ["failed", "failed", "The change failed"],
  ["unknown", "pending", "The apply was killed or is still running"],
  ["skipped", "pending", "The apply stopped before this step"],
];

/** Collects runs, which must be added from the newest to the oldest. */
export class HostStatusBuilder {
  readonly #entries = new Map<string, HostEntry>();
  readonly #configured: readonly string[] | undefined;
  readonly #recentChecks: CheckTotals[] = [];
  /** The hosts that the latest apply did not finish. They are reported even if that apply was to remove them. */
  #unfinished: readonly string[] | undefined;

  /** @param configured the hosts to report. The default is every host that a run names. */
  constructor(configured: readonly string[] | undefined) {
    this.#configured = configured;
  }

  /** Whether older checks are still of interest. */
  get needsChecks(): boolean {
    return this.#recentChecks.length < maxRecentChecks || this.#lacks("lastCheck");
  }

  /** Whether any older run is still of interest. */
  get needsRuns(): boolean {
    return this.needsChecks || this.#lacks("lastApply");
  }

  addApply({ id, started, operation }: RunSummary, changes: readonly ChangeGroup[]): void {
    for (const [host, own] of groupByHost(changes)) {
      const entry = this.#getEntry(host);
      const isSuperseded = entry.checkedScopes.has("");
      for (const { step, result } of isSuperseded ? [] : own)
        if (result === "succeeded" || result === "unchanged") entry.appliedSteps.add(step);
      if (entry.lastApply !== undefined) continue;
      const problem = findApplyProblem(own);
      const result =
        problem === undefined ? "succeeded" : problem.state === "failed" ? "failed" : "unfinished";
      entry.lastApply = { id, started, result };
      entry.applyProblem = problem;
      if (!isSuperseded)
        entry.stateAfterApply = problem?.state ?? (operation === "destroy" ? "destroyed" : "ok");
    }
    this.#unfinished ??= [...this.#entries].filter(([, entry]) => entry.applyProblem).map(([name]) => name);
  }

  /** Adds a run of `conn3x freeze` or `conn3x unfreeze`. A later check of all steps supersedes it. */
  addFreeze(changes: readonly ChangeGroup[]): void {
    for (const [host, [change]] of groupByHost(changes.filter(({ result }) => result === "succeeded"))) {
      const entry = this.#getEntry(host);
      if (entry.isFreezeKnown || entry.checkedScopes.has("")) continue;
      entry.isFreezeKnown = true;
      const { freeze, step } = change!;
      if (freeze && !entry.findings.some((one) => one.step === step))
        entry.findings.push({ state: "pending", step, reason: describeFreeze(freeze), until: freeze.until });
    }
  }

  addCheck({ id, started }: RunStart, { changes, coverage }: RecordedCheck): void {
    const byHost = groupByHost(changes);
    const counts: Partial<Record<HostState, number>> = {};
    const uninspected = new Set(coverage.uninspected);
    for (const host of coverage.hosts) {
      const findings = (byHost.get(host) ?? []).map(toProblem);
      const state = findMostUrgent(findings.map((one) => one.state));
      counts[state] = (counts[state] ?? 0) + 1;
      const entry = this.#getEntry(host);
      const { checkedScopes, appliedSteps } = entry;
      entry.lastCheck ??= { id, started };
      const unmanaged = findings.filter(concernsUnmanagedObjects);
      if (!entry.wasSurveyed) entry.findings.push(...unmanaged);
      const wasRead = state !== "unreachable" && state !== "failed";
      entry.wasSurveyed ||= unmanaged.length > 0 || (coverage.isSurvey === true && wasRead);
      if (checkedScopes.has("") || checkedScopes.has(coverage.scope)) continue;
      checkedScopes.add(coverage.scope);
      entry.isUninspected ||= uninspected.has(host) && entry.stateAfterApply === undefined;
      const isResolved = ({ state, step }: HostProblem) =>
        state === "unreachable"
          ? appliedSteps.size > 0
          : appliedSteps.has(step) || (step === freezeStep && entry.isFreezeKnown);
      const listed = new Set([...entry.findings, ...unmanaged].map(({ step }) => step));
      entry.findings.push(...findings.filter((one) => !isResolved(one) && !listed.has(one.step)));
    }
    if (this.#recentChecks.length < maxRecentChecks) this.#recentChecks.unshift({ id, started, counts });
  }

  build(): HostsStatus {
    const { compare } = new Intl.Collator("en", { numeric: true });
    const names = new Set([...this.#listNames(), ...(this.#unfinished ?? [])]);
    const hosts = [...names].map((name): HostStatus => {
      const { lastApply, lastCheck, stateAfterApply, applyProblem, ...entry } = this.#getEntry(name);
      const findings = entry.findings.filter(({ until }) => !until || Date.parse(until) > Date.now());
      const checked = entry.isUninspected ? "uninspected" : "ok";
      const states = [
        stateAfterApply ?? (lastCheck ? checked : "unknown"),
        ...findings.map((one) => one.state),
      ];
      const problems = [...(applyProblem ? [applyProblem] : []), ...findings].sort(compareUrgency);
      return { name, state: findMostUrgent(states), lastApply, lastCheck, problems };
    });
    hosts.sort(
      (a, b) =>
        compareUrgency(a, b) ||
        Math.sign(b.problems.length) - Math.sign(a.problems.length) ||
        compare(a.name, b.name),
    );
    return { hosts, recentChecks: this.#recentChecks };
  }

  #listNames(): readonly string[] {
    return this.#configured ?? [...this.#entries.keys()];
  }

  #lacks(run: "lastApply" | "lastCheck"): boolean {
    return this.#listNames().some((name) => this.#getEntry(name)[run] === undefined);
  }

  #getEntry(host: string): HostEntry {
    return this.#entries.getOrInsertComputed(host, () => ({
      findings: [],
      checkedScopes: new Set(),
      appliedSteps: new Set(),
    }));
  }
}

const compareUrgency = (a: Pick<HostProblem, "state">, b: Pick<HostProblem, "state">): number =>
  hostStates.indexOf(a.state) - hostStates.indexOf(b.state);

const findMostUrgent = (states: readonly HostState[]): HostState =>
  hostStates.find((state) => states.includes(state)) ?? "ok";

/** A stored result can be any string, so only a known state is passed on. */
const toProblem = ({ result, step, error = "", until }: ChangeGroup): HostProblem => ({
  state: problemStates.find((state) => state === result) ?? "failed",
  step,
  reason: error,
  until,
});

function findApplyProblem(changes: readonly ChangeGroup[]): HostProblem | undefined {
  for (const [result, state, reason] of unsuccessfulResults) {
    const change = changes.find((one) => one.result === result);
    if (change !== undefined) return { state, step: change.step, reason: change.error ?? reason };
  }
  return undefined;
}

function groupByHost(changes: readonly ChangeGroup[]): ReadonlyMap<string, readonly ChangeGroup[]> {
  const groups = new Map<string, ChangeGroup[]>();
  for (const change of changes) for (const host of change.hosts) groups.getOrInsert(host, []).push(change);
  return groups;
}
