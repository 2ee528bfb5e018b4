/** @module Declares `conn3x status` and the `conn3x history` subcommands, which read the records of earlier runs. */
import { validateLimit } from "../../engine/index.ts";
import { type CommandDefinition, command } from "../command.ts";
import { checkPositiveInteger, type OptionSpec, oneOf } from "../command-line/option.ts";
import { engine, flag, json, state, variableOptions } from "../command-line/shared-options.ts";
import { statusOptions } from "../status/status-options.ts";
import { checkTimeArgument } from "./time-argument.ts";

const filterOptions = [
  {
    kind: "list",
    name: "host",
    value: "PATTERN",
    check: validateLimit,
    description: "Include only changes on these hosts, such as web1 or web*. Can be repeated",
  },
  {
    kind: "list",
    name: "step",
    value: "PATTERN",
    description:
      "Include only changes of these steps or handlers, such as config or web/config. Can be repeated",
  },
] as const satisfies readonly OptionSpec[];

const periodOptions = [
  {
    kind: "value",
    name: "since",
    value: "TIME",
    check: checkTimeArgument,
    description: "List only runs that started at or after this time",
  },
  {
    kind: "value",
    name: "until",
    value: "TIME",
    check: checkTimeArgument,
    description: "List only runs that started at or before this time. A date includes the whole day",
  },
] as const satisfies readonly OptionSpec[];

const expand = flag("expand", "List every host and path instead of abbreviating long lists");

// The variables are needed if they contain the passphrase of an encrypted state.
const locationOptions = [state, engine("Engine that manages the state"), ...variableOptions] as const;

export const historyCommands: readonly CommandDefinition[] = [
  command({
    name: "status",
    summary: "Show the state, last apply and last drift check of each host",
    description:
      'This command reads the history, and the results of the schedules in a fleet. It contacts no host, so run "conn3x drift" for a current result. The exit code is 0 whatever the states of the hosts are.',
    options: statusOptions,
    load: async () => (await import("../status/show-status.ts")).runStatus,
  }),
  command({
    name: "history list",
    summary: "List the recorded runs, newest first",
    description:
      '"conn3x history" is short for this command, and "conn3x history show ID" shows the changes of a run. A TIME is a date (2027-01-31), a date with a time (2027-01-31T14:30), or a duration before now (30m, 12h, 7d, 2w). Times are local unless they end in Z or an offset.',
    options: [
      ...filterOptions,
      {
        kind: "value",
        name: "operation",
        value: "NAME",
        description: "List only runs of this operation, such as apply, procedure or drift",
      },
      ...periodOptions,
      {
        kind: "value",
        name: "last",
        value: "N",
        check: checkPositiveInteger,
        description: "Maximum number of runs to list (default 20)",
      },
      flag("all", "List all matching runs"),
      json,
      ...locationOptions,
    ],
    load: async () => (await import("../commands/history.ts")).runHistoryList,
  }),
  command({
    name: "history changes",
    summary: "List the changes of the recorded runs, newest first",
    description:
      'This command omits drift checks, and the changes that were skipped or turned out to be unnecessary. A TIME has the same forms as in "conn3x history list", such as 2027-01-31 or 30d.',
    options: [
      ...filterOptions,
      {
        kind: "list",
        name: "path",
        value: "PATH",
        check: (text: string) =>
          text.startsWith("/") ? undefined : `must be an absolute path, not "${text}"`,
        description: "Include only changes of steps that manage this path or one below it. Can be repeated",
      },
      ...periodOptions,
      expand,
      json,
      ...locationOptions,
    ],
    load: async () => (await import("../commands/history.ts")).runHistoryChanges,
  }),
  command({
    name: "history show",
    summary: "Show a recorded run and its changes",
    args: [
      {
        name: "ID",
        description: 'Run ID, a unique prefix of it, or "latest" for the newest run',
        required: true,
        check: (text) => (text === "" ? "must not be empty" : undefined),
      },
    ],
    options: [
      ...filterOptions,
      expand,
      {
        kind: "value",
        name: "format",
        value: "text|html",
        check: oneOf("text", "html"),
        description: "Output format (default text)",
      },
      json,
      ...locationOptions,
    ],
    load: async () => (await import("../commands/history.ts")).runHistoryShow,
  }),
];
