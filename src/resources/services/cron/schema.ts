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
import { canQuote, normalSchedule } from "./job.ts";
import { checkSchedule } from "./schedule.ts";

/** Bytes: Debian's cron allows 998, which must have room for the job's name. */
const longestCommand = 900;

const checkCommand: Check<string> = (command, show) => {
  if (Buffer.byteLength(command) > longestCommand)
    return `must have at most ${longestCommand} bytes: put it into a script`;
  if (command.trim().endsWith("\\"))
    return "must not end with a backslash: BusyBox's cron would append the next line to it";
  return singleLine(command.trim(), show);
};

const checkQuoting: Check<Readonly<Record<string, string>>> = (variables) =>
  Object.values(variables).every(canQuote)
    ? undefined
    : "must not have a value with both kinds of quotes that starts with a quote, or starts or ends with white space: cron has no escapes. Set that variable in the command";

/** Debian's cron silently truncates the line of a variable after 998 bytes. Three of them are for `=` and quotes. */
const longestVariable = 995;

const checkLengths: Check<Readonly<Record<string, string>>> = (variables) =>
  Object.entries(variables).some(([name, value]) => Buffer.byteLength(name + value) > longestVariable)
    ? `must have at most ${longestVariable} bytes in a variable's name and value, because Debian's cron truncates longer ones. Set that variable in a script`
    : undefined;

export type CronSettings = typeof cronSettings;

/** A job is always written as a whole, so every externally managed setting inherits the host's value. */
export const cronSettings = {
  name: string({
    required: true,
    identity: true,
    description: "Name of the job: letters, digits, `_` and `-`.",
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
      "Minute, hour, day, month and weekday, such as `30 2 * * mon-fri`; or `@daily`, `@reboot` and the like.",
    check: checkSchedule,
    equivalent: (a, b) => normalSchedule(a) === normalSchedule(b),
  }),
  command: string({
    required: true,
    observed: true,
    inheritsHostValue: true,
    description:
      "The command as in a crontab, where `%` begins its input and `\\%` is a percent sign. BusyBox's cron ends a command at any `#`, so a `#` within a word is an error there.",
    check: checkCommand,
    equivalent: (a, b) => a.trim() === b.trim(),
  }),
  user: string({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    default: "root",
    oneOf: "account",
    description: "The user that a job in `/etc/cron.d` runs as. Default `root`.",
    check: accountName,
  }),
  crontab: string({
    optional: true,
    identity: true,
    oneOf: "account",
    description:
      "The user whose crontab holds the job; its other lines stay as they are. One's own needs no `become`, and BusyBox's cron reads nothing else.",
    check: accountName,
  }),
  environment: stringMap({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    default: {},
    description:
      "Variables such as `PATH` and `MAILTO`, which every user of the host can read. Not with `crontab`.",
    check: allOf(environmentVariables, checkQuoting, checkLengths),
  }),
  enabled: bool({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    default: true,
    description:
      "False comments the job out. Default true. A file that cron ignores, for its owner, its mode or a missing final newline, reads as false.",
  }),
  on_remove: onRemove,
};
