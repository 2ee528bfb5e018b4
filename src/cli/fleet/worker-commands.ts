/** @module Declares `conn3x worker`, `conn3x dev-fleet` and the `conn3x runs` subcommands. */
import { type CommandDefinition, command } from "../command.ts";
import { checkPositiveInteger } from "../command-line/option.ts";
import { autoApprove, json } from "../command-line/shared-options.ts";
import { devFleetOptions, followOptions, workerOptions } from "./worker-options.ts";

const runId = {
  name: "ID",
  description: 'Run ID from "conn3x runs list"',
  required: true,
  check: (text: string) =>
    /^[0-9a-f]{12}$/.test(text) ? undefined : `must be 12 hexadecimal digits, not "${text}"`,
};

export const workerCommands: readonly CommandDefinition[] = [
  command({
    name: "worker",
    summary: "Execute the runs of a fleet for the hosts of one or more zones",
    description:
      "Run this command in an initialised directory whose configuration has the backend, encryption and fleet blocks. It needs the package conn3x-worker, and writes its log to standard output as JSON lines. " +
      "After SIGTERM or Ctrl-C, it finishes its running activities and exits. The TEMPORAL_* environment variables override the temporal block, and set the TLS certificates or the API key.",
    options: workerOptions,
    // Plug-ins are loaded from the bundle of each run.
    isWithoutConfiguration: true,
    load: async () => (await import("./worker.ts")).runWorkerCommand,
  }),
  command({
    name: "dev-fleet",
    summary: "Start Temporal, PostgreSQL and two workers on this machine for an evaluation",
    description:
      "The command lists any missing programs, creates the keys, and prints the blocks and variables that a configuration needs. It runs until Ctrl-C or SIGTERM, and keeps its data for the next start. It must run as an ordinary user, and is not meant for production.",
    options: devFleetOptions,
    isWithoutConfiguration: true,
    load: async () => (await import("./dev/dev-fleet.ts")).runDevFleet,
  }),
  command({
    name: "runs list",
    summary: "List the unfinished runs on workers, and the latest finished ones",
    options: [
      {
        kind: "value",
        name: "last",
        value: "N",
        check: checkPositiveInteger,
        description: "Maximum number of finished runs to list (default 20)",
      },
      json,
    ],
    load: async () => (await import("./control-runs.ts")).runRunsList,
  }),
  command({
    name: "runs attach",
    summary: "Show the plan and the progress of a run until it ends",
    description:
      "Ctrl-C ends this command, and the run continues. The exit code is 1 unless the run has succeeded.",
    args: [runId],
    options: followOptions,
    load: async () => (await import("./attach-run.ts")).runRunsAttach,
  }),
  command({
    name: "runs approve",
    summary: "Show the plan of a waiting run, approve it, and show its progress",
    description:
      "If you decline the plan or a worker refuses your approval, the run continues to wait. Ctrl-C ends this command, and the run continues.",
    args: [runId],
    options: [
      ...followOptions,
      autoApprove,
      {
        kind: "value",
        name: "signing-key",
        value: "FILE",
        description: "SSH key that signs the approval (default: CONN3X_SIGNING_KEY)",
      },
    ],
    load: async () => (await import("./attach-run.ts")).runRunsApprove,
  }),
  command({
    name: "runs pause",
    summary: "Pause a run after its current stage, such as a rollout batch",
    description: "A paused run keeps its shards reserved until you resume or cancel it.",
    args: [runId],
    options: [],
    load: async () => (await import("./control-runs.ts")).runRunsPause,
  }),
  command({
    name: "runs resume",
    summary: "Resume a paused run",
    args: [runId],
    options: [],
    load: async () => (await import("./control-runs.ts")).runRunsResume,
  }),
  command({
    name: "runs cancel",
    summary: "Cancel a run after its running operations have finished",
    args: [runId],
    options: [],
    load: async () => (await import("./control-runs.ts")).runRunsCancel,
  }),
];
