/**
 * @module `conn3x/analyzer`: what an analyzer is given and what it returns, in whatever form it is written. Types only.
 */

import type { JsonObject, ResourceChange, Snapshot } from "../engine/json/index.ts";

export type { Json, JsonObject, ResourceChange, Snapshot, WrittenSetting } from "../engine/json/index.ts";

/** The default export of an analyzer's file. */
export interface Analyzer {
  readonly rules: readonly Rule[];
}

export interface RuleDescription {
  /** Letters, digits, `-`, `_` and `.`. Findings show it behind the analyzer's name: `house/root-owns-etc`. */
  readonly id: string;
  /** What is wrong where it is broken: one line without a final full stop. */
  readonly description: string;
  /** An error fails the plan. The configuration can choose another severity. Default `error`. */
  readonly severity?: "error" | "warning" | "off";
  /** Whether it is about what changes, which only a plan knows: `conn3x lint` leaves it out. Default false. */
  readonly needsPlan?: boolean;
  /** Markdown: why it matters, and what to do. */
  readonly help?: string;
}

/** At least one of the functions is needed. `settings` are the arguments of the `analyzer` block. */
export interface Rule extends RuleDescription {
  /** Called once, with the whole deployment, after all calls of `analyzeResource`. */
  analyze?(snapshot: Snapshot, settings: JsonObject): Violations | Promise<Violations>;
  /** Called for each planned instance, also for those that stay as they are or are removed; in no fixed order. */
  analyzeResource?(resource: ResourceChange, settings: JsonObject): Violations | Promise<Violations>;
}

export type Violations = Iterable<Violation> | AsyncIterable<Violation> | undefined;

export interface Violation {
  /** Whole sentences. Equal messages about one step are shown once for all hosts. */
  readonly message: string;
  /** Of the instance. Default: the one that `analyzeResource` was given; none in `analyze`. */
  readonly address?: string;
  /** The setting, whose source range is shown: `["mode"]`, `["environment", "PATH"]`. Default: the whole step. */
  readonly path?: readonly (string | number)[];
  /** The rule needs a value that is not known yet: reported as a warning, unless the block sets `undecided`. Default false. */
  readonly undecided?: boolean;
}
