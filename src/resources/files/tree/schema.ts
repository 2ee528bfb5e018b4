/**
 * @module Settings of `conn3x_tree`.
 */
import {
  absolutePath,
  badGlob,
  bool,
  fileMode,
  group,
  onRemove,
  owner,
  string,
  stringList,
  stringMap,
} from "../../framework/index.ts";
import { directorySettings } from "../directory/schema.ts";

const { follow, managed, extra } = directorySettings;

/** What these come to is in `files`, where it is compared and counts for the revision. */
const inFiles = { optional: true, hostEffect: false } as const;

export type TreeSettings = typeof treeSettings;

export const treeSettings = {
  path: absolutePath<"follow">((known) => ({
    what: "directory",
    followsLinks: known("follow") === true,
    fills: true,
  })),
  source: string({
    required: true,
    inheritsHostValue: true,
    hostEffect: false,
    description:
      "The directory on the controller whose contents are copied, with or without a slash at its end. Relative paths start where Conn3x is run.",
    check: (path) => (path === "" ? "must be the path of a directory" : undefined),
  }),
  exclude: stringList({
    ...inFiles,
    description:
      "What is neither sent nor removed, with all below it. Patterns as in `fileset`; one without a slash matches at any depth: `.git`, `*.log`, `/cache`.",
    check: (patterns, show) => patterns.map((pattern) => badGlob(pattern, show)).find(Boolean),
  }),
  file_mode: string({
    ...inFiles,
    description:
      "Permission bits of files, in octal. Whoever may read a file that is executable in the source may execute it. Default `0644`.",
    check: fileMode("0644").check!,
  }),
  directory_mode: string({
    ...inFiles,
    description:
      "Permission bits of directories. Unset: a new one gets `0755`, an existing one keeps its own.",
    check: fileMode("0755").check!,
  }),
  owner: string({
    optional: true,
    description: `Of files and directories. ${owner.description}`,
    check: owner.check!,
  }),
  group: string({ optional: true, description: group.description, check: group.check! }),
  purge: bool({
    optional: true,
    default: false,
    description:
      "Whether everything else in the directory is removed, but for what `exclude` matches, what other steps put there, and mount points. The plan lists it. Default false.",
  }),
  follow,
  managed,
  files: stringMap({
    computed: true,
    observed: true,
    follows: ["source"],
    description: "By relative path: `file MODE SHA256`, `directory`, `directory MODE` or `link TARGET`.",
  }),
  extra,
  on_remove: onRemove,
};
