/** @module The common result format of the benchmarks that compare Conn3x with a reference and enforce a budget. */

/** The options that every such benchmark accepts. */
export interface BenchOptions {
  /** The number of times that Conn3x and its reference run in turn. */
  readonly rounds: number;
  /** The `dist` directory of the build to measure. */
  readonly dist: string;
  /** The `dist` directory of an earlier build. If it is set, that build runs in every round as well. */
  readonly previous?: string;
  /** Restricts the benchmark to the cases whose name matches. */
  readonly only?: RegExp;
  /** Replaces the number of hosts in the `scale`, `fleet`, `zones`, `stack` and `tofu` benchmarks. Their budgets assume the default number. */
  readonly hostCount?: number;
}

/** One measured quantity, for which less is better. All arrays have one element per round, so elements with the same index form a pair. */
export interface Figure {
  /** The work and the quantity, such as "Copy 5,000 files, time". */
  readonly name: string;
  /** The unit of all values, such as `s`, `MB` or `round trips`. */
  readonly unit: string;
  /** The values of the measured build. */
  readonly values: readonly number[];
  /** The values of the earlier build, if {@link BenchOptions.previous} is set. */
  readonly previous?: readonly number[];
  /** The program that Conn3x is compared with, and its values. */
  readonly reference?: { readonly name: string; readonly values: readonly number[] };
  /** The goal for the median ratio to the reference, or for the median value if there is no reference. */
  readonly budget?: number;
}

/** Runs a benchmark and returns its figures. It throws if a run fails or produces the wrong result. */
export type Benchmark = (options: BenchOptions) => Promise<readonly Figure[]>;
