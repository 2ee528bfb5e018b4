/**
 * @module Declares the settings that are shared by everything that runs a user's command, such as the command step and
 * the command handler.
 */

import { posix } from "node:path";
import {
  bool,
  type CredentialUse,
  checkAbsolutePath,
  checkCommandUser,
  credentialFlag,
  credentialsKey,
  normalizeSlashes,
  number,
  numberList,
  type Show,
  string,
  stringList,
  stringMap,
} from "../../framework/index.ts";

/** Checks that each variable has a valid POSIX name, so that a shell can export it. */
const checkVariableNames = (
  environment: { readonly [name: string]: unknown },
  show: Show,
): string | undefined => {
  const bad = Object.keys(environment).find((name) => !/^[A-Za-z_][A-Za-z0-9_]*$/.test(name));
  return bad === undefined
    ? undefined
    : `has an invalid variable name${show(` "${bad}"`)}. A name must consist of letters, digits and underscores, and must not start with a digit`;
};

export const checkNotEmpty = (text: string): string | undefined =>
  text.trim() === "" ? "must not be empty" : undefined;

const checkProgram = (words: readonly string[]): string | undefined =>
  words.length === 0 || words[0] === "" ? "must name a program" : undefined;

/** The type of the settings schema that command steps, handlers and data sources share. */
export type CommonCommandSettings = ReturnType<typeof commandSettings>;

/**
 * Returns the declarations of the settings that all commands share.
 *
 * @param flags added to each setting that affects how the command runs. A handler passes `hostEffect: false`, because
 *   editing its command does not run it.
 */
export const commandSettings = (flags: { readonly hostEffect?: false } = {}) => ({
  run: string({
    ...flags,
    optional: true,
    oneOf: "text",
    description:
      "The command to run with the host's `/bin/sh`. It may have several lines. Exactly one of `run`, `argv` and `script` is required.",
    check: checkNotEmpty,
  }),
  argv: stringList({
    ...flags,
    optional: true,
    oneOf: "text",
    description:
      'A program and its arguments, such as `["ssh-keygen", "-N", "", "-f", var.path]`. No shell interprets them, so they need no quoting.',
    check: checkProgram,
  }),
  expand_argv: bool({
    ...flags,
    optional: true,
    description:
      "Whether the host expands `$NAME`, `${NAME}` and a leading `~` or `~USER` in each element of `argv`, as Ansible's `command` module does. A reference to an unset variable stays as it is. Defaults to `false`.",
  }),
  script: string({
    ...flags,
    optional: true,
    oneOf: "text",
    description:
      'A script that `interpreter` reads from standard input, so no file is written to the host. Use `file("setup.sh")` to load it from a local file.',
    check: checkNotEmpty,
  }),
  interpreter: stringList({
    default: ["/bin/sh"],
    ...flags,
    optional: true,
    description:
      'The program that runs `script`, with its arguments, such as `["bash", "-eu"]` or `["python3", "-"]`. Defaults to `["/bin/sh"]`.',
    check: checkProgram,
  }),
  environment: stringMap({
    ...flags,
    optional: true,
    description:
      "Environment variables to set in addition to the host's environment. Variables with a null value are omitted.",
    check: checkVariableNames,
  }),
  secret_environment: stringMap({
    ...flags,
    optional: true,
    sensitive: true,
    description: "Secret environment variables, whose values are masked wherever output is shown or stored.",
    check: checkVariableNames,
  }),
  cwd: string({
    // The shell removes `..` before it follows links.
    hostPath: {
      role: "executed",
      guarded: true,
      user: "user",
      select: (cwd: string) => [posix.normalize(cwd)],
    },
    equivalent: (a, b) => normalizeSlashes(a) === normalizeSlashes(b),
    ...flags,
    optional: true,
    description:
      "The working directory. Defaults to the home directory of the user that runs the command. If the working directory is inside a world-writable directory such as `/tmp`, it must be owned by that user or a trusted user.",
    check: checkAbsolutePath,
  }),
  user: string({
    ...flags,
    optional: true,
    description:
      "The user to run the command as. Defaults to the effective user. Switching to another user requires root privileges, for example through `become`.",
    check: checkCommandUser,
  }),
  stdin: string({
    ...flags,
    optional: true,
    anyCharacter: true,
    sensitive: true,
    description:
      "The standard input of the command, which is empty by default. It is masked wherever output is shown or stored.",
  }),
  sensitive: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether the output of the command is sensitive. Sensitive output is never shown, and by default it is not stored. Defaults to `false`.",
  }),
  success_codes: numberList({
    optional: true,
    hostEffect: false,
    description: "The exit statuses that count as success. Defaults to `[0]`.",
    check: (codes) =>
      codes.length > 0 && codes.every((code) => Number.isInteger(code) && code >= 0 && code <= 255)
        ? undefined
        : "must be a non-empty list of whole numbers from 0 to 255",
  }),
  timeout: number({
    optional: true,
    hostEffect: false,
    description:
      "The time limit in seconds. When it expires, the command and all its child processes are killed, and the step fails. Defaults to `command_timeout` in the `ssh` settings.",
    check: (seconds) => (seconds > 0 ? undefined : "must be a number of seconds greater than 0"),
  }),
});

const neverStored = "The setting is never stored in the state, and accepts ephemeral values.";

/**
 * Returns the write-only form of `secret_environment`, which resources use. A data source cannot have write-only settings.
 *
 * @param rotation a sentence that describes the effect of a new value
 */
export function writeOnlyEnvironment(
  flags: { readonly hostEffect?: false },
  credential: CredentialUse,
  rotation: string,
) {
  const { secret_environment: stored } = commandSettings(flags);
  return {
    secret_environment: {
      ...stored,
      writeOnly: "secret_environment_set",
      credential,
      description: `${stored.description} ${neverStored} ${rotation}`,
    },
    secret_environment_set: credentialFlag("secret_environment"),
    credentials: credentialsKey,
  };
}

/** Returns the write-only form of `stdin`. The parameters are those of {@link writeOnlyEnvironment}. */
export function writeOnlyStdin(
  flags: { readonly hostEffect?: false },
  credential: CredentialUse,
  rotation: string,
) {
  const { stdin: stored } = commandSettings(flags);
  return {
    stdin: {
      ...stored,
      writeOnly: "stdin_set",
      credential,
      description: `${stored.description} ${neverStored} ${rotation}`,
    },
    stdin_set: credentialFlag("stdin"),
  };
}

/** The lock of a step whose scripts may change anything on the host. The core takes it (rule X15). */
export const loopLock = string({
  optional: true,
  internal: {
    from: "place",
    describeEdit: (_, after) => (after === null ? 'its "sequential" argument' : undefined),
  },
  hostEffect: false,
  description:
    "The name of a lock. Instances with the same name are applied and removed one at a time on each machine, except with the `local` transport. Conn3x sets it to the name of the step when it compiles a loop, a module or a step with `run_on`.",
});
