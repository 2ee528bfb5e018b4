/**
 * @module Evaluates the `order`, `on_failure` and `rollout` settings, which control how steps are rolled out across
 * hosts.
 */
import type { Circuit } from "../../compiler/index.ts";
import { invalidDurationError } from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { assignBatches, parseHostCount } from "../../host/rollout/host-batches.ts";
import { evaluate } from "../../lang/eval/evaluate.ts";
import type { Scope } from "../../lang/eval/scope.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import type { BigFloat } from "../../values/big-float.ts";
import { parseDurationValue } from "../../values/duration.ts";
import { containsAnyMark } from "../../values/marks.ts";
import { isElements, isWhollyKnown } from "../../values/nested-values.ts";
import { compareText } from "../../values/set-order.ts";
import type { Value } from "../../values/value.ts";
import type { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import { matchesHost } from "../evaluate/hosts/host-pattern.ts";
import type { Inventory } from "../evaluate/hosts/inventory.ts";
import { checkHostPattern } from "../evaluate/hosts/unmatched-filter-errors.ts";
import type { Plan } from "../plan.ts";

/**
 * Describes how a `circuit` block's steps are rolled out: the batches of hosts, the execution order and the failure
 * policy.
 */
export interface HostRolloutSchedule {
  readonly circuit: string;
  readonly order: Circuit["order"];
  readonly onFailure: Circuit["onFailure"];
  /**
   * The zero-based batch number of each host that has changes, in rollout order. Without a rollout, all hosts are in
   * batch 0.
   */
  readonly batchOf: ReadonlyMap<string, number>;
  /** The number of batches that the hosts are split into for the rollout. It is always at least 1. */
  readonly batches: number;
  /** The number of hosts that may fail. If more than this fail, the rollout stops before the next batch. */
  readonly maxFailures: number;
  /** The number of hosts that have already failed in the plan (`-keep-going`). The default is 0. */
  readonly failedInPlan?: number;
  /** The pause between host batches, in milliseconds. */
  readonly pause: number;
}

/** The host lists needed to split a rollout into batches. */
export interface RolloutHostLists {
  /**
   * The names of the hosts that appear in the plan for this `circuit` block, including hosts that were removed from the
   * configuration.
   */
  readonly planned: readonly string[];
  /** The hosts that have planned changes. */
  readonly changing: readonly string[];
  /** The changing hosts that leave the circuit and are drained. They form a batch of their own, which comes first. */
  readonly leaving?: readonly string[];
  /** The changing hosts that move to the front, in this order, because some hosts are already out of service. */
  readonly priority?: readonly string[];
  /** Whether the {@link priority} hosts also precede those in `rollout.first`. */
  readonly overridesFirst?: boolean;
  /** The host that `-run-once-on` has given the `run_once` steps. It precedes those in `rollout.first`. */
  readonly runOnceHost?: string | undefined;
  readonly inventory: Inventory;
}

/** Validates a `rollout` block before planning. Settings whose values are still unknown are skipped. */
export function checkRollout(
  circuit: Circuit,
  all: Inventory,
  scope: Scope,
  problems: DiagnosticCollector,
): void {
  const { rollout } = circuit;
  if (rollout === undefined) return;
  const reader = new RolloutSettingReader(scope, 0, problems, "passed");
  reader.sizes(rollout.batch);
  const first = reader.patterns(rollout.first);
  const inventory = all.of(circuit.name);
  if (inventory.hosts.length > 0 && inventory.incomplete.length === 0)
    problems.reportAll(checkFirstPatterns(circuit, first, inventory.hosts, inventory));
  if (rollout.maxFailures !== undefined) reader.amount(rollout.maxFailures, 0);
  if (rollout.pause !== undefined) reader.duration(rollout.pause);
}

/**
 * Evaluates the `rollout` settings and splits the hosts that have planned changes into batches. Invalid settings are
 * reported to `problems`.
 */
export function evaluateHostSchedule(
  circuit: Circuit,
  hosts: RolloutHostLists,
  scope: Scope,
  problems: DiagnosticCollector,
): HostRolloutSchedule {
  const { rollout } = circuit;
  const common = { circuit: circuit.name, order: circuit.order, onFailure: circuit.onFailure };
  const inventory = hosts.inventory.of(circuit.name);
  // Percentages such as `batch = "25%"` are based on the full `hosts` list, even if `-limit` selects only a few hosts.
  const all = [...new Set([...inventory.hosts, ...hosts.planned])];
  const reader = new RolloutSettingReader(scope, all.length, problems);
  const first = reader.patterns(rollout?.first);
  if (inventory.hosts.length + inventory.incomplete.length > 0)
    problems.reportAll(checkFirstPatterns(circuit, first, all, inventory));
  const sizes = rollout === undefined ? [] : reader.sizes(rollout.batch);
  const leaving = new Set(rollout === undefined ? [] : hosts.leaving);
  const { priority = [], overridesFirst } = hosts;
  const staying = [...priority, ...hosts.changing.toSorted(compareText)].filter((host) => !leaving.has(host));
  const batchOf = assignBatches(
    [
      ...new Set([
        ...[...leaving].sort(compareText),
        ...(overridesFirst ? priority : []),
        ...sortInRolloutOrder(staying, [hosts.runOnceHost ?? [], first].flat(), inventory),
      ]),
    ],
    leaving.size === 0 ? sizes : [leaving.size, ...sizes],
  );
  return {
    ...common,
    batchOf,
    batches: Math.max(0, ...batchOf.values()) + 1,
    maxFailures: rollout?.maxFailures === undefined ? 0 : reader.amount(rollout.maxFailures, 0),
    pause: rollout?.pause === undefined ? 0 : reader.duration(rollout.pause),
  };
}

/** Returns an error for each pattern in `rollout.first` that matches no host. */
const checkFirstPatterns = (
  { rollout }: Circuit,
  patterns: readonly string[],
  hosts: readonly string[],
  inventory: Inventory,
): readonly Diagnostic[] =>
  patterns
    .flatMap((pattern) => checkHostPattern(pattern, hosts, inventory) ?? [])
    .map((problem) => ({ ...problem, range: rollout!.first! }));

/**
 * Builds the plan's `rollouts` field, which lists the hosts in each batch. Rollouts with only one batch are omitted.
 */
export function toPlanRollouts(hostSchedules: Iterable<HostRolloutSchedule>): Pick<Plan, "rollouts"> {
  const rollouts = [...hostSchedules]
    .filter(({ batches }) => batches > 1)
    .map(({ circuit, batchOf }) => ({
      circuit,
      batches: [...Map.groupBy([...batchOf.keys()], (host) => batchOf.get(host)).values()],
    }));
  return rollouts.length === 0 ? {} : { rollouts };
}

/**
 * Sorts hosts in the order of the `rollout.first` patterns that they match, and otherwise keeps their order. Hosts that
 * match no pattern come last.
 */
function sortInRolloutOrder(
  hosts: readonly string[],
  first: readonly string[],
  inventory: Inventory,
): readonly string[] {
  const matchingHosts = (pattern: string) =>
    hosts.filter((host) => matchesHost(pattern, host, inventory.groupsOf(host)));
  return [...new Set([...first.flatMap(matchingHosts), ...hosts])];
}

class RolloutSettingReader {
  readonly #scope: Scope;
  readonly #hosts: number;
  readonly #problems: DiagnosticCollector;
  readonly #unknown: "error" | "passed";

  constructor(
    scope: Scope,
    hosts: number,
    problems: DiagnosticCollector,
    unknown: "error" | "passed" = "error",
  ) {
    this.#unknown = unknown;
    this.#scope = scope;
    this.#hosts = hosts;
    this.#problems = problems;
  }

  /** Evaluates the `rollout.batch` setting, which is either a single batch size or a list of sizes. */
  sizes(expression: Expression | undefined): readonly number[] {
    if (expression === undefined) return [1];
    const value = this.#evaluate(expression);
    if (value === undefined) return [1];
    if (isElements(value.data)) {
      return value.data.length === 0
        ? [this.#reportInvalid(expression, amountHint, 1)]
        : value.data.map((element) => this.#toHostCount(element, expression, 1));
    }
    return [this.#toHostCount(value, expression, 1)];
  }

  amount(expression: Expression, least: number): number {
    const value = this.#evaluate(expression);
    return value === undefined ? least : this.#toHostCount(value, expression, least);
  }

  /** Evaluates a list of host names, group names and patterns. */
  patterns(expression: Expression | undefined): readonly string[] {
    const value = expression && this.#evaluate(expression);
    if (expression === undefined || value === undefined) return [];
    const items = isElements(value.data) ? value.data.map(({ data }) => data) : [null];
    if (containsAnyMark(value))
      this.#reportInvalid(
        expression,
        "This setting cannot be sensitive, because the plan shows the order of the hosts.",
        0,
      );
    else if (items.every(isPattern)) return items;
    else this.#reportInvalid(expression, patternsHint, 0);
    return [];
  }

  /** Evaluates a duration and returns it in milliseconds. */
  duration(expression: Expression): number {
    const value = this.#evaluate(expression);
    if (value === undefined) return 0;
    const duration = parseDurationValue(value);
    if (duration === undefined) this.#problems.report({ ...invalidDurationError, range: expression });
    return duration ?? 0;
  }

  /**
   * Evaluates a setting. Returns undefined if the value is invalid, unknown or null (which is the same as omitting the
   * setting).
   */
  #evaluate(expression: Expression): Value | undefined {
    const { value, diagnostics } = evaluate(expression, this.#scope);
    if (!this.#problems.reportAll(diagnostics) || value.data === null) return undefined;
    if (isWhollyKnown(value)) return value;
    if (this.#unknown === "error")
      this.#reportInvalid(expression, "The value of this setting must be known during planning.", 0);
    return undefined;
  }

  #toHostCount({ data }: Value, expression: Expression, least: number): number {
    const value = typeof data === "string" ? data : (data as BigFloat | null)?.toNumber?.();
    return (
      parseHostCount(value ?? "", this.#hosts, least) ?? this.#reportInvalid(expression, amountHint, least)
    );
  }

  #reportInvalid(range: Expression, form: string, fallback: number): number {
    this.#problems.report(
      errorDiagnostic("invalid-rollout-setting", "Invalid rollout setting", form, { range }),
    );
    return fallback;
  }
}

const isPattern = (item: unknown): item is string =>
  typeof item === "string" && /^(?:[\w.*?-]|\[!?[\w.-]+\])+$/.test(item);

const patternsHint =
  'The value must be a list of host names, group names or patterns, such as ["canary", "web[1-3]"]. The prefixes ! and & are not allowed here.';
const amountHint = 'The value must be a number of hosts, or a percentage such as "25%".';
