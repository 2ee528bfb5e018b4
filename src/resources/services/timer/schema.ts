/** @module Declares the settings of `conn3x_timer`. */

import {
  accountName,
  allOf,
  bool,
  checkAbsolutePath,
  environmentVariables,
  matching,
  onRemove,
  renderedText,
  string,
  stringMap,
} from "../../framework/index.ts";
import { userScopeSetting } from "../service/user-scope.ts";

/** Declares an optional setting for a time span. See "Parsing Time Spans" in systemd.time(7). */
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
    description: "The name of the timer and service units, without a type suffix.",
    check: matching(
      /^\w[\w.-]*(?<!\.timer|\.service)$/,
      'a name without ".timer" or ".service", such as "backup"',
    ),
  }),
  command: string({
    required: true,
    description:
      "The script to run with `/bin/sh`. It is passed to the shell unchanged, so you do not need to escape `%`, `$` or quotes for systemd. Every user on the host can read it, so pass secrets in `environment`.",
    check: matching(/\S/, "a command"),
  }),
  on_calendar: string({
    optional: true,
    description:
      "The schedule as a calendar event, such as `daily`, `Mon..Fri 02:30` or `*:0/15`. See systemd.time(7) for the syntax.",
    check: matching(
      /^(?!(?:\S+ +){4}\S)[\w*][\w *:,./~+-]*$/,
      'a systemd calendar event such as "daily" or "Mon..Fri 02:30"',
    ),
  }),
  interval: timeSpan(
    "The time between the starts of consecutive runs, such as `15min`. The first run happens one interval after the timer starts. systemd resets this initial countdown whenever it reloads its configuration, so use `on_calendar` for long intervals.",
  ),
  on_boot: timeSpan(
    "The delay between booting the host and running the command. If this time has already passed when the timer starts, the command runs immediately.",
  ),
  randomized_delay: timeSpan(
    "The maximum random delay before each run. Use it to spread the load when many hosts have the same schedule.",
  ),
  persistent: bool({
    optional: true,
    default: false,
    description:
      "Whether to catch up on an `on_calendar` run that was missed while the host was powered off. Defaults to `false`.",
  }),
  user: string({
    optional: true,
    description: "The user that runs the command. Defaults to `root`, or to the user in `user_scope`.",
    check: accountName,
  }),
  user_scope: userScopeSetting,
  cwd: string({
    hostPath: { role: "executed", guarded: true, user: "user" },
    optional: true,
    description:
      "The working directory of the command. Avoid a directory in `/tmp` or `/var/tmp`. Conn3x checks its owner only when the timer changes, and any user can create it while it is missing.",
    check: allOf(
      checkAbsolutePath,
      unitValue,
      matching(/\S$/, "a path without trailing whitespace (systemd would strip it)"),
    ),
  }),
  environment: stringMap({
    optional: true,
    description:
      "The environment variables of the command. If any of them is sensitive, all are written to the private file `NAME.service-environment` next to the units. Otherwise, every user on the host can read them.",
    check: environmentVariables,
  }),
  description: string({
    optional: true,
    description: "The description that `systemctl` shows for both units. Defaults to the value of `name`.",
    check: unitValue,
  }),
  enabled: bool({
    optional: true,
    observed: true,
    default: true,
    description: "Whether the timer is started and enabled at boot. Defaults to `true`.",
  }),
  rendered: {
    ...renderedText(renderedSettings.filter((name) => name !== "name")),
    reveals: ["name"],
    description: "The content of the timer and service unit files on the host.",
  },
  on_remove: onRemove,
};
