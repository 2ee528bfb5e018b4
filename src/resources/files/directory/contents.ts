/**
 * @module The content of a directory for `recurse` and `purge`: one question for both.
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
import { findAll, findExtra } from "./purge.ts";
import { findOthers, recursive } from "./recurse.ts";
import type { DirectorySettings } from "./schema.ts";

/** Names relative to the directory; absent where that was not looked at. */
export interface Contents {
  /** What is not as `recurse` wants it. */
  readonly differing?: readonly string[];
  /** What `purge` is to remove, or what goes with the directory: see {@link PlannedDirectory}. */
  readonly extra?: readonly string[];
}

/**
 * A directory in a plan. If the plan removes it, `goes` tells whether its contents are deleted too. No setting can express that, so
 * {@link settingsForRemoval} adds this member, which Conn3x passes on to the follow-up query and the plan hooks.
 */
export type PlannedDirectory = Planned<DirectorySettings> & { readonly goes?: boolean };

/** The hook `removal.asSettings`: the plan of a removal lists all contents, and ignores `recurse` and `purge`. */
export function settingsForRemoval({
  prior,
}: {
  readonly prior: Stored<DirectorySettings>;
}): PartialValues<DirectorySettings> {
  const values = { recurse: null, purge: null, goes: prior.on_remove === "delete" };
  return values;
}

/** Returns the query for the names of the owners, the entries that `recurse` changes, and the entries that `purge` removes. */
export function askContents(facts: PathFacts, settings: PlannedDirectory): Probe | undefined {
  if (settings.goes !== undefined) return settings.goes ? askAll(settings.path) : undefined;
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
      recurse ? script`echo differing && ${findOthers(settings)} && echo || exit` : raw("echo -"),
      purge ? script`echo extra && ${findExtra(settings)}` : raw("echo -"),
    ]),
  };
}

const askAll = (path: string): Probe => ({
  type: "slow",
  script: script`printf '\n\n-\nextra\n' && ${findAll(path)}`,
});

function isRecursionKnown(settings: Planned<DirectorySettings>): boolean {
  const names = definiteValue(settings.hands_on);
  return names !== undefined && !recursive.some((name) => names.includes(name) && hasUnknown(settings[name]));
}

/** @throws ResponseError when the host answered something else */
export function parseContents(
  { status, stdout: answer, stderr }: CommandResponse,
  found: PathFacts,
): PathFacts & Contents {
  const { facts, rest } = takeOwnerAliases(answer, found);
  if (status !== 0) {
    throw new ResponseError(`could not be searched: ${stderr.toString("utf8").trim().split("\n", 1)[0]}`);
  }
  const recurse = section(rest, "differing", "\n");
  const purge = section(recurse.rest, "extra", "");
  return {
    ...facts,
    ...(recurse.names === undefined ? {} : { differing: parseNames(recurse.names) }),
    ...(purge.names === undefined ? {} : { extra: parseNames(purge.names) }),
  };
}

/**
 * A line with a word, and names that end with NUL; `-` where there are none.
 *
 * @param end what is after the last name; nothing where the answer ends with it
 */
function section(
  answer: Buffer,
  word: string,
  end: string,
): { readonly names?: Buffer; readonly rest: Buffer } {
  const line = answer.indexOf("\n") + 1;
  const reported = answer.toString("utf8", 0, line);
  const after = answer.subarray(line);
  if (reported === "-\n") return { rest: after };
  const length = end === "" ? after.length : lengthOfNames(after);
  if (reported !== `${word}\n` || length < 0)
    throw new ResponseError("could not be searched: the directory listing is truncated");
  return { names: after.subarray(0, length), rest: after.subarray(length + end.length) };
}

/** Names begin with `./`: what follows a NUL and is none of them is the end. */
function lengthOfNames(answer: Buffer): number {
  let position = 0;
  while (answer.subarray(position, position + 2).toString() === "./") {
    const end = answer.indexOf(0, position);
    if (end < 0) return -1;
    position = end + 1;
  }
  return answer[position] === 0x0a ? position : -1;
}

/** After an apply nothing is left of either, unless somebody else decides about that. */
export function planContents({ diff }: ModifyRequest<DirectorySettings>): void {
  planNames(diff, "purge", "extra");
  planNames(diff, "recurse", "differing");
  if (diff.isIgnored("recurse")) return;
  const set = recursive.filter((name) => diff.config(name) !== null && !diff.isIgnored(name));
  const isKnown = [diff.get("recurse"), ...recursive.map((name) => diff.config(name))].every(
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
  if (!diff.isIgnored(flag)) diff.setNew(names, plannedNames(diff.get(flag)));
}

/** Returns the planned value of a list of pending entries, given the flag that enables it. */
export function plannedNames(flag: Unknown | boolean | null): Unknown | readonly string[] | null {
  if (flag instanceof Unknown) return new Unknown();
  return flag === true ? [] : null;
}

const namesShown = 20;

/** Whoever put a name there shall not write lines of ours with it, nor speak to the terminal. */
export const onOneLine = (name: string): string => (quoted(name) === `"${name}"` ? name : quoted(name));

/** Reported also where the plan shows no change of `extra`: nothing is stored yet, or `keep` was edited. */
export const willBeRemoved = (
  { path, extra: planned }: Pick<Planned<DirectorySettings>, "path" | "extra">,
  extra: readonly string[],
  sparing = "keep",
) =>
  listed(planned, extra, "purge", "directory-files-purged", "Unmanaged files will be removed", [
    `The following entries in ${path} are not managed by any step, so "purge" will remove them:`,
    `To preserve an entry, add it to "${sparing}".`,
  ]);

/** Like {@link willBeRemoved}, but for owner, group and mode. */
export const willBeSet = (
  { path, hands_on: settings, differing: planned }: Planned<DirectorySettings>,
  names: readonly string[],
) =>
  listed(planned, names, "recurse", "recursive-permission-change", "Owner or mode will change recursively", [
    `Because "recurse" is enabled, the ${definiteValue(settings)?.join(" and ") ?? ""} of ${path} will also be applied to these entries:`,
    'To leave an entry unchanged, add it to "keep".',
  ]);

/** @param planned what somebody else decides about is planned to stay */
function listed(
  planned: Planned<DirectorySettings>["extra"],
  names: readonly string[],
  setting: "purge" | "recurse",
  code: string,
  summary: string,
  [before, after]: readonly [string, string],
): readonly Diagnostic[] {
  if (names.length === 0 || !Array.isArray(planned) || planned.length > 0) return [];
  const shown = names.slice(0, namesShown).map((name) => `  ${onOneLine(name)}`);
  const more = names.length > namesShown ? [`  (and ${names.length - namesShown} more)`] : [];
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
 * Returns a line of the plan for each entry that a purge removes, because the warning has no names under an external engine. There
 * are no lines if the names are sensitive, or if they were listed under other settings than the planned ones.
 */
export function purgedNames(before: DisplayedPurge, after: DisplayedPurge): readonly PlanDetail[] {
  const isEdited = (["path", "keep", "exclude", "managed"] as const).some(
    (name) => String(before[name]) !== String(after[name]),
  );
  if (isEdited || !Array.isArray(before.extra) || !Array.isArray(after.extra) || after.extra.length > 0)
    return [];
  return before.extra.map((name) => ["-", onOneLine(name)]);
}

/** Names that are listed; of more only how many there are. */
const namesListed = 1000;

/**
 * @param names each after `./` and before a NUL
 * @returns names relative to the directory, in the order of their bytes
 * @throws ResponseError when it is not of that form
 */
export function parseNames(names: Buffer): readonly string[] {
  if (names.length === 0) return [];
  const all = names.toString("utf8").split("\0");
  if (all.pop() !== "" || !all.every((name) => name.startsWith("./"))) {
    throw new ResponseError("could not be searched: the directory listing is malformed");
  }
  return listNames(all.map((name) => name.slice(2)));
}

/** In the order of their bytes; of very many only the first ones and the number of the rest. */
export function listNames(names: readonly string[]): readonly string[] {
  const sorted = names.toSorted((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
  if (sorted.length <= namesListed) return sorted;
  return [...sorted.slice(0, namesListed), `(and ${sorted.length - namesListed} more)`];
}
