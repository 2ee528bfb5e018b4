/**
 * @module Settings of `conn3x_tree`.
 */
import {
  absolutePath,
  bool,
  checkGlob,
  fileMode,
  group,
  laterEdits,
  onRemove,
  owner,
  string,
  stringList,
  stringMap,
} from "../../framework/index.ts";
import { directorySettings } from "../directory/schema.ts";

const { follow, managed, extra } = directorySettings;

/**
 * The schema options for settings that only affect the host through the computed `files` attribute. Editing such a
 * setting does not count as a change unless `files` changes too.
 */
const manifestSettingOptions = { optional: true, hostEffect: false } as const;

export type TreeSettings = typeof treeSettings;

export const treeSettings = {
  path: absolutePath({ fills: true, delivers: ["source"] }),
  source: string({
    required: true,
    localDirectory: { exclude: "exclude" },
    inheritsHostValue: true,
    hostEffect: false,
    description:
      "The directory on the controller whose contents are copied. A trailing slash makes no difference. A literal relative path starts in its module's directory, and a computed one in the root module's.",
    check: (path) => (path === "" ? "must be the path of a directory" : undefined),
  }),
  exclude: stringList({
    ...manifestSettingOptions,
    description:
      "Patterns for entries that are neither copied nor removed, such as `.git`, `*.log` or `/cache`. Excluding a directory also excludes its contents. The syntax is the same as for `fileset`, and a pattern without a slash matches at any depth.",
    check: (patterns, show) => patterns.map((pattern) => checkGlob(pattern, show)).find(Boolean),
  }),
  file_mode: string({
    ...manifestSettingOptions,
    description:
      "The permissions of files, in octal or as a symbolic mode such as `u=rwX,g=rX,o=`. If a file is executable in the source, an execute bit is added for each read bit. Defaults to `0644`.",
    check: fileMode("0644").check!,
  }),
  directory_mode: string({
    ...manifestSettingOptions,
    description:
      "The permissions of directories, in octal or as a symbolic mode such as `u=rwX,g=rX,o=`. If omitted, new directories are created with mode `0755` and existing directories keep their mode.",
    check: fileMode("0755").check!,
  }),
  owner: string({
    optional: true,
    keepsOnHost: "value",
    description: `${owner.description} This setting applies to the copied files and directories.`,
    check: owner.check!,
  }),
  group: string({
    optional: true,
    keepsOnHost: "value",
    description: group.description,
    check: group.check!,
  }),
  keep_permissions: bool({
    optional: true,
    description:
      "Whether existing directories keep their owner, group and mode, and existing files keep their mode unless `file_mode` is set. Defaults to `false`.",
  }),
  purge: bool({
    optional: true,
    default: false,
    description:
      "Whether to remove all entries from the directory that are not in the source. Entries that match `exclude`, objects that other steps manage, and mount points are preserved. With `resource` blocks in `.tf` files, list the paths of the other resources in `exclude`. The plan lists the entries that will be removed. Defaults to `false`.",
  }),
  follow,
  managed,
  files: stringMap({
    computed: true,
    observed: true,
    follows: ["source"],
    // The hash of a file that a later step has edited depends on the settings of that step.
    concealed: true,
    description:
      "A map of the copied entries, keyed by relative path. Each value has the form `file MODE SHA256`, `directory`, `directory MODE` or `link TARGET`.",
  }),
  extra,
  later_edits: laterEdits,
  on_remove: onRemove,
};
