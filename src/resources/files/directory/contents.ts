/**
 * @module Queries and reports the contents of a directory for `recurse` and `purge`. A single query serves both
 * settings.
 */

import {
  at,
  buildOwnerAliasScript,
  type CommandResponse,
  type Diagnostic,
  type Displayed,
  definiteValue,
  hasDifferentOwnerNames,
  hasUnknown,
  lines,
  type ModifyRequest,
  type PartialValues,
  type PathFacts,
  type PlanDetail,
  type Planned,
  type Probe,
  quoted,
  ResponseError,
  raw,
  type SettingsDiff,
  type Stored,
  script,
  takeOwnerAliases,
  Unknown,
  warningDiagnostic,
} from "../../framework/index.ts";
import { findAllEntries, findExtraEntries } from "./purge.ts";
import { findDifferingEntries, recursiveSettings } from "./recurse.ts";
import type { DirectorySettings } from "./schema.ts";

/** The entries of a directory that need to change, as relative paths. A field is undefined if it was not queried. */
export interface DirectoryContents {
  /** The entries whose owner, group or mode `recurse` has to change. */
  readonly differing?: readonly string[];
  /**
   * The entries that `purge` will remove, or that will be deleted with the directory (see {@link PlannedDirectory}).
   */
  readonly extra?: readonly string[];
}

/**
 * The planned settings of a directory. `goes` is only defined if the plan removes the directory, and is true if its
 * contents are deleted too. No setting can express this, so {@link settingsForRemoval} adds the field, and Conn3x
 * passes it to the follow-up query and the plan hooks.
 */
export type PlannedDirectory = Planned<DirectorySettings> & { readonly goes?: boolean };

/**
 * Implements the `removal.asSettings` hook. The plan for a removal ignores `recurse` and `purge`, and lists all
 * contents if they will be deleted.
 */
export function settingsForRemoval({
  prior,
}: {
  readonly prior: Stored<DirectorySettings>;
}): PartialValues<DirectorySettings> {
  const values = { recurse: null, purge: null, goes: prior.on_remove === "delete" };
  return values;
}

/**
 * Builds the probe that resolves owner aliases and lists the entries that `recurse` changes and `purge` removes.
 * Returns undefined if none of this is needed.
 */
export function buildContentsProbe(facts: PathFacts, settings: PlannedDirectory): Probe | undefined {
  if (settings.goes !== undefined) return settings.goes ? buildListAllProbe(settings.path) : undefined;
  const isUnknown = settings.managed instanceof Unknown || settings.keep instanceof Unknown;
  const recurse = settings.recurse === true && !isUnknown && isRecursionKnown(settings);
  const purge = settings.purge === true && !isUnknown;
  if (!recurse && !purge) {
    return hasDifferentOwnerNames(settings, facts)
      ? { type: "script", script: lines([buildOwnerAliasScript(settings, facts), raw("echo - && echo -")]) }
      : undefined;
  }
  return {
    type: "slow",
    script: lines([
      buildOwnerAliasScript(settings, facts),
      recurse ? script`echo differing && ${findDifferingEntries(settings)} && echo || exit` : raw("echo -"),
      purge ? script`echo extra && ${findExtraEntries(settings)}` : raw("echo -"),
    ]),
  };
}

const buildListAllProbe = (path: string): Probe => ({
  type: "slow",
  script: script`printf '\n\n-\nextra\n' && ${findAllEntries(path)}`,
});

function isRecursionKnown(settings: Planned<DirectorySettings>): boolean {
  const names = definiteValue(settings.hands_on);
  return (
    names !== undefined &&
    !recursiveSettings.some((name) => names.includes(name) && hasUnknown(settings[name]))
  );
}

/**
 * Parses the response to {@link buildContentsProbe} and merges it into the facts of the directory.
 *
 * @throws ResponseError if the search failed or the response is malformed
 */
export function parseContents(
  { status, stdout: output, stderr }: CommandResponse,
  found: PathFacts,
): PathFacts & DirectoryContents {
  const { facts, rest } = takeOwnerAliases(output, found);
  if (status !== 0) {
    throw new ResponseError(`could not be searched: ${stderr.toString("utf8").trim().split("\n", 1)[0]}`);
  }
  const recurse = parseSection(rest, "differing", "\n");
  const purge = parseSection(recurse.rest, "extra", "");
  return {
    ...facts,
    ...(recurse.names === undefined ? {} : { differing: parseNames(recurse.names) }),
    ...(purge.names === undefined ? {} : { extra: parseNames(purge.names) }),
  };
}

/**
 * Parses one section of the response: a keyword line followed by NUL-terminated names, or a line with `-` if the
 * section was skipped.
 *
 * @param end the terminator after the last name, or an empty string if the section extends to the end of the response
 */
function parseSection(
  output: Buffer,
  word: string,
  end: string,
): { readonly names?: Buffer; readonly rest: Buffer } {
  const line = output.indexOf("\n") + 1;
  const header = output.toString("utf8", 0, line);
  const after = output.subarray(line);
  if (header === "-\n") return { rest: after };
  const length = end === "" ? after.length : measureNameList(after);
  if (header !== `${word}\n` || length < 0)
    throw new ResponseError("could not be searched: the directory listing is truncated");
  return { names: after.subarray(0, length), rest: after.subarray(length + end.length) };
}

/**
 * Returns the length in bytes of a list of NUL-terminated names that each start with `./`, or -1 if the list is not
 * followed by a newline.
 */
function measureNameList(output: Buffer): number {
  let position = 0;
  while (output.subarray(position, position + 2).toString() === "./") {
    const end = output.indexOf(0, position);
    if (end < 0) return -1;
    position = end + 1;
  }
  return output[position] === 0x0a ? position : -1;
}

/**
 * Plans the computed attributes for `purge` and `recurse`. `extra` and `differing` are empty after an apply, unless
 * their setting is externally managed.
 */
export function planContents({ diff }: ModifyRequest<DirectorySettings>): void {
  planNames(diff, "purge", "extra");
  planNames(diff, "recurse", "differing");
  if (diff.isIgnored("recurse")) return;
  const set = recursiveSettings.filter((name) => diff.config(name) !== null && !diff.isIgnored(name));
  const isKnown = [diff.get("recurse"), ...recursiveSettings.map((name) => diff.config(name))].every(
    (value) => !(value instanceof Unknown),
  );
  if (!isKnown) diff.setNewComputed("hands_on");
  else diff.setNew("hands_on", diff.get("recurse") === true ? set : null);
}

/** Plans the list of pending entries for a flag: empty if the flag is true, and null otherwise. */
function planNames(
  diff: SettingsDiff<DirectorySettings>,
  flag: "purge" | "recurse",
  names: "extra" | "differing",
): void {
  if (!diff.isIgnored(flag)) diff.setNew(names, getPlannedNames(diff.get(flag)));
}

/** Returns the planned value of a list of pending entries, given the flag that enables it. */
export function getPlannedNames(flag: Unknown | boolean | null): Unknown | readonly string[] | null {
  if (flag instanceof Unknown) return new Unknown();
  return flag === true ? [] : null;
}

const maxNamesShown = 20;

/**
 * Quotes a file name if it contains special characters, so that a malicious name cannot forge output lines or send
 * terminal escape sequences.
 */
export const quoteIfNeeded = (name: string): string => (quoted(name) === `"${name}"` ? name : quoted(name));

/**
 * Returns a warning that lists the entries that `purge` will remove. It also covers the cases in which the plan shows
 * no change to `extra`: on the first apply, and after `keep` was edited.
 */
export const warnAboutPurge = (
  { path, extra: planned }: Pick<Planned<DirectorySettings>, "path" | "extra">,
  extra: readonly string[],
  keepSetting = "keep",
) =>
  warnAboutEntries(planned, extra, "purge", "directory-files-purged", "Unmanaged files will be removed", [
    `The following entries in ${path} are not managed by any step, so "purge" will remove them:`,
    `To preserve an entry, add it to "${keepSetting}".`,
  ]);

/** Returns a warning that lists the entries whose owner, group or mode `recurse` will change. */
export const warnAboutRecursiveChange = (
  { path, hands_on: settings, differing: planned }: Planned<DirectorySettings>,
  names: readonly string[],
) =>
  warnAboutEntries(
    planned,
    names,
    "recurse",
    "recursive-permission-change",
    "Owner or mode will change recursively",
    [
      `Because "recurse" is enabled, the ${definiteValue(settings)?.join(" and ") ?? ""} of ${path} will also be applied to these entries:`,
      'To leave an entry unchanged, add it to "keep".',
    ],
  );

/**
 * Returns a warning that lists the entries that the apply will change, or no warning if there are no such entries.
 *
 * @param planned the planned list of pending entries. It is non-empty if the setting is externally managed, in which
 *   case nothing changes.
 */
function warnAboutEntries(
  planned: Planned<DirectorySettings>["extra"],
  names: readonly string[],
  setting: "purge" | "recurse",
  code: string,
  summary: string,
  [before, after]: readonly [string, string],
): readonly Diagnostic[] {
  if (names.length === 0 || !Array.isArray(planned) || planned.length > 0) return [];
  const shown = names.slice(0, maxNamesShown).map((name) => `  ${quoteIfNeeded(name)}`);
  const more = names.length > maxNamesShown ? [`  (and ${names.length - maxNamesShown} more)`] : [];
  return [
    warningDiagnostic(code, summary, [before, ...shown, ...more, after].join("\n"), {
      attribute: at(setting),
    }),
  ];
}

type DisplayedPurge = Pick<Displayed<DirectorySettings>, "path" | "keep" | "managed" | "extra"> & {
  readonly exclude?: Displayed<DirectorySettings>["keep"];
};

/**
 * Returns a plan line for each entry that `purge` removes, because the warning omits the names under an external
 * engine. Returns no lines if the names are sensitive or were listed with settings that differ from the planned ones.
 */
export function describePurgedEntries(before: DisplayedPurge, after: DisplayedPurge): readonly PlanDetail[] {
  const isEdited = (["path", "keep", "exclude", "managed"] as const).some(
    (name) => String(before[name]) !== String(after[name]),
  );
  if (isEdited || !Array.isArray(before.extra) || !Array.isArray(after.extra) || after.extra.length > 0)
    return [];
  return before.extra.map((name) => ["-", quoteIfNeeded(name)]);
}

/** The maximum number of names that are stored in a list of entries. Any further names are only counted. */
const maxNamesStored = 1000;

/**
 * Parses a directory listing from find(1).
 *
 * @param names the raw listing, in which each name starts with `./` and ends with a NUL byte
 * @returns the names relative to the directory, sorted in byte order
 * @throws ResponseError if the listing is malformed
 */
export function parseNames(names: Buffer): readonly string[] {
  if (names.length === 0) return [];
  const all = names.toString("utf8").split("\0");
  if (all.pop() !== "" || !all.every((name) => name.startsWith("./"))) {
    throw new ResponseError("could not be searched: the directory listing is malformed");
  }
  return sortAndTruncateNames(all.map((name) => name.slice(2)));
}

/** Sorts names in byte order. A list that exceeds the limit is truncated and ends with the number of omitted names. */
export function sortAndTruncateNames(names: readonly string[]): readonly string[] {
  const sorted = names.toSorted((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
  if (sorted.length <= maxNamesStored) return sorted;
  return [...sorted.slice(0, maxNamesStored), `(and ${sorted.length - maxNamesStored} more)`];
}
