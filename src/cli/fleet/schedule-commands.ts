/** @module Declares `conn3x status` and the `conn3x schedules` subcommands. */
import { type CommandDefinition, command } from "../command.ts";
import {
  checkDuration,
  type OptionSpec,
  oneOf,
  parseDuration,
  type SingleValueOptionSpec,
} from "../command-line/option.ts";
import {
  flag,
  htmlOutOption,
  json,
  selectionOptions,
  variableOptions,
} from "../command-line/shared-options.ts";

const scheduleName = {
  name: "NAME",
  description: "Name of the schedule",
  required: true,
  check(text: string) {
    if (text === "manual") return 'must not be "manual", which names the result of conn3x drift';
    return /^[a-z0-9][a-z0-9_-]{0,62}$/.test(text)
      ? undefined
      : `must consist of at most 63 lower-case letters, digits, - and _, not "${text}"`;
  },
};

const checkSeconds = (text: string): string | undefined =>
  checkDuration(text) ?? (parseDuration(text)! >= 1000 ? undefined : `must be at least 1s, not "${text}"`);

const setOptions = [
  {
    kind: "value",
    name: "every",
    value: "DURATION",
    check: checkSeconds,
    description: "Check at this interval, such as 30m or 6h",
  },
  {
    kind: "value",
    name: "cron",
    value: "EXPRESSION",
    description:
      'Check at these times in UTC, such as "0 6 * * MON-FRI". Start with CRON_TZ=ZONE for another time zone',
  },
  {
    kind: "value",
    name: "worker-timeout",
    value: "DURATION",
    check: checkSeconds,
    description:
      "Report the hosts of a zone as failed if none of its workers is free for this long (default 2m)",
  },
  {
    kind: "value",
    name: "signing-key",
    value: "FILE",
    description: "SSH key that signs the schedule (default: CONN3X_SIGNING_KEY)",
  },
  // Only a command that declares this option may start programs, and signing needs ssh-keygen.
  { ...flag("no-exec", "Do not start local programs"), hidden: true },
  ...variableOptions,
  ...selectionOptions,
] as const satisfies readonly OptionSpec[];

export type ScheduleSetOption = (typeof setOptions)[number];

const statusFormat: SingleValueOptionSpec<"format"> = {
  kind: "value",
  name: "format",
  value: "text|html",
  check: oneOf("text", "html"),
  description: "Output format: text (default) or an HTML page",
};

const statusOptions = [
  statusFormat,
  htmlOutOption,
  flag("expand", "List all findings and name every host"),
  ...variableOptions,
  json,
] as const satisfies readonly OptionSpec[];

export type StatusOption = (typeof statusOptions)[number];

export const scheduleCommands: readonly CommandDefinition[] = [
  command({
    name: "status",
    summary: "Show the drifted, unreachable and failed hosts from the latest drift checks of a fleet",
    description:
      "This command reads only the backend. It contacts no host, and works while Temporal is unavailable. The exit code is 0 whatever the checks have found.",
    options: statusOptions,
    load: async () => (await import("./show-status.ts")).runStatus,
  }),
  command({
    name: "schedules set",
    summary: "Create or replace a schedule of drift checks, and start its first check",
    description:
      "The command signs the configuration and its variables for drift checks only. Each later apply signs them again, so that the checks use the applied configuration. Set either -every or -cron.",
    args: [scheduleName],
    options: setOptions,
    load: async () => (await import("./control-schedules.ts")).runSchedulesSet,
  }),
  command({
    name: "schedules list",
    summary: "List the schedules of the current workspace with their last and next checks",
    options: [...variableOptions, json],
    load: async () => (await import("./control-schedules.ts")).runSchedulesList,
  }),
  command({
    name: "schedules trigger",
    summary: "Start a check now, or as soon as the running one has ended",
    args: [scheduleName],
    options: [],
    load: async () => (await import("./control-schedules.ts")).runSchedulesTrigger,
  }),
  command({
    name: "schedules delete",
    summary: "Delete a schedule, its signed configuration and its latest result",
    description: "The records of its checks stay in the history.",
    args: [scheduleName],
    options: variableOptions,
    load: async () => (await import("./control-schedules.ts")).runSchedulesDelete,
  }),
];
