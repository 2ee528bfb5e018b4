/** @module The options that select part of a configuration. They are named after the flags of `conn3x plan`. */
import { stripPatternPrefix } from "../evaluate/hosts/host-pattern.ts";

/** A target in a `run_on` list, on which the instances of one resource are left out. */
export interface DownTarget {
  readonly resource: string;
  readonly target: string;
}

/**
 * The options that filter a run, such as `-target` and `-limit`. Different options are combined with AND, and the
 * entries of one option with OR. An empty or absent option matches everything.
 */
export interface RunFilterOptions {
  /** The addresses of modules, resources or instances to select. As in OpenTofu, their dependencies are included. */
  readonly target?: readonly string[];
  /** The names of the `circuit` blocks to run (`-circuit`). Their dependencies are also included. */
  readonly circuit?: readonly string[];
  /**
   * Patterns that select steps, handlers and modules, such as `web/nginx/site` or `conf*`. The resources that they
   * refer to or notify are included.
   */
  readonly step?: readonly string[];
  /**
   * The tags of steps to select. Steps tagged `always` are included, as are the resources that the selected steps refer
   * to or notify.
   */
  readonly tags?: readonly string[];
  /** The tags of steps to skip. References to a skipped step use its values from the state. */
  readonly skipTags?: readonly string[];
  /** The addresses, steps or hosts to exclude. Resources that refer to them are excluded too. */
  readonly exclude?: readonly string[];
  /** Patterns that select hosts and groups, such as `web*`, `!db1` or `&canary`. */
  readonly limit?: readonly string[];
  /**
   * The hosts to exclude because of `exclude_hosts` or `on_unreachable = "skip"`. It is set by `skipUnreachableHosts`,
   * not by a command-line flag.
   */
  readonly skipped?: readonly string[];
  /** The unreachable targets of the members with `on_unreachable = "skip"`. `skipUnreachableHosts` sets it too. */
  readonly downTargets?: readonly DownTarget[];
  /** The hosts to exclude because they have caused errors. The engine sets it for `-keep-going`. */
  readonly failed?: readonly string[];
  /** The hosts that need a review, which are excluded as if by `-limit`. The engine sets it for `-drift-only`. */
  readonly withheld?: readonly string[];
  /**
   * Whether `-step` and `-tags` also include all earlier steps, in addition to the matching steps and handlers. The
   * default is false.
   */
  readonly withEarlier?: boolean;
  /** The host of the `run_once` steps in the circuits that have it (`-run-once-on`). It selects nothing. */
  readonly runOnceOn?: string;
}

/**
 * Extracts the filter options (`-target`, `-limit` and so on) from a larger options object, and fills in their
 * defaults.
 */
export const normalizeSelection = (options: RunFilterOptions): Required<RunFilterOptions> => ({
  target: options.target ?? [],
  circuit: options.circuit ?? [],
  step: options.step ?? [],
  tags: options.tags ?? [],
  skipTags: options.skipTags ?? [],
  exclude: options.exclude ?? [],
  limit: options.limit ?? [],
  skipped: options.skipped ?? [],
  downTargets: options.downTargets ?? [],
  failed: options.failed ?? [],
  withheld: options.withheld ?? [],
  withEarlier: options.withEarlier ?? false,
  runOnceOn: options.runOnceOn ?? "",
});

/** Checks whether an option such as `-target`, `-tags` or `-limit` restricts the run. */
export const isSelective = (names: RunFilterOptions): boolean =>
  Object.values(normalizeSelection(names)).some((list) => Array.isArray(list) && list.length > 0);

/**
 * Checks whether `step` or `tags` is set. These options select individual steps without the steps that precede them.
 */
export const selectsIndividualSteps = ({ step = [], tags = [] }: RunFilterOptions): boolean =>
  step.length + tags.length > 0;

/** Checks whether the options can skip a step but still run a later step on the same host, as `-tags` can. */
export const mayLeaveGaps = (names: RunFilterOptions): boolean =>
  selectsIndividualSteps(names) || (names.skipTags?.length ?? 0) + (names.exclude?.length ?? 0) > 0;

/** Splits comma-separated option values into a flat list of patterns. */
export const splitPatterns = (options: readonly string[]): readonly string[] =>
  options.flatMap((option) => splitOutsideQuotes(option, ","));

/** Returns an error message if a `-limit` value contains an empty pattern, which must not be mistaken for all hosts. */
export const validateLimit = (text: string): string | undefined =>
  splitPatterns([text]).some((pattern) => stripPatternPrefix(pattern) === "")
    ? `must not contain an empty host pattern, but the value is ${JSON.stringify(text)}`
    : undefined;

/** Splits a string at a separator and trims the parts. Separators inside quotes, as in `site["a,b"]`, are preserved. */
export function splitOutsideQuotes(text: string, separator: string): readonly string[] {
  const parts = [""];
  for (const [token] of text.matchAll(/"(?:[^"\\]|\\.)*"|./gs)) {
    if (token === separator) parts.push("");
    else parts[parts.length - 1] += token;
  }
  return parts.map((part) => part.trim());
}
