/**
 * @module Compares the desired and current state of a custom resource, as text or as JSON. JSON numbers keep their full
 * precision.
 */

import {
  type Config,
  type Diagnostic,
  errorAt,
  isJsonArray,
  isJsonObject,
  type Json,
  jsonText,
  knownStrings,
  type MaybeUnknown,
  oneOf,
  type Settings,
  stringList,
  tryParseJson,
} from "../../framework/index.ts";
import { checkJsonPath, copyAtPath, getChild, parsePath } from "./json-path.ts";

/** Returns the declarations of the `compare` and `ignore` settings, with the given default for `compare`. */
export const comparisonSettings = (defaultMode: "text" | "json" | "json_subset") => ({
  compare: oneOf(["text", "json", "json_subset"], {
    optional: true,
    default: defaultMode,
    description: `How the desired state is compared with the state on the host. \`text\` compares strings and ignores trailing line breaks. \`json\` compares JSON values and ignores formatting and key order. \`json_subset\` also ignores and preserves keys that exist only on the host. Defaults to \`${defaultMode}\`.`,
  }),
  ignore: stringList({
    optional: true,
    default: [],
    description:
      'The paths of externally managed values in the JSON, such as `updated_at`, `items[*].id` or `labels["a.b"]`. These values are not compared, and an update preserves them.',
    check: (paths, show) => paths.map((path) => checkJsonPath(path, show)).find(Boolean),
  }),
});

/**
 * A strategy for comparing the desired state of an object (`wanted`) with its current state on the host (`present`).
 */
export interface StateComparisonStrategy {
  /**
   * Returns the value to record in the state: the current value without its ignored parts. If nothing has drifted, it
   * returns `wanted` verbatim to avoid a spurious diff.
   */
  readonly observed: (wanted: string, present: string) => string;
  /**
   * Returns the state that an update writes: the desired state, plus the current values of all ignored and unmanaged
   * parts.
   */
  readonly written: (wanted: string, present: string) => string;
  /** Normalizes the object's content, so that equivalent text or JSON produces the same string. */
  readonly canonical: (state: string) => string;
}

/** Removes trailing line breaks and normalises host output to Unicode NFC, the form that all HCL strings have. */
const normalizeText = (text: string): string => text.normalize().replace(/(?<![\r\n])[\r\n]+$/, "");

const textComparison: StateComparisonStrategy = {
  observed: (wanted, present) =>
    normalizeText(wanted) === normalizeText(present)
      ? wanted
      : normalizeText(present) + (wanted.endsWith("\n") ? "\n" : ""),
  written: (wanted) => wanted,
  canonical: normalizeText,
};

type StateComparisonSettings = ReturnType<typeof comparisonSettings>;

/**
 * Returns the comparison strategy for the `compare` and `ignore` settings. A JSON comparison falls back to text if
 * either side is not valid JSON.
 */
export function createComparison({
  compare,
  ignore,
}: Settings<StateComparisonSettings>): StateComparisonStrategy {
  if (compare !== "json" && compare !== "json_subset") return textComparison;
  const paths = ignore.map((path) => parsePath(path)!);
  const withIgnored = (target: Json, source: Json | undefined): string =>
    jsonText(paths.reduce<Json | undefined>((json, path) => copyAtPath(json, source, path), target) ?? null);
  return {
    observed(wanted, present) {
      const [want, have] = [tryParseJson(wanted), tryParseJson(present)];
      if (want === undefined || have === undefined) return textComparison.observed(wanted, present);
      const compared = compare === "json" ? have : restrictToDesired(have, want);
      const isEqual =
        withIgnored(compared, undefined).normalize() === withIgnored(want, undefined).normalize();
      const observedText = withIgnored(compared, want);
      return isEqual || observedText === jsonText(want) ? wanted : observedText;
    },
    written(wanted, present) {
      const [want, have] = [tryParseJson(wanted), tryParseJson(present)];
      if (want === undefined || have === undefined) return wanted;
      const text = withIgnored(compare === "json" ? want : mergeJson(have, want), have);
      return text === jsonText(want) ? wanted : text;
    },
    canonical(state) {
      const json = tryParseJson(state);
      return json === undefined ? state : withIgnored(json, undefined);
    },
  };
}

/** Returns `have` without the object keys that are missing from `want`, at any depth. */
function restrictToDesired(have: Json, want: Json | undefined): Json {
  if (isJsonArray(have))
    return have.map((element, index) => restrictToDesired(element, getChild(want, index)));
  if (!isJsonObject(have) || !isJsonObject(want)) return have;
  const named = Object.entries(have).filter(([key]) => Object.hasOwn(want, key));
  return Object.fromEntries(named.map(([key, member]) => [key, restrictToDesired(member, want[key])]));
}

/**
 * Merges `want` into `have` recursively. An array that differs is replaced entirely, because its elements cannot be
 * matched by position.
 */
function mergeJson(have: Json | undefined, want: Json): Json {
  if (isJsonArray(have) && jsonText(restrictToDesired(have, want)) === jsonText(want)) return have;
  if (!isJsonObject(have) || !isJsonObject(want)) return want;
  const members = Object.entries(want).map(([key, member]) => [key, mergeJson(getChild(have, key), member)]);
  return { ...have, ...Object.fromEntries(members) };
}

/**
 * Checks that `compare` is consistent with `ignore`, and that the desired state is valid JSON if it is compared as
 * JSON.
 *
 * @param setting the name of the setting that contains the desired state
 */
export function checkComparison<N extends string>(
  config: Config<StateComparisonSettings> & { readonly [K in NoInfer<N>]: MaybeUnknown<string | null> },
  setting: N,
): readonly Diagnostic[] {
  const { compare } = config;
  if (compare === "text") {
    return knownStrings(config.ignore).length === 0
      ? []
      : [
          errorAt(
            "ignore",
            "comparison-paths-require-json",
            "Ignored paths require a JSON comparison",
            'The setting "ignore" only applies to JSON comparisons, but "compare" is set to "text". Set compare = "json", or remove "ignore".',
          ),
        ];
  }
  const wanted = config[setting];
  if (typeof compare !== "string" || typeof wanted !== "string" || tryParseJson(wanted) !== undefined)
    return [];
  const detail = `The setting "${setting}" is compared as JSON, but it is not valid JSON. Build it with jsonencode(), or set compare = "text".`;
  return [errorAt(setting, "invalid-json", "Invalid JSON", detail)];
}
