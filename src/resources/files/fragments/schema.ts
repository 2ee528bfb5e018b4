/**
 * @module Settings of `conn3x_fragments`.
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
  rejectNullValues,
  renderedText,
  string,
  stringMap,
  validatedSource,
  wholeFileRole,
  writeSettings,
} from "../../framework/index.ts";

export const renderedFrom = ["parts", "header", "separator"] as const;

export type FragmentsSettings = typeof fragmentsSettings;

export const fragmentsSettings = {
  path: absolutePath({ isFile: true, delivers: [...renderedFrom, "directory"] }, wholeFileRole),
  parts: stringMap({
    optional: true,
    description:
      'A map from part names to their content, such as `{ "10-global" = "…" }`. A part overrides a file with the same name in `directory`.',
    check: rejectNullValues,
  }),
  directory: string({
    hostPath: { role: "read", guarded: true, user: "owner" },
    optional: true,
    inheritsHostValue: true,
    description:
      "The absolute path of a directory on the host that contains additional parts. Conn3x only reads these parts and never stores them. It skips subdirectories, hidden files, and backups left by editors and package managers, such as `*~`, `*.bak`, `*.dpkg-*` and `*.rpmnew`.",
    check: absolutePath().check!,
  }),
  pattern: string({
    optional: true,
    default: "*",
    check: checkGlob,
    description:
      "A pattern that selects the files in `directory` to use as parts, such as `*.conf`. The syntax is the same as for `fileset`. Defaults to `*`.",
  }),
  header: string({ optional: true, description: "The text to insert before the first part." }),
  separator: string({
    optional: true,
    default: "",
    description: 'The text to insert between parts. Use `"\\n"` for an empty line.',
  }),
  triggers: stringMap({
    optional: true,
    description:
      "A map with the `revision` attribute of each step that writes a part to `directory`, such as `{ site = step.site.revision }`. The file is then reassembled in the run that changes a part, instead of the next one.",
  }),
  mode: fileMode("0644"),
  owner,
  group,
  ...writeSettings,
  validate: { ...writeSettings.validate, hostPath: { ...validatedSource("directory"), user: "owner" } },
  rendered: {
    ...renderedText(renderedFrom),
    description: "The assembled content of the file. It is null if `directory` is set.",
  },
  assembled: bool({
    computed: true,
    observed: true,
    follows: ["directory"],
    description:
      "Whether the file matches its assembled parts. It is true after an apply, and null if `directory` is not set.",
  }),
  later_edits: laterEdits,
  on_remove: onRemove,
};
