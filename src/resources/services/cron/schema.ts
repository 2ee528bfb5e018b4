/**
 * @module Settings of `conn3x_cron`.
 */
import {
  accountName,
  allOf,
  bool,
  type Check,
  environmentVariables,
  matching,
  onRemove,
  singleLine,
  string,
  stringMap,
} from "../../framework/index.ts";
import { canQuote, normalizeSchedule } from "./job.ts";
import { checkSchedule } from "./schedule.ts";

/**
 * The maximum length of a command in bytes. Debian's cron allows 998 bytes, and part of that is reserved for the prefix
 * that contains the job's name.
 */
const maxCommandBytes = 900;

const checkCommand: Check<string> = (command, show) => {
  if (Buffer.byteLength(command) > maxCommandBytes)
    return `must be at most ${maxCommandBytes} bytes long. Move a longer command into a script`;
  if (command.trim().endsWith("\\"))
    return "must not end with a backslash, because BusyBox cron would append the next line to it";
  return singleLine(command.trim(), show);
};

const checkQuoting: Check<Readonly<Record<string, string>>> = (variables) =>
  Object.values(variables).every(canQuote)
    ? undefined
    : "must not contain a value that cron cannot quote. A value that starts with a quote, or starts or ends with whitespace, cannot contain both single and double quotes. Set that variable in the command instead";

/**
 * The maximum combined length of a variable's name and value in bytes. Debian's cron silently truncates the line after
 * 998 bytes, three of which are needed for the `=` and the quotes.
 */
const maxVariableBytes = 995;

const checkLengths: Check<Readonly<Record<string, string>>> = (variables) =>
  Object.entries(variables).some(([name, value]) => Buffer.byteLength(name + value) > maxVariableBytes)
    ? `must not contain a variable whose name and value together exceed ${maxVariableBytes} bytes, because Debian's cron would truncate it. Set that variable in a script instead`
    : undefined;

export type CronSettings = typeof cronSettings;

/**
 * The settings of a cron job. An update rewrites the whole job, so any setting whose drift is ignored is written back
 * with its current value from the host.
 */
export const cronSettings = {
  name: string({
    required: true,
    identity: true,
    description: "The name of the job. It may contain letters, digits, `_` and `-`.",
    check: matching(
      /^\w[\w-]{0,79}$/,
      'up to 80 letters, digits, "_" and "-" (cron ignores files with other names)',
    ),
  }),
  schedule: string({
    required: true,
    observed: true,
    inheritsHostValue: true,
    description:
      "The schedule of the job. Use the five cron fields (minute, hour, day, month and weekday), such as `30 2 * * mon-fri`, or a shortcut such as `@daily` or `@reboot`.",
    check: checkSchedule,
    equivalent: (a, b) => normalizeSchedule(a) === normalizeSchedule(b),
  }),
  command: string({
    required: true,
    observed: true,
    inheritsHostValue: true,
    description:
      "The command to run, in crontab syntax. The text after an unescaped `%` becomes standard input, so write `\\%` for a literal percent sign. On hosts with BusyBox cron, a `#` inside a word is an error, because BusyBox truncates the command there. Every user on the host can see the command, so a sensitive value is an error.",
    check: checkCommand,
    equivalent: (a, b) => a.trim() === b.trim(),
  }),
  user: string({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    default: "root",
    oneOf: "account",
    description: "The user that runs a job in `/etc/cron.d`. Defaults to `root`.",
    check: accountName,
  }),
  crontab: string({
    optional: true,
    identity: true,
    oneOf: "account",
    description:
      "The user whose crontab contains the job. An existing line with the same schedule and command is adopted, and the other lines are left unchanged. Managing the login user's own crontab does not require `become`. This setting is required with BusyBox cron, which does not read `/etc/cron.d`.",
    check: accountName,
  }),
  marker: string({
    optional: true,
    identity: true,
    description:
      "A comment that identifies the job on the line below it, such as `#Ansible: backup` for a job that Ansible wrote. The step then manages only these two lines, so several jobs can share a file in `/etc/cron.d`. It cannot be used with `environment`.",
    check: matching(/^#[^\r\n]*\S$/, 'one line that starts with "#" and does not end with white space'),
  }),
  environment: stringMap({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    default: {},
    description:
      "The environment variables of the job, such as `PATH` and `MAILTO`. If any of them is sensitive, the file gets mode `0600`. Otherwise, every user on the host can read them. It cannot be used with `crontab`.",
    check: allOf(environmentVariables, checkQuoting, checkLengths),
  }),
  enabled: bool({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    default: true,
    description:
      "Whether the job is active. If false, the job is commented out. Defaults to `true`. Cron ignores a file that has the wrong owner or mode or lacks a final newline, so a job in such a file is also reported as disabled.",
  }),
  on_remove: onRemove,
};
