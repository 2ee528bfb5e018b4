/**
 * @module The `conn3x_ini` step, which manages a single key in an INI file.
 *
 * It avoids these problems of Ansible's `ini_file`:
 * - Comments are dropped or overwritten (ansible#10071, #49340).
 * - A key is considered set because another section contains it (ansible-modules-core#2618).
 * - A duplicate section is added if the header is written as `[ name ]` (community.general#8075).
 * - A key is added below an `include` instead of at its commented-out default (community.general#6575, #8539).
 * - A difference in spacing is reported as a change.
 */

import {
  type Config,
  checkLineLength,
  checkPresence,
  type Diagnostic,
  type Displayed,
  defineStep,
  errorAt,
  filePartHooks,
  knownStrings,
  splitImportId,
  warningAt,
} from "../../framework/index.ts";
import { iniPart } from "./edit.ts";
import { type IniSettings, iniSettings } from "./schema.ts";

const formatName = ({
  section,
  section_with,
  key,
}: Pick<Displayed<IniSettings>, "section" | "section_with" | "key">): string =>
  [...[section, section_with].map((name) => (name ? `[${name}]` : "")), key].join("");

const file = filePartHooks(iniPart);

export const iniKind = defineStep({
  name: "ini",
  description:
    "Manages a single key in an INI file or a similar key-value file. Comments, ordering and spacing are preserved. A new key is inserted below its commented-out default if the file has one, and otherwise at the end of its section. Indented lines continue a value in the files of fail2ban, Supervisor and other known Python programs. In files of unknown programs, an indented line that looks like an assignment continues a value only if the layout shows it, for example by alignment or a trailing comma. The import ID is `PATH:[SECTION]KEY` or `PATH:KEY`.",
  example: `step "journal_size" {
  ini {
    path    = "/etc/systemd/journald.conf"
    section = "Journal"
    key     = "SystemMaxUse"
    value   = "500M"
  }
}`,
  settings: iniSettings,
  validate: ({ config }) => [
    ...checkPresence(config, ["value", "values"]),
    ...(typeof config.section_with === "string" && config.section === null
      ? [
          errorAt(
            "section_with",
            "missing-argument",
            "Missing section",
            'The setting "section_with" requires "section".',
          ),
        ]
      : []),
    ...checkContinuation(config),
    ...checkLengths(config),
  ],
  ...file,
  occupies: {
    ...file.occupies,
    id: {
      from: ["path", "section", "section_with", "key"],
      format: ({ settings }) => `${settings.path}:${formatName(settings)}`,
    },
  },
  import: {
    format: "PATH:KEY, PATH:[SECTION]KEY or PATH:[SECTION][KEY=VALUE]KEY",
    parse({ id }) {
      const [path, name] = splitImportId(id);
      const [, section, section_with, key = ""] = /^(?:\[(.*?)\](?:\[(.*)\])?)?(.*)$/s.exec(name)!;
      return { path, key, section, section_with };
    },
  },
  display: { title: ({ settings }) => `${formatName(settings)} in ${settings.path}` },
});

/**
 * Matches the usual paths of systemd (including Quadlet), Samba and Git configuration files, which support line
 * continuations.
 */
const filesWithContinuations = /\/(?:systemd|samba)\/|(?:[/.]gitconfig|git\/config)$/;

/**
 * Reports values that end with a backslash. This is an error in systemd, Samba and Git files, where it starts a line
 * continuation. In other files it is only a warning, because PHP and `configparser` treat the backslash literally.
 */
function checkContinuation(config: Config<IniSettings>): readonly Diagnostic[] {
  const detail =
    "systemd, Samba and Git treat a trailing backslash as a line continuation, so the setting on the next line of the file would be lost. Remove the trailing backslash, or quote the value.";
  const report =
    typeof config.path === "string" && filesWithContinuations.test(config.path) ? errorAt : warningAt;
  return (["value", "values"] as const)
    .filter((name) => knownStrings([config[name]].flat()).some((text) => text.endsWith("\\")))
    .map((name) => report(name, "value-ends-with-backslash", "Value ends with a backslash", detail));
}

/**
 * Returns an error if the section name, key or value would produce a line that is too long for the program that reads
 * the file, such as MySQL.
 */
function checkLengths(config: Config<IniSettings>): readonly Diagnostic[] {
  const key = typeof config.key === "string" ? config.key : "";
  return (["section", "key", "value", "values"] as const)
    .flatMap((name) =>
      knownStrings([config[name]].flat()).flatMap((text) =>
        checkLineLength(config, name, name.startsWith("value") ? key + text : text),
      ),
    )
    .slice(0, 1);
}
