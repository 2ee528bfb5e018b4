/**
 * @module Settings of everything that runs what the user wrote: the command of a step and that of a handler.
 */

import {
  anyPath,
  bool,
  number,
  numberList,
  type Show,
  simplePath,
  string,
  stringList,
  stringMap,
} from "../../framework/index.ts";

/** Names as POSIX has them: what a shell can export. */
const badNames = (environment: { readonly [name: string]: unknown }, show: Show): string | undefined => {
  const bad = Object.keys(environment).find((name) => !/^[A-Za-z_][A-Za-z0-9_]*$/.test(name));
  return bad === undefined
    ? undefined
    : `has ${show(`"${bad}", which is `) || "what is "}no name of a variable: letters, digits and underscores, not starting with a digit`;
};

export const notEmpty = (text: string): string | undefined =>
  text.trim() === "" ? "must not be empty" : undefined;

/** The declarations that {@link commandSettings} returns. */
export type CommonCommandSettings = ReturnType<typeof commandSettings>;

/**
 * @param flags of each setting that says what is run: those of a handler's command have no effect of their own
 */
export const commandSettings = (flags: { readonly hostEffect?: false } = {}) => ({
  run: string({
    ...flags,
    optional: true,
    oneOf: "text",
    description:
      "Script for the host's `/bin/sh`, of one or more lines. Exactly one of `run` and `script` is needed.",
    check: notEmpty,
  }),
  script: string({
    ...flags,
    optional: true,
    oneOf: "text",
    description:
      'Text for `interpreter`, which reads it from standard input: nothing is written to the host. `file("setup.sh")` takes it from a local file.',
    check: notEmpty,
  }),
  interpreter: stringList({
    default: ["/bin/sh"],
    ...flags,
    optional: true,
    description:
      'Program that `script` is for, with its arguments, such as `["bash", "-eu"]` or `["python3", "-"]`. Default `["/bin/sh"]`.',
    check: (words) => (words.length === 0 || words[0] === "" ? "must name a program" : undefined),
  }),
  environment: stringMap({
    ...flags,
    optional: true,
    description: "Variables in addition to those of the host. One with a null value is left out.",
    check: badNames,
  }),
  secret_environment: stringMap({
    ...flags,
    optional: true,
    sensitive: true,
    description:
      "As `environment`, for secrets: the values are masked wherever output is shown or stored. The setting itself is in the state; a file that the script reads on the host is not.",
    check: badNames,
  }),
  cwd: string({
    equivalent: (a, b) => simplePath(a) === simplePath(b),
    ...flags,
    optional: true,
    description:
      "Working directory. Default: the home directory of the user that it runs as. In a directory such as `/tmp`, it must belong to root or to that user.",
    check: anyPath,
  }),
  user: string({
    ...flags,
    optional: true,
    description: "User that it runs as, if not the acting user; this needs root, so `become`.",
    check: (name, show) =>
      /^[A-Za-z_][A-Za-z0-9_.-]*\$?$/.test(name)
        ? undefined
        : `must be the name of a user${show(`, not "${name}"`)}`,
  }),
  stdin: string({
    ...flags,
    optional: true,
    anyCharacter: true,
    sensitive: true,
    description: "Its standard input. Default: empty. Masked wherever output is shown or stored.",
  }),
  sensitive: bool({
    optional: true,
    hostEffect: false,
    description: "Whether its output is secret: it is then neither shown nor stored. Default false.",
  }),
  success_codes: numberList({
    optional: true,
    hostEffect: false,
    description: "Exit statuses that mean success. Default `[0]`.",
    check: (codes) =>
      codes.length > 0 && codes.every((code) => Number.isInteger(code) && code >= 0 && code <= 255)
        ? undefined
        : "must be whole numbers from 0 to 255",
  }),
  timeout: number({
    optional: true,
    hostEffect: false,
    description:
      "Seconds after which it is killed with all of its children, and fails. Default: `command_timeout` of the `ssh` block.",
    check: (seconds) => (seconds > 0 ? undefined : "must be more than 0: it is a number of seconds"),
  }),
});
