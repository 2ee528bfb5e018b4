/**
 * @module The public types for writing a custom analyzer (policy check), published as `conn3x/analyzer`. This module
 * contains only types.
 */

import type { JsonObject, ResourceChange, Snapshot } from "../engine/json/index.ts";

export type { Json, JsonObject, ResourceChange, Snapshot, WrittenSetting } from "../engine/json/index.ts";

/** A set of rules that checks a plan. An analyzer file exports this object as its default export. */
export interface Analyzer {
  readonly rules: readonly Rule[];
}

/** The metadata of an analyzer rule. */
export interface RuleDescription {
  /**
   * The rule's ID, which may contain letters, digits, `-`, `_` and `.`. Findings prefix it with the analyzer's name, as
   * in `house/root-owns-etc`.
   */
  readonly id: string;
  /** A one-line summary of the problem that the rule detects, without a final period. */
  readonly description: string;
  /**
   * The rule's default severity, which the configuration can override. An error fails the plan. Defaults to `error`.
   */
  readonly severity?: "error" | "warning" | "off";
  /**
   * Whether the rule needs the planned changes. `conn3x lint` skips such rules because it does not create a real plan.
   * Defaults to false.
   */
  readonly needsPlan?: boolean;
  /** Markdown text that explains why the rule matters and how to fix a violation. */
  readonly help?: string;
}

/**
 * An analyzer rule, which must define `analyze`, `analyzeResource` or both. Each function receives the arguments of the
 * `analyzer` block as `settings`.
 */
export interface Rule extends RuleDescription {
  /** Checks the plan as a whole. It is called once, after all calls to `analyzeResource`. */
  analyze?(snapshot: Snapshot, settings: JsonObject): Violations | Promise<Violations>;
  /**
   * Checks one resource instance. It is called for every planned instance, including unchanged and deleted ones, in no
   * particular order.
   */
  analyzeResource?(resource: ResourceChange, settings: JsonObject): Violations | Promise<Violations>;
}

/** The result of a rule function. An empty iterable or `undefined` means that the rule passed. */
export type Violations = Iterable<Violation> | AsyncIterable<Violation> | undefined;

/** A problem that a rule found in the plan. */
export interface Violation {
  /**
   * A description of the problem, in complete sentences. If a step produces the same message on several hosts, it is
   * reported once.
   */
  readonly message: string;
  /**
   * The address of the resource instance that violates the rule. In `analyzeResource`, it defaults to the instance
   * being checked. In `analyze`, omit it if the violation applies to the whole plan.
   */
  readonly address?: string;
  /**
   * The path of the offending setting, such as `["mode"]` or `["environment", "PATH"]`. The finding points to this
   * setting in the source, or to the whole step if the path is omitted.
   */
  readonly path?: readonly (string | number)[];
  /**
   * Whether the rule could not be evaluated because a value is not yet known. Such a violation is reported as a warning
   * unless the `analyzer` block sets `undecided`. Defaults to false.
   */
  readonly undecided?: boolean;
}
