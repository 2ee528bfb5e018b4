/**
 * @module Settings of `conn3x_sudoers`.
 */
import {
  bool,
  each,
  hasLineBreak,
  onRemove,
  presence,
  renderedText,
  type Show,
  string,
  stringList,
} from "../../framework/index.ts";

export const ruleSettings = ["users", "commands", "run_as", "nopasswd", "setenv", "defaults"] as const;

export const renderedFrom = [...ruleSettings, "content"] as const;

/** sudo continues a line after a backslash, even if blanks follow it. */
const badLine = (text: string): string | undefined =>
  text.trim() === "" || hasLineBreak(text) || /\p{Cc}|\\ *$/u.test(text)
    ? "must be one line that is not empty and does not end in a backslash"
    : undefined;

/**
 * Since sudo 1.9.10, arguments that start with `^` are a regular expression (sudoers(5), "Regular expressions"). It extends to the
 * next unescaped `$`, even if that is in a later command of the rule.
 */
const badRegexpArguments = (command: string): string | undefined =>
  /^(?:\\.|[^\\ ])+ +\^(?:\\.|[^\\$])*$/.test(command)
    ? 'must end with "$" if its arguments start with "^", because sudo reads them as a regular expression. For a literal "^", put a backslash before it'
    : undefined;

const badCommand = (command: string, show: Show): string | undefined =>
  badLine(command) ??
  badRegexpArguments(command) ??
  (/^!?(\/|sudoedit |[A-Z][A-Z0-9_]*$)/.test(command)
    ? undefined
    : `must be "ALL", an alias, or start with the program's absolute path${show(`, unlike ${JSON.stringify(command)}`)}`);

/** A comma outside of quotes starts another option, such as `!authenticate`. */
const badDefault = (text: string): string | undefined =>
  badLine(text) ??
  (text.replace(/\\.|"(?:\\.|[^\\"])*"/g, "").includes(",")
    ? "must be one option. Use an element for each option, and double quotes around a value with a comma"
    : undefined);

const nonEmptyList = (description: string, check: typeof badCommand) =>
  stringList({
    optional: true,
    description,
    check: (list, show) => (list.length === 0 ? "must not be empty" : each(check)(list, show)),
  });

export type SudoersSettings = typeof sudoersSettings;

export const sudoersSettings = {
  name: string({
    required: true,
    identity: true,
    description:
      "Name of the file. Files are read in the order of their names, and the last rule that matches counts.",
    check: (name) =>
      /^\w[\w@-]*$/.test(name)
        ? undefined
        : 'must have only letters, digits, "_" and "-": sudo skips files with a "." in their name',
  }),
  users: nonEmptyList("Who may run the commands: names of users, and `%name` for groups.", badLine),
  commands: nonEmptyList(
    "`ALL`, or programs by absolute path, with the arguments that are allowed. Commas, colons and the like are escaped; `*` is a wildcard.",
    badCommand,
  ),
  run_as: string({
    optional: true,
    default: "root",
    description: "As whom: `postgres`, `ALL`, or with a group `ALL:ALL`. Default `root`.",
    check: (text) =>
      /^[\w%#!.,:@$ -]+$/.test(text) ? undefined : 'must be users, or "USERS:GROUPS", without parentheses',
  }),
  nopasswd: bool({
    optional: true,
    default: false,
    description: "Whether sudo asks for no password. Default false.",
  }),
  setenv: bool({
    optional: true,
    default: false,
    description: "Whether the users may keep or set environment variables. Default false.",
  }),
  defaults: nonEmptyList(
    "`Defaults` for the `users`, or without those for everybody, with one option in each element: `!requiretty`.",
    badDefault,
  ),
  content: string({
    optional: true,
    description: "The whole file in the syntax of sudoers(5), instead of the settings above.",
  }),
  state: { ...presence("the file is removed, whoever wrote it."), inheritsHostValue: true } as const,
  rendered: renderedText(renderedFrom),
  on_remove: onRemove,
};
