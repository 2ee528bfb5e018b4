/**
 * @module How steps that follow each other share round trips. The host is read once for all of them, before any is applied, so a
 * kind has to say what is left of its facts after the operations of the earlier steps.
 */
import { plainPath } from "../../values/host-path.ts";
import type { PlainObject } from "../../values/plain.ts";
import type { Operation } from "./operation.ts";
import type { Found } from "./reading.ts";

export interface InSeries<F> {
  /**
   * Steps of one family form a series: `files`, `packages`. Undefined: the object is applied by itself.
   *
   * @param object as planned; computed attributes may be unknown
   */
  readonly family: (object: PlainObject) => string | undefined;
  /**
   * What a read would find after the earlier steps. Undefined where only the host can tell: it is then read again.
   *
   * @param earlier those that change something, in order
   */
  readonly predict: (step: ReadStep<F>, earlier: readonly DecidedStep[]) => Found<F> | undefined;
  /** Operations that do the work of all these steps at once. Unset: each step's own are sent, one behind the other. */
  readonly merge?: (steps: readonly DecidedStep<F>[]) => readonly Operation[];
}

export interface ReadStep<F = unknown, O = PlainObject> {
  /** Of its kind: `conn3x_file`. */
  readonly type: string;
  /** Its key of `StepKind.exclusive`: for a file the path. */
  readonly key: string;
  readonly want: O;
  readonly found: Found<F>;
}

export interface DecidedStep<F = unknown, O = PlainObject> extends ReadStep<F, O> {
  readonly operations: readonly Operation[];
}

/** The key as the host has it: a path without symbolic links. */
export const resolvedKey = ({ key, found }: ReadStep<unknown, unknown>): string =>
  plainPath(found.realNames?.[key] ?? key);
