/**
 * @module The options that select a part of the configuration, named as the flags of `conn3x plan`.
 */
import { namesIn } from "../evaluate/hosts/host-pattern.ts";

/** Within a list any entry counts. Of several lists an instance must fit each; an empty or absent one asks for nothing. */
export interface SelectionNames {
  /** Addresses of modules, resources or instances; with everything that they come after, as in OpenTofu. */
  readonly target?: readonly string[];
  /** Names of circuits; with everything that they come after. */
  readonly circuit?: readonly string[];
  /** Patterns of steps, handlers and modules (`web/nginx/site`, `conf*`); with what they refer to and notify. */
  readonly step?: readonly string[];
  /** Steps with one of these tags, or with the tag `always`; with what they refer to and notify. */
  readonly tags?: readonly string[];
  /** Leaves out steps with one of these tags. What refers to them gets their stored values. */
  readonly skipTags?: readonly string[];
  /** Leaves out addresses, steps or hosts, and what refers to them. */
  readonly exclude?: readonly string[];
  /** Patterns of hosts and groups: `web*`, `!db1`, `&canary`. */
  readonly limit?: readonly string[];
  /** Names of hosts that `on_unreachable = "skip"` leaves out, as `exclude` would. No option: see `skipUnreachableHosts`. */
  readonly skipped?: readonly string[];
  /** Whether `step` and `tags` also bring everything that their steps and handlers come after. Default false. */
  readonly withEarlier?: boolean;
}

/** Only the names, of options that have more; each with its default. */
export const selectionNames = (given: SelectionNames): Required<SelectionNames> => ({
  target: given.target ?? [],
  circuit: given.circuit ?? [],
  step: given.step ?? [],
  tags: given.tags ?? [],
  skipTags: given.skipTags ?? [],
  exclude: given.exclude ?? [],
  limit: given.limit ?? [],
  skipped: given.skipped ?? [],
  withEarlier: given.withEarlier ?? false,
});

/** Whether anything may be left out. */
export const isSelective = (names: SelectionNames): boolean =>
  Object.values(selectionNames(names)).some((list) => Array.isArray(list) && list.length > 0);

/** Whether steps are chosen by themselves, so that their order brings nothing along. */
export const isExact = ({ step = [], tags = [] }: SelectionNames): boolean => step.length + tags.length > 0;

/** Whether a step may be left out although a later one on its host is chosen. */
export const mayLeaveGaps = (names: SelectionNames): boolean =>
  isExact(names) || (names.skipTags?.length ?? 0) + (names.exclude?.length ?? 0) > 0;

/** The entries of options that may each hold several, with commas. */
export const patternsIn = (options: readonly string[]): readonly string[] =>
  options.flatMap((option) => splitOutsideQuotes(option, ","));

/** What is wrong with a `-limit`: none that is empty may pass for all hosts. */
export const wrongLimit = (text: string): string | undefined =>
  patternsIn([text]).some((pattern) => namesIn(pattern) === "")
    ? `must not contain an empty host pattern, but is ${JSON.stringify(text)}`
    : undefined;

/** The trimmed parts of a text. A separator within a quoted key, as in `site["a,b"]`, is part of that. */
export function splitOutsideQuotes(text: string, separator: string): readonly string[] {
  const parts = [""];
  for (const [token] of text.matchAll(/"(?:[^"\\]|\\.)*"|./gs)) {
    if (token === separator) parts.push("");
    else parts[parts.length - 1] += token;
  }
  return parts.map((part) => part.trim());
}
