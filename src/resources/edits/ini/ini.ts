/**
 * @module `conn3x_ini`: one key of an INI file.
 *
 * Faults of Ansible's `ini_file` that it avoids: comments dropped or overwritten (ansible#10071, #49340); a key taken for set
 * because another section has it (ansible-modules-core#2618); a second section beside `[ name ]` (community.general#8075); a
 * key added below an `include` instead of at its commented-out default (community.general#6575, #8539); a change reported for
 * other spacing.
 */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { PlainObject } from "../../../values/plain.ts";
import type { StepKind } from "../../framework/kind.ts";
import { obstacle, warningAt } from "../../framework/obstacles.ts";
import type { PathSubject } from "../../framework/paths/subject.ts";
import { stringsOf } from "../../framework/plain-settings.ts";
import { checkPresence, filePart, splitImportId } from "../../framework/text/file-part.ts";
import { checkLineLength } from "../../framework/text/line-length.ts";
import type { TextFile } from "../../framework/text/text-file.ts";
import { iniPart } from "./edit.ts";
import { iniSchema } from "./schema.ts";

const nameOf = ({ section, key }: PlainObject): string => (section ? `[${section}]${key}` : String(key));

export const iniKind: StepKind<TextFile, PathSubject> = {
  role: "step",
  name: "ini",
  type: "conn3x_ini",
  example: `step "journal_size" {
  ini {
    path    = "/etc/systemd/journald.conf"
    section = "Journal"
    key     = "SystemMaxUse"
    value   = "500M"
  }
}`,
  schema: iniSchema,
  id: { from: ["path", "section", "key"], of: (object) => `${object.path}:${nameOf(object)}` },
  title: (object) => `${nameOf(object)} in ${object.path}`,
  importForm: "PATH:KEY or PATH:[SECTION]KEY",
  imported(identity) {
    const [path, name] = splitImportId(identity);
    const [, section, key = ""] = /^(?:\[(.*?)\])?(.*)$/s.exec(name)!;
    return { path, key, ...(section !== undefined && { section }) };
  },
  check: (config) => [
    ...checkPresence(config, ["value", "values"]),
    ...checkContinuation(config),
    ...checkLengths(config),
  ],
  ...filePart(iniPart),
};

/** The usual locations of the files of systemd (including quadlets), Samba and Git. */
const filesWithContinuations = /\/(?:systemd|samba)\/|(?:[/.]gitconfig|git\/config)$/;

/**
 * Reports values that end with a backslash. This is an error in files whose reader is known to continue the line, and a warning in
 * other files, because PHP and `configparser` treat the backslash as an ordinary character.
 */
function checkContinuation(config: PlainObject): readonly Diagnostic[] {
  const detail =
    "systemd, Samba and Git join the next line of the file to such a value, so that the setting in that line is lost. Remove the final backslash, or quote the value.";
  const report =
    typeof config.path === "string" && filesWithContinuations.test(config.path) ? obstacle : warningAt;
  return ["value", "values"]
    .filter((name) => stringsOf([config[name] ?? null].flat()).some((text) => text.endsWith("\\")))
    .map((name) => report(name, "value-ends-with-backslash", "Value ends with a backslash", detail));
}

/** Reports the first setting that makes the section header or a line of the key too long. */
function checkLengths(config: PlainObject): readonly Diagnostic[] {
  const key = typeof config.key === "string" ? config.key : "";
  return ["section", "key", "value", "values"]
    .flatMap((name) =>
      stringsOf([config[name] ?? null].flat()).flatMap((text) =>
        checkLineLength(config, name, name.startsWith("value") ? key + text : text),
      ),
    )
    .slice(0, 1);
}
