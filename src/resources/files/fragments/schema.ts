/**
 * @module Settings of `conn3x_fragments`.
 */
import {
  absolutePath,
  badGlob,
  bool,
  fileMode,
  group,
  onRemove,
  owner,
  rejectNullValues,
  renderedText,
  string,
  stringMap,
  writeSettings,
} from "../../framework/index.ts";

export const renderedFrom = ["parts", "header", "separator"] as const;

export type FragmentsSettings = typeof fragmentsSettings;

export const fragmentsSettings = {
  path: absolutePath<"follow">((known) => ({
    what: "file",
    followsLinks: known("follow") === true,
    whole: {},
  })),
  parts: stringMap({
    optional: true,
    description:
      'Texts by name: `{ "10-global" = "…" }`. One takes the place of a file of the same name in `directory`.',
    check: rejectNullValues,
  }),
  directory: string({
    optional: true,
    inheritsHostValue: true,
    description:
      "Absolute path of a directory on the host with further parts, which are only read and are stored nowhere. Left out are directories, hidden files, and copies by editors and package managers (`*~`, `*.bak`, `*.dpkg-*`, `*.rpmnew`, …). The step fails if a user other than root, the effective user and the owner of the file or of the file's directory can modify this directory or a part.",
    check: absolutePath(() => undefined).check!,
  }),
  pattern: string({
    optional: true,
    default: "*",
    check: badGlob,
    description: "Which files of `directory` are parts, as in `fileset`: `*.conf`. Default `*`.",
  }),
  header: string({ optional: true, description: "Text before the first part." }),
  separator: string({
    optional: true,
    default: "",
    description: 'Text between two parts: `"\\n"` for an empty line.',
  }),
  triggers: stringMap({
    optional: true,
    description:
      "Revisions of the steps that write into `directory`: `{ site = step.site.revision }`. With them the file is assembled in the same run as they change; without, in the next.",
  }),
  mode: fileMode("0644"),
  owner,
  group,
  ...writeSettings,
  rendered: { ...renderedText(renderedFrom), description: "The text of the file. Null with `directory`." },
  assembled: bool({
    computed: true,
    observed: true,
    follows: ["directory"],
    description: "With `directory`: whether the file is what its parts come to. True after an apply.",
  }),
  on_remove: onRemove,
};
