/**
 * @module Builds the scripts for `recurse`, which sets the owner, group and mode of everything in a directory. Symbolic
 * links are never followed, so only the link itself is changed. Mount points and files that other steps manage are
 * skipped.
 */

import {
  classifyOperation,
  definiteValue,
  forEachEntry,
  forEachPinnedEntry,
  formatMode,
  type Planned,
  parseMode,
  raw,
  reportUnsafeEntries,
  type Script,
  script,
  sweepFunction,
  temporaryFamily,
  temporaryNamePattern,
} from "../../framework/index.ts";
import changeByLevelLibrary from "./change-by-level.sh";
import { buildSearchScript, type DirectorySearchSettings } from "./find-filters.ts";
import { printPrivilegedFiles } from "./privileged-files.ts";
import type { DirectorySettings } from "./schema.ts";

/** The names of the settings that `recurse` applies to the contents of a directory. */
export const recursiveSettings = ["owner", "group", "mode"] as const;

/**
 * The owner, group and mode to apply recursively to a directory's contents. A field is undefined unless the user
 * configured it explicitly.
 */
interface RecursiveOwnerAndMode {
  readonly owner: string | undefined;
  readonly group: string | undefined;
  readonly mode: string | undefined;
}

/** The settings needed to recursively change the owner, group and mode of a directory's contents. */
export type RecursiveChownChmodSettings = DirectorySearchSettings &
  Pick<Planned<DirectorySettings>, (typeof recursiveSettings)[number] | "hands_on">;

function selectMetadata(settings: RecursiveChownChmodSettings): RecursiveOwnerAndMode {
  const [owner, group, mode] = recursiveSettings.map((name) =>
    definiteValue(settings.hands_on)?.includes(name) ? definiteValue(settings[name]) : undefined,
  );
  return { owner, group, mode };
}

const executeBits = 0o111;
const permissionBits = 0o777;

/**
 * Resolves a mode for directories, executable files and other files. Files never receive the setuid, setgid or sticky
 * bit. A mode such as `a=,u=rwX` removes the execute bits from files only (ansible/ansible#57952).
 */
function deriveModes(mode: string) {
  const executable = parseMode(mode, { kind: "file", mode: executeBits }) & permissionBits;
  return { directory: parseMode(mode, { kind: "directory" }), executable, plain: executable & ~executeBits };
}

/** Returns find(1) tests, each of which matches entries whose owner, group or mode differs from the desired one. */
function buildDifferenceTests({ owner, group, mode }: RecursiveOwnerAndMode): readonly Script[] {
  const ownerTests = [
    ...(owner === undefined ? [] : [script`! -user ${owner}`]),
    ...(group === undefined ? [] : [script`! -group ${group}`]),
  ];
  if (mode === undefined) return ownerTests;
  const { directory, executable, plain } = deriveModes(mode);
  return [
    ...ownerTests,
    script`-type d ! -perm ${formatMode(directory)}`,
    script`-type f ! -perm ${formatMode(executable)} ! -perm ${formatMode(plain)}`,
  ];
}

const anyOf = (tests: readonly Script[]): Script =>
  raw(`\\( ${tests.map(({ text }) => `\\( ${text} \\)`).join(" -o ")} \\)`);

/**
 * Returns a script that defines the shell function `c3x_act`, which runs chown and chmod in a single pass. In a second
 * pass, the new owner could fail the security check that precedes chmod. chown runs first, and only if needed, because
 * it clears setuid bits and file capabilities.
 */
function defineChangeFunction(metadata: RecursiveOwnerAndMode): Script {
  const { owner, group, mode } = metadata;
  const chown = script`${raw(owner === undefined ? "chgrp" : "chown")} -h -- ${[owner, group].filter((one) => one !== undefined).join(":")}`;
  const setsOwnership = owner !== undefined || group !== undefined;
  if (mode === undefined) return script`c3x_act() { ${chown} "$@"; }`;
  const { directory, executable } = deriveModes(mode);
  const owners = buildDifferenceTests({ ...metadata, mode: undefined });
  // The type tests skip symbolic links, because chmod would change their targets.
  return script`c3x_act() {
  ${setsOwnership ? script`find "$@" -prune ${anyOf(owners)} -exec ${chown} {} + || return` : raw("")}
  find "$@" -prune -type d -exec chmod -- ${formatMode(directory).padStart(5, "0")} {} + -o -type f -exec chmod -- ${formatSymbolicMode(executable)} {} +
}`;
}

/**
 * Formats a mode symbolically, such as `u=rwX,g=rX,o=`. Assigning with `=` clears the set-ID bits, and `X` keeps
 * non-executable files non-executable.
 */
const formatSymbolicMode = (mode: number): string =>
  ["u", "g", "o"]
    .map((who, i) => {
      const bits = (mode >> (6 - 3 * i)) & 7;
      return `${who}=${bits & 4 ? "r" : ""}${bits & 2 ? "w" : ""}${bits & 1 ? "X" : ""}`;
    })
    .join(",");

/**
 * Returns a script that lists the entries whose owner, group or mode differs. Each name starts with `./` and ends with
 * a NUL byte. Files that will lose privileges are listed a second time, with a slash after the name.
 */
export const findDifferingEntries = (settings: RecursiveChownChmodSettings): Script => {
  const metadata = selectMetadata(settings);
  const tests = buildDifferenceTests(metadata);
  const owners = buildDifferenceTests({ ...metadata, mode: undefined });
  const privileged = printPrivilegedFiles(owners.length > 0 ? anyOf(owners) : undefined);
  return tests.length === 0
    ? raw(":")
    : buildSearchScript(
        settings,
        "recurse",
        script`find . -mindepth 1 -xdev "$@" ${anyOf(tests)} -print0 ${privileged}`,
      );
};

/** Returns a script that recursively removes temporary directories left behind by an interrupted Conn3x run. */
const removeLeftovers = (path: string): Script =>
  script`find . -xdev -type d -name ${temporaryNamePattern} -prune -print0 | ${forEachEntry(script`${sweepFunction}
c3x_act() { c3x_check_ancestors "$PWD"; c3x_sweep ${temporaryFamily(path)}; }`)}`;

/**
 * Returns a script that recursively fixes the owner, group and mode. It processes a directory's contents before the
 * directory itself, so that the new owner cannot tamper with files that are still being changed. It only visits each
 * directory separately if other users can modify the tree, or if the change in bulk has failed.
 */
export const setMetadataRecursively = (settings: RecursiveChownChmodSettings): Script => {
  const metadata = selectMetadata(settings);
  const change = defineChangeFunction(metadata);
  const differs = anyOf(buildDifferenceTests(metadata));
  return buildSearchScript(
    settings,
    "recurse",
    script`${removeLeftovers(settings.path)}
${raw(changeByLevelLibrary)}
# The function is passed in the environment, because find would replace the braces in it.
export c3x_change=${change.text}
# shellcheck disable=SC2016 # The inner shell expands the variables.
c3x_change_by_level "$@" ${differs} -exec sh -c 'eval "$c3x_change"; c3x_act "$@"' sh {} + 2>/dev/null ||
  find . -mindepth 1 -xdev -depth "$@" ${differs} -print0 | ${forEachPinnedEntry(settings.path, change, classifyChange(metadata))} || exit`,
  );
};

const classifyChange = ({ owner, group, mode }: RecursiveOwnerAndMode): string =>
  classifyOperation(owner, group, mode === undefined ? undefined : formatMode(deriveModes(mode).directory));

/** Returns a script that reports the entries that {@link setMetadataRecursively} would refuse to change. */
export function checkRecursion(settings: RecursiveChownChmodSettings): Script {
  const metadata = selectMetadata(settings);
  const tests = buildDifferenceTests(metadata);
  return tests.length === 0
    ? raw(":")
    : buildSearchScript(settings, "recurse", reportUnsafeEntries(classifyChange(metadata), anyOf(tests)));
}
