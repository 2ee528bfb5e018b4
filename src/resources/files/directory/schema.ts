/**
 * @module Settings of `conn3x_directory`.
 */

import {
  absolutePath,
  bool,
  fileMode,
  follow,
  group,
  isSameSet,
  onRemove,
  owner,
  type Show,
  stringList,
} from "../../framework/index.ts";

const checkKeepPatterns = (names: readonly string[], show: Show): string | undefined => {
  const bad = names.find((name) => name === "" || name.includes("\0") || /(^|\/)\.\.?(\/|$)/.test(name));
  return bad === undefined
    ? undefined
    : `must contain paths that are absolute or relative to the directory, without "." or ".." components${show(`, not "${bad}"`)}`;
};

const followSetting = follow(
  "Conn3x manages the directory that the link points to. Otherwise, a link at the path is an error.",
);

export type DirectorySettings = typeof directorySettings;

export const directorySettings = {
  path: absolutePath({ overrides: { with: ["mode", "owner", "group"], without: ["purge"] } }),
  follow: followSetting,
  mode: fileMode("0755", "directory"),
  owner,
  group,
  recurse: bool({
    default: false,
    optional: true,
    observed: true,
    description:
      "Whether to apply the configured `owner`, `group` and `mode` to all contents of the directory. Entries that differ are reported as drift, and the plan lists them. Files become executable only if they already have an execute bit, which a mode such as `a=,u=rwX,go=rX` removes. Defaults to `false`.",
  }),
  purge: bool({
    default: false,
    optional: true,
    description:
      "Whether to remove all unmanaged files and links from the directory at any depth, along with directories that become empty. The plan lists them in `extra`. Defaults to `false`.",
  }),
  keep: stringList({
    optional: true,
    equivalent: isSameSet,
    // Only the removal of an entry can expose files to `purge` or `recurse`.
    isHarmlessEdit: (before, after) => (before ?? []).every((entry) => after?.includes(entry)),
    description:
      "Additional paths that `purge` and `recurse` skip, including all of their contents. Each path is absolute or relative to the directory. The wildcards `*`, `?` and `[…]` work as in the `-path` test of find(1), so `*` also matches slashes.",
    check: checkKeepPatterns,
  }),
  managed: stringList({
    optional: true,
    internal: { from: "other_steps" },
    hostEffect: false,
    description:
      "The absolute paths that other steps manage on the host, which `purge` and `recurse` skip. A path ends with a slash if the other step sets `recurse`, and with `/**` if the other step manages the directory's contents. It ends with `/./edited` if the other step only edits the file, which `recurse` then includes. The entry `PATH/./->TARGET` names a symbolic link and its target. An empty target stands for the current one. Conn3x sets this value automatically.",
  }),
  hands_on: stringList({
    computed: true,
    hostEffect: false,
    description:
      "The names of the settings that `recurse` applies to the directory's contents. The list includes `owner`, `group` and `mode` if they are set. It is null unless the step changes or deletes contents.",
  }),
  differing: stringList({
    computed: true,
    observed: true,
    follows: ["recurse"],
    description:
      "The entries whose owner, group or mode `recurse` will change, relative to the directory. After 1,000 entries, the rest are only counted. It is empty after an apply.",
  }),
  extra: stringList({
    computed: true,
    observed: true,
    follows: ["purge"],
    description:
      "The entries that `purge` will remove, relative to the directory. After 1,000 entries, the rest are only counted. It is empty after an apply.",
  }),
  on_remove: onRemove,
};
