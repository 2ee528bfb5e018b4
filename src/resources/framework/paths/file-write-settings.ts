/**
 * @module Settings and plan-time checks for resource types that write files. They cover validation, backups, symbolic
 * links and in-place writes.
 */

import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { at } from "../../../values/path.ts";
import type { PathRole } from "../../../values/schema/path-role.ts";
import { bool, string } from "../../../values/schema/schema.ts";
import type { PathFacts } from "./path-facts.ts";
import type { OptionalSetting } from "./path-query-key.ts";

export const validate = string({
  optional: true,
  hostEffect: false,
  description:
    "A command that validates the new file before it replaces the old one, such as `visudo -cf %s`. `%s` is replaced with the quoted path of the new file, and `%%` with a percent sign. If the command fails, the old file is kept and the apply fails.",
  check: (command) => {
    const unescaped = command.replaceAll("%%", "");
    if (!unescaped.includes("%s")) return "must contain %s as a placeholder for the path of the new file";
    if (/["']%s|%s["']/.test(unescaped))
      return "must not have quotes around %s, because Conn3x already quotes the path";
    return undefined;
  },
});

/** Returns the role of `validate` in a kind that builds the content from the host path in the given setting. */
export const validatedSource = (setting: string): PathRole => ({
  role: "executed",
  worksOn: "path",
  select: (_, { [setting]: source }) => (typeof source === "string" ? [source] : []),
});

/**
 * Declares the `follow` setting.
 *
 * @param effect the rest of the sentence "If true, …" in the setting's description
 */
export const follow = (effect: string) =>
  bool({
    optional: true,
    default: false,
    description: `Whether to follow a symbolic link at the path. If true, ${effect} An untrusted user's link is followed only to a place that the user can replace anyway. Defaults to \`false\`.`,
  });

export const backup = bool({
  optional: true,
  hostEffect: false,
  description:
    "Whether to keep a backup of a replaced file as `PATH.YYYY-MM-DDTHHMMSSZ-RANDOM~`, with the time in UTC. Conn3x never deletes these backups. Defaults to `false`.",
});

export const unsafeWrite = bool({
  optional: true,
  hostEffect: false,
  description:
    "Whether to overwrite an existing file in place instead of replacing it atomically. The file keeps its inode, which matters for hard links, bind mounts (such as `/etc/hosts` in a container) and programs that have it open. Readers may see partial content during the write, and a crash of the host may leave the file incomplete until the next apply. Defaults to `false`.",
});

type InPlaceWriteSettings = { readonly path: string; readonly unsafe_write?: OptionalSetting<boolean> };

/**
 * Returns a warning if a file has other hard links, because those links keep the old content when the file is replaced.
 */
export function warnAboutHardLinks(settings: InPlaceWriteSettings, names: number): readonly Diagnostic[] {
  if (names < 2 || settings.unsafe_write === true) return [];
  return [
    warningDiagnostic(
      "file-has-hard-links",
      "File has other hard links",
      `On the host, ${settings.path} is one of ${names} hard links to the same file. It will be replaced by a new file, so the other links will keep the old content. Set unsafe_write = true to overwrite the file in place.`,
      { attribute: at("path") },
    ),
  ];
}

/**
 * Returns an error if `unsafe_write` is set and other users can modify an ancestor of the path. They could redirect an
 * in-place write to another file.
 */
export function checkInPlaceWrite(
  settings: InPlaceWriteSettings,
  { shared, writers }: Pick<PathFacts, "shared" | "writers">,
): readonly Diagnostic[] {
  if (shared !== true || settings.unsafe_write !== true) return [];
  return [
    {
      ...errorDiagnostic(
        "unsafe-file-overwrite",
        "File cannot be overwritten safely",
        `On the host, ${writers?.reason ?? "untrusted users can modify a parent directory"}, and so could redirect the write from ${settings.path} to another file. Remove unsafe_write to replace the file atomically instead.`,
        { attribute: at("unsafe_write") },
      ),
      failureCause: "unsafe-path",
      dependsOn: ["inputs"],
    },
  ];
}
