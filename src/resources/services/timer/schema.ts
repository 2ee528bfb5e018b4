/**
 * @module Settings of `conn3x_timer`.
 */

import {
  accountName,
  allOf,
  anyPath,
  bool,
  environmentVariables,
  matching,
  onRemove,
  renderedText,
  string,
  stringMap,
} from "../../framework/index.ts";

/** systemd.time(7), "Parsing Time Spans". */
const timeSpan = (description: string) =>
  string({
    optional: true,
    description,
    check: matching(
      /^(?:\d+|(?:\d+(?:\.\d+)? ?(?:ms|s|sec|seconds?|m|min|minutes?|h|hr|hours?|d|days?|w|weeks?|months?|y|years?) ?)+)$/,
      'a time span such as "90s", "15min" or "1h 30min"',
    ),
  });

const unitValue = matching(/^.+(?<!\\)$/, "one line that does not end with a backslash");

/** The settings that the unit files are rendered from. */
export const renderedSettings = [
  "name",
  "description",
  "command",
  "on_calendar",
  "on_boot",
  "interval",
  "randomized_delay",
  "persistent",
  "user",
  "cwd",
  "environment",
] as const;

export type TimerSettings = typeof timerSettings;

export const timerSettings = {
  name: string({
    required: true,
    identity: true,
    description: "Name of both units, without a type.",
    check: matching(
      /^\w[\w.-]*(?<!\.timer|\.service)$/,
      'a name without ".timer" or ".service", such as "backup"',
    ),
  }),
  command: string({
    required: true,
    description:
      "A script for `/bin/sh`, which gets it as it is written: `%`, `$` and quotes need no escaping for systemd.",
    check: matching(/\S/, "a command"),
  }),
  on_calendar: string({
    optional: true,
    description: "When it runs, as in systemd.time(7): `daily`, `Mon..Fri 02:30`, `*:0/15`.",
    check: matching(
      /^(?!(?:\S+ +){4}\S)[\w*][\w *:,./~+-]*$/,
      'a calendar event of systemd such as "daily" or "Mon..Fri 02:30"',
    ),
  }),
  interval: timeSpan(
    "Time between the starts of two runs, and before the first: `15min`. systemd counts the time before the first anew whenever it reloads its units: for long intervals use `on_calendar`.",
  ),
  on_boot: timeSpan(
    "Time after a boot at which it runs. If that has passed when the timer starts, it runs at once.",
  ),
  randomized_delay: timeSpan("Each run is delayed by up to this time, which spreads the load of many hosts."),
  persistent: bool({
    optional: true,
    default: false,
    description:
      "Whether a run of `on_calendar` that was missed while the host was off is made up for. Default false.",
  }),
  user: string({
    optional: true,
    description: "The user that it runs as. Default root.",
    check: accountName,
  }),
  cwd: string({
    optional: true,
    description:
      "Its working directory. Below a directory such as `/tmp`, it must exist and belong to root or to `user`.",
    check: allOf(
      anyPath,
      unitValue,
      matching(/\S$/, "a path that does not end with white space, which systemd would drop"),
    ),
  }),
  environment: stringMap({
    optional: true,
    description: "Its variables, which every user of the host can read.",
    check: environmentVariables,
  }),
  description: string({
    optional: true,
    description: "What `systemctl` shows for it. Default: its name.",
    check: unitValue,
  }),
  enabled: bool({
    optional: true,
    observed: true,
    default: true,
    description: "Whether the timer is active, now and after a boot. Default true.",
  }),
  rendered: {
    ...renderedText(renderedSettings.filter((name) => name !== "name")),
    reveals: ["name"],
    description: "The text of both unit files on the host.",
  },
  on_remove: onRemove,
};
