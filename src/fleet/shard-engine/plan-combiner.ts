/** @module Combines the plans of all shards, and makes the decisions that concern the whole fleet. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { CircuitMember } from "../../engine/apply/failure-tracker.ts";
import type { HostInMaintenance } from "../../engine/apply-outcome.ts";
import { checkMaintenance } from "../../engine/embedded/maintenance-warnings.ts";
import { checkForDeadlock } from "../../engine/embedded/run-blocking-checks.ts";
import { DiagnosticCollector } from "../../engine/evaluate/diagnostic-collector.ts";
import type { LoadedConfiguration } from "../../engine/evaluate/load-configuration.ts";
import { getEarlyScopes } from "../../engine/evaluate/names/early-scopes.ts";
import { buildHostSchedules } from "../../engine/plan/host-schedules.ts";
import { checkHostAliases } from "../../engine/plan/moves/check-host-aliases.ts";
import { checkRenamedRuns } from "../../engine/plan/moves/check-renamed-runs.ts";
import type { PlannedInstance } from "../../engine/plan/planned-instance.ts";
import { sortForDestroy } from "../../engine/plan/stored/destroy-order.ts";
import { checkEmptiedCircuits } from "../../engine/plan/stored/emptied-circuits.ts";
import { runOnceWarnings } from "../../engine/plan/stored/run-once-warnings.ts";
import type { Plan, PlannedChange } from "../../engine/plan.ts";
import { toPlanRollouts } from "../../engine/rollout/host-schedule.ts";
import { getResourceAddress } from "../../engine/step-address.ts";
import { isUnknown } from "../../values/value.ts";
import { assignStages, createStageWork, type StageWork, withStepOrder } from "./assign-stages.ts";
import { CoverageCounter } from "./coverage-counter.ts";
import { toForeignInstance } from "./foreign-instance.ts";
import { HostFolder } from "./host-folder.ts";
import { type ChangeOrder, sortChanges } from "./merge-plans.ts";
import type { ShardNeeds, ShardPlan } from "./shard-plan.ts";
import type { FleetRunSettings } from "./shard-run-options.ts";
import type { StageSchedule } from "./stage-schedule.ts";

/** The parts of a fleet's plan that no single shard can compute. */
export interface CombinedPlan extends Pick<Plan, "rollouts" | "coverage"> {
  readonly order: ChangeOrder;
  readonly schedule: StageSchedule;
  readonly stages: readonly { readonly shards: readonly string[]; readonly isExclusive: boolean }[];
}

/** The properties of a shard that decide in which stages it takes part apart from its tasks. */
interface ShardSummary {
  readonly id: string;
  readonly savesState: boolean;
  /** Whether its outputs or conditions depend on values that other shards may change in any stage. */
  readonly awaitsOthers: boolean;
}

/** Receives the plans one at a time, and keeps only the instances that affect the order of the apply. */
export class PlanCombiner {
  readonly #loaded: LoadedConfiguration;
  readonly #settings: FleetRunSettings;
  readonly #shards: ShardSummary[] = [];
  readonly #changes: PlannedChange[] = [];
  readonly #leftOut: PlannedChange[] = [];
  readonly #reads: PlannedChange[] = [];
  readonly #shardOf = new Map<PlannedChange, string>();
  readonly #members = new Map<string, CircuitMember>();
  /** The family of each changing resource, or undefined if the shards disagree or one of them has none. */
  readonly #families = new Map<string, string | undefined>();
  readonly #exported = new Set<string>();
  readonly #visitedMachines = new Set<string>();
  readonly #coverage = new CoverageCounter();
  readonly #folder: HostFolder;
  #unmatched: readonly Diagnostic[] | undefined;
  readonly #unresolvedReplacements: ShardPlan["unresolvedReplacements"][] = [];

  constructor(loaded: LoadedConfiguration, settings: FleetRunSettings) {
    this.#loaded = loaded;
    this.#settings = settings;
    this.#folder = new HostFolder(loaded);
  }

  /** Adds the plan of a shard, which must have succeeded. */
  add(
    id: string,
    isRoot: boolean,
    { plan, reads, families, savesState, unmatched, unresolvedReplacements, removedSteps }: ShardPlan,
    needs: ShardNeeds,
  ): void {
    const imported = needs.imports.flatMap((name) => /^resource (.*)/s.exec(name)?.[1] ?? []);
    for (const resource of imported) this.#exported.add(resource);
    for (const machine of needs.machines) this.#visitedMachines.add(machine);
    const hasConditions = plan!.checks?.some(
      ({ kind, instances }) => kind === "resource" && instances.length > 0,
    );
    const awaitsOthers = imported.length > 0 && (isRoot || hasConditions === true);
    this.#shards.push({ id, savesState: savesState || isRoot, awaitsOthers });
    this.#coverage.add(plan!, removedSteps);
    // An option value is unknown only if it matches nothing in any shard.
    const earlier = new Set((this.#unmatched ?? unmatched).map(getUnmatchedKey));
    this.#unmatched = unmatched.filter((one) => earlier.has(getUnmatchedKey(one)));
    this.#unresolvedReplacements.push(unresolvedReplacements);
    const unchangedHosts = new Set<string>();
    const keep = (list: PlannedChange[], changes: readonly PlannedChange[]): void => {
      const needed = changes.filter((change) => this.#register(change, families, unchangedHosts));
      for (const change of this.#folder.fold(id, needed)) {
        list.push(change);
        this.#shardOf.set(change, id);
      }
    };
    keep(this.#changes, plan!.changes);
    keep(this.#leftOut, plan!.leftOut ?? []);
    for (const read of reads.filter(({ after }) => isUnknown(after))) {
      this.#reads.push(read);
      this.#shardOf.set(read, id);
    }
  }

  /** Returns whether a change is needed. One unchanged step is enough to show that a host is in the state. */
  #register(change: PlannedChange, families: ShardPlan["families"], unchangedHosts: Set<string>): boolean {
    const { circuit, host, role, decision } = change;
    const member = `${circuit} ${host}`;
    this.#members.getOrInsert(member, { circuit, host });
    if (decision.action === "delete") return true;
    const resource = getResourceAddress(change);
    if (decision.action !== "none") {
      const family = families.get(resource);
      const agrees = !this.#families.has(resource) || this.#families.get(resource) === family;
      this.#families.set(resource, agrees ? family : undefined);
      return true;
    }
    const origin = this.#loaded.resources.get(resource)?.resource.origin;
    if (origin?.runOnce || (role === "handler" && origin?.maintenance)) return true;
    return unchangedHosts.size < unchangedHosts.add(member).size;
  }

  /**
   * Returns the combined plan, or undefined if the diagnostics contain an error.
   * @param drainedByProcedures the hosts that procedures have left in maintenance
   */
  finish(drainedByProcedures: readonly HostInMaintenance[]): {
    readonly combined: CombinedPlan | undefined;
    readonly diagnostics: readonly Diagnostic[];
  } {
    const loaded = this.#loaded;
    const { mode, selection, runOnceHosts } = this.#settings;
    const problems = new DiagnosticCollector();
    const unmatched = [...(this.#unmatched ?? []), ...this.#listReplacementErrors()];
    const isLimited = (selection.limit ?? []).length > 0;
    problems.reportAll(isLimited ? unmatched.map(withLimitNote) : unmatched);
    const shardOf = new Map<PlannedInstance, string>();
    const convert = (change: PlannedChange): PlannedInstance => {
      const instance = toForeignInstance(change, loaded);
      shardOf.set(instance, this.#shardOf.get(change)!);
      return instance;
    };
    const isDelete = ({ decision }: PlannedChange) => decision.action === "delete";
    const deletes = sortForDestroy(this.#changes.filter(isDelete).map(convert), loaded);
    const order = {
      deletes: [...new Set(deletes.map(({ resource }) => resource))],
      others: [...loaded.resources.keys()],
    };
    const changes = sortChanges(this.#changes, order);
    const others = sortChanges([...changes.filter((one) => !isDelete(one)), ...this.#leftOut], order).map(
      convert,
    );
    const coverage = this.#coverage.count(loaded);
    const scheduling = { loaded, scopes: getEarlyScopes(loaded.evalContext), drainedByProcedures };
    const hostSchedules =
      mode === "refresh-only"
        ? new Map()
        : buildHostSchedules(scheduling, [...others, ...deletes], problems, coverage?.failed);
    const reads = this.#reads.map((change) => ({ instance: convert(change), object: undefined }));
    const substitutes = this.#folder.unfold(hostSchedules).map(({ shard, change }) => {
      this.#shardOf.set(change, shard);
      return convert(change);
    });
    const work = { loaded, deletes, others: [...others, ...substitutes], reads, hostSchedules };
    problems.reportAll([...checkHostAliases(changes), ...checkRenamedRuns(changes, [], loaded)]);
    if (!problems.failed) checkForDeadlock(loaded, withStepOrder(work), problems);
    if (problems.failed) return { combined: undefined, diagnostics: problems.all };
    const { stages, ...assigned } = assignStages({
      ...work,
      getShard: (instance) => shardOf.get(instance)!,
      getFamily: (resource) => this.#families.get(resource),
    });
    const global = { ...toPlanRollouts(hostSchedules.values()), ...(coverage && { coverage }) };
    const plan: Plan = {
      ...global,
      ...{ mode, changes, leftOut: this.#leftOut, isPartial: coverage !== undefined },
      ...(coverage && { coverage }),
      ...{ outputs: [], diagnostics: [], stateChanged: false },
    };
    problems.reportAll([
      ...checkEmptiedCircuits(plan, loaded),
      ...runOnceWarnings(plan, loaded, { ...selection, runOnceHosts }),
      ...checkMaintenance(plan, loaded, drainedByProcedures),
    ]);
    if (problems.failed) return { combined: undefined, diagnostics: problems.all };
    const completed = this.#addSavingStages(stages);
    const lastStageOf = new Map(
      completed.flatMap(({ shards }, stage) => [...shards].map((id) => [id, stage] as const)),
    );
    const members = [...this.#members.values()];
    const combined: CombinedPlan = {
      ...global,
      order,
      schedule: {
        ...assigned,
        hostSchedules,
        members,
        lastStageOf,
        exported: this.#exported,
        visitedMachines: this.#visitedMachines,
      },
      stages: completed.map(({ shards, mayShareMachine }) => ({
        shards: [...shards],
        isExclusive: mayShareMachine && shards.size > 1,
      })),
    };
    return { combined, diagnostics: problems.all };
  }

  /** Returns an error for each step name in `-replace` that no shard resolves. A shard that has the step explains it best. */
  #listReplacementErrors(): readonly Diagnostic[] {
    return this.#settings.replace.flatMap((value) => {
      const errors = this.#unresolvedReplacements.flatMap((shard) => shard?.get(value) ?? []);
      if (errors.length < this.#unresolvedReplacements.length) return [];
      return errors.find(({ code }) => code !== "step-not-found") ?? errors.at(-1) ?? [];
    });
  }

  /** Adds the shards that must save their state although they have no task, or none in the last stage. */
  #addSavingStages(stages: readonly StageWork[]): readonly StageWork[] {
    const [first = createStageWork(), ...later] = stages;
    const last = stages.length === 0 ? first : createStageWork();
    const busy = new Set(stages.flatMap(({ shards }) => [...shards]));
    for (const { id, savesState, awaitsOthers } of this.#shards) {
      if (awaitsOthers) last.shards.add(id);
      else if (savesState && !busy.has(id)) first.shards.add(id);
    }
    return last === first || last.shards.size === 0 ? [first, ...later] : [first, ...later, last];
  }
}

/** Identifies the option value that an error is about. Its suggestions differ between shards. */
const getUnmatchedKey = ({ code, summary, detail }: Diagnostic): string =>
  code === "undeclared-reference" ? summary : `${summary} ${detail.split(". ")[0]}`;

const withLimitNote = (error: Diagnostic): Diagnostic =>
  error.code === "step-not-found" || error.code === "replace-address-not-found"
    ? { ...error, detail: `${error.detail} Only the shards of the hosts that -limit selects were searched.` }
    : error;
