/** @module Declares the `conn3x schedules` subcommands. */
import { type CommandDefinition, command } from "../command.ts";
import { json, variableOptions } from "../command-line/shared-options.ts";
import { setOptions } from "./schedule-options.ts";

const scheduleName = {
  name: "NAME",
  description: "Name of the schedule",
  required: true,
  check(text: string) {
    return /^[a-z0-9][a-z0-9_-]{0,62}$/.test(text)
      ? undefined
      : `must consist of at most 63 lower-case letters, digits, - and _, not "${text}"`;
  },
};

export const scheduleCommands: readonly CommandDefinition[] = [
  command({
    name: "schedules set",
    summary: "Create or replace a schedule that checks for drift or runs a procedure",
    description:
      "The command signs the configuration and its variables for this schedule only. The first drift check starts at once, and each later apply signs the schedule again. A procedure first runs at its scheduled time, and keeps the signed configuration until the schedule is set again. Set either -every or -cron.",
    args: [scheduleName],
    options: setOptions,
    load: async () => (await import("./control-schedules.ts")).runSchedulesSet,
  }),
  command({
    name: "schedules list",
    summary: "List the schedules of the current workspace with their last and next runs",
    options: [...variableOptions, json],
    load: async () => (await import("./control-schedules.ts")).runSchedulesList,
  }),
  command({
    name: "schedules trigger",
    summary: "Start the check or the procedure now, or as soon as the running one has ended",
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
