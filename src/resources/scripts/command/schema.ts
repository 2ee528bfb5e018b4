/**
 * @module Settings of `conn3x_command`.
 */

import {
  bool,
  checkAbsolutePath,
  checkRegexp,
  ignoreSecretChanges,
  maskedResult,
  migrationScope,
  number,
  omittedResultPattern,
  stepTriggers,
  string,
} from "../../framework/index.ts";
import { commandSettings, loopLock, writeOnlyEnvironment, writeOnlyStdin } from "./settings.ts";

const conditionSetting = (runCondition: "done" | "ready", description: string) =>
  string({ optional: true, hostEffect: false, runCondition, description });

/**
 * The settings whose values can appear unmasked in a command's output. If one of them is sensitive, so are `stdout` and
 * `stderr`.
 */
const invocationSettingNames = [
  "run",
  "argv",
  "script",
  "interpreter",
  "environment",
  "cwd",
  "user",
] as const;

const rotation =
  "A new value runs the command again, unless `ignore_secret_changes`, `creates` or `unless` prevents that.";

const incomplete = maskedResult(
  'Move values that are not secret from "secret_environment" to "environment". If it contains a real secret, set "sensitive = true" and "store_sensitive_stdout = true", which runs the command again, and use "sensitive_stdout". If it exceeds 256 KiB, write it to a file and use a read_file step.',
);

export type CommandStepSettings = typeof commandStepSettings;

export const commandStepSettings = {
  ...commandSettings(),
  ...writeOnlyEnvironment({}, { refresh: ["unless", "only_if"] }, rotation),
  ...writeOnlyStdin({}, {}, rotation),
  ignore_secret_changes: ignoreSecretChanges,
  triggers: stepTriggers,
  loop_lock: loopLock,
  migration_scope: migrationScope,
  creates: string({
    optional: true,
    runCondition: "done",
    hostPath: { role: "managed", guarded: true, user: "user" },
    hostEffect: false,
    description:
      "The absolute path of a file or directory that the command creates. The command is skipped if the path exists, and fails if it does not create it. In a world-writable directory such as `/tmp`, the path must belong to a trusted user or to the command's user.",
    check: checkAbsolutePath,
  }),
  unless: conditionSetting(
    "done",
    "A `/bin/sh` script that checks whether the command's work is already done. If it exits with status 0, the command is skipped. The script must not change anything, because it also runs during plans. Conn3x runs it again after the command, and the step fails if its exit status is still not 0.",
  ),
  only_if: conditionSetting(
    "ready",
    "A `/bin/sh` script that checks whether the command can run now. If it exits with a non-zero status, the command is postponed until the script succeeds in a later apply. The script must not change anything, because any plan may run it.",
  ),
  changed_when: string({
    optional: true,
    hostEffect: false,
    description:
      "A regular expression (RE2 syntax) that determines whether rerunning the command counts as a change. If the standard output does not match, the step's `revision` attribute stays the same and no handlers are notified. By default, every run counts as a change, and so does a run that prints more than 16 MiB.",
    check: checkRegexp,
  }),
  stderr_warning: string({
    optional: true,
    hostEffect: false,
    description:
      "The title of a warning that the apply shows if the command succeeds but writes to its standard error. The warning includes the end of that output, unless `sensitive` is set. By default, the output of a successful command is not shown.",
  }),
  store_sensitive_stdout: bool({
    optional: true,
    description:
      "Whether to store the standard output of a `sensitive` command in the state, so that later steps can use it as `sensitive_stdout`. Changing it runs the command again. The step fails if `creates`, `unless` or `only_if` skips it before any output is stored. A plan that would replace such a skipped command fails too. Defaults to `false`.",
  }),
  stdout: string({
    computed: true,
    recordedAs: null,
    availableIf: {
      setting: "sensitive",
      is: false,
      advice:
        'Set "store_sensitive_stdout = true" in the command and use "sensitive_stdout", which is hidden in all output but stored in the state.',
    },
    incomplete,
    follows: invocationSettingNames,
    description:
      "The standard output of the last run, with secrets masked. Only the last 256 KiB are stored. Using it fails if it is masked or longer. It is null if the command has not run. With `sensitive`, a reference to it is an error.",
  }),
  sensitive_stdout: string({
    computed: true,
    sensitive: true,
    recordedAs: null,
    availableIf: {
      setting: "store_sensitive_stdout",
      is: true,
      advice: 'Set it together with "sensitive = true" to store the output in the state.',
    },
    incomplete: {
      pattern: omittedResultPattern,
      advice: "Make the command print at most 256 KiB, and run it again with -replace.",
    },
    description:
      "The standard output, if `store_sensitive_stdout` is set. It is not masked. Using it fails if it exceeds 256 KiB. It is hidden in all output together with the values derived from it.",
  }),
  stderr: string({
    computed: true,
    recordedAs: null,
    availableIf: { setting: "sensitive", is: false, advice: 'Remove the reference or "sensitive".' },
    incomplete,
    follows: invocationSettingNames,
    description: "The standard error of the last run, with the same limits as `stdout`.",
  }),
  exit_code: number({
    computed: true,
    recordedAs: null,
    description:
      "The exit status of the last run, or 128 + N if signal N ended the command. It is null if the command has not run.",
  }),
  ran: bool({
    computed: true,
    recordedAs: true,
    hostEffect: false,
    description:
      "Whether the command has run. It is false if `creates`, `unless` or `only_if` caused the command to be skipped. It becomes true if you remove a `creates` or `unless` that showed the work to be done.",
  }),
};
