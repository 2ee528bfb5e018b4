/** @module Declares the commands that connect to hosts. */

import {
  adHocOptions,
  batchOptions,
  freezeOptions,
  hostListOptions,
  sshOptions,
} from "./ad-hoc/ad-hoc-options.ts";
import { keyOption } from "./ad-hoc/key-option.ts";
import { type CommandDefinition, command } from "./command.ts";
import { analyzerOptions } from "./command-line/analyzer-options.ts";
import {
  allowOutdated,
  askBecomePass,
  autoApprove,
  confirmCanary,
  driftDisplayOptions,
  engine,
  flag,
  fleetOptions,
  hostLogOptions,
  htmlOutOption,
  includeFrozen,
  json,
  keepGoing,
  limit,
  planModes,
  reason,
  runOptions,
  selectionOptions,
  sessionOptions,
  showPrivate,
  showSensitive,
  state,
  stateEngine,
  streamOutput,
  variableOptions,
} from "./command-line/shared-options.ts";
import { unmanagedOptions } from "./command-line/unmanaged-options.ts";
import { copiesOptions, copyIdArgument } from "./copies/copies-options.ts";
import { fetchOptions, fetchPathArgument } from "./fetch/fetch-options.ts";
import { healthOptions } from "./health/health-options.ts";

/** The commands that read or change hosts. */
export const hostCommands: readonly CommandDefinition[] = [
  command({
    name: "plan",
    summary: "Show the changes that an apply would make (dry run)",
    description:
      "A plan is a dry run. It reads the hosts and compares them with the configuration, but does not change them.",
    options: [
      ...runOptions.filter((option) => option !== htmlOutOption),
      ...planModes,
      showPrivate,
      ...analyzerOptions,
      {
        kind: "value",
        name: "diff",
        value: "SNAPSHOT",
        description:
          "Also compare the planned result with an earlier state or plan. The file must contain the output of show -json",
      },
      flag(
        "detailed-exitcode",
        "Exit with code 2 if there are changes, or with code 3 if no changes were found but a host could not be read",
      ),
      {
        kind: "value",
        name: "out",
        value: "FILE",
        description:
          "Save the plan, including sensitive values, to a file that you can pass to conn3x apply. With -format=html, save an HTML report instead",
      },
      {
        kind: "value",
        name: "plan-json",
        value: "FILE",
        description: "Also write the plan to a file in the format of tofu show -json PLANFILE",
      },
    ],
    load: async () => (await import("./commands/plan.ts")).runPlan,
  }),
  command({
    name: "apply",
    summary: "Apply the configuration to the hosts",
    description:
      'This command shows the plan and prompts for approval. Enter "yes" to apply the plan. Without a terminal, Conn3x reads the response from standard input.',
    args: [
      {
        name: "PLANFILE",
        description: "Plan file created by plan -out. A saved plan is applied without a prompt",
      },
    ],
    options: [
      ...runOptions,
      ...planModes,
      ...analyzerOptions,
      autoApprove,
      allowOutdated,
      confirmCanary,
      streamOutput,
      includeFrozen,
      reason,
    ],
    load: async () => (await import("./commands/apply.ts")).runApply,
  }),
  command({
    name: "destroy",
    summary: "Destroy the managed objects on the hosts",
    description:
      'By default, objects that existed before Conn3x managed them stay on the hosts. Objects with on_remove = "keep" also stay.',
    options: [
      ...runOptions,
      ...analyzerOptions,
      autoApprove,
      confirmCanary,
      streamOutput,
      includeFrozen,
      reason,
    ],
    load: async () => (await import("./commands/apply.ts")).runDestroy,
  }),
  command({
    name: "drift",
    summary: "Show changes made on the hosts since the last apply",
    description:
      "This command is read-only and does not lock the state. The exit code is 0 if there is no drift, 2 if an object has drifted or is missing from the state, if work is pending or if -unmanaged reports an object, " +
      "3 if nothing was found but a host could not be read, and 1 if an error occurred.",
    options: [
      ...variableOptions,
      ...selectionOptions,
      ...unmanagedOptions,
      keepGoing,
      state,
      engine("Engine to use for detecting drift"),
      ...fleetOptions,
      ...driftDisplayOptions,
      showPrivate,
      showSensitive,
      askBecomePass,
      ...hostLogOptions,
      json,
    ],
    load: async () => (await import("./commands/drift.ts")).runDrift,
  }),
  command({
    name: "procedure",
    summary: "Run a procedure, such as patching, or list the procedures",
    description:
      "This command plans the procedure, prompts for approval and runs it with the embedded engine. It holds the state lock, but does not read or change the state. " +
      "After the first Ctrl-C, only the finally steps still start. The exit code is 1 if a step fails or does not run.",
    args: [{ name: "NAME", description: "Procedure to run (default: list the procedures)" }],
    options: [
      ...sessionOptions.filter((option) => option.name !== "engine"),
      limit,
      keepGoing,
      ...analyzerOptions,
      flag("dry-run", "Show the plan without running the procedure"),
      streamOutput,
      autoApprove,
      includeFrozen,
      reason,
    ],
    load: async () => (await import("./commands/procedure.ts")).runProcedure,
  }),
  command({
    name: "hosts",
    summary: "List the hosts of the circuits, or test their logins",
    description:
      "This command shows the address, groups and circuits of each host. It connects to the hosts only with -check, and then exits with code 1 if a login fails.",
    options: [...hostListOptions, ...adHocOptions],
    load: async () => (await import("./commands/hosts.ts")).runHosts,
  }),
  command({
    name: "health",
    summary: "Show what needs attention on the hosts",
    description:
      "This command lists pending security updates, required reboots, outdated services, failed units, full file systems, wrong clocks and expiring certificates. It is read-only, needs root privileges and does not lock the state. " +
      "The exit code is 1 if an error occurred, 2 if there is a finding, 3 if a host or a source could not be read, and 0 otherwise.",
    options: [...healthOptions, ...adHocOptions, state, stateEngine],
    load: async () => (await import("./commands/health.ts")).runHealth,
  }),
  command({
    name: "access",
    summary: "Show who can become root on the hosts, or search for a key",
    description:
      "This command lists the accounts that can become root with their keys and passwords, the database superusers, and the step that manages each. It is read-only, needs root privileges and does not lock the state. " +
      "The exit code is 2 if -key finds the key, 1 if an error occurred, 3 if a host or a source such as LDAP could not be read, and 0 otherwise.",
    options: [keyOption, ...adHocOptions, state, stateEngine],
    load: async () => (await import("./commands/access.ts")).runAccess,
  }),
  command({
    name: "run",
    summary: "Run an ad hoc command on the hosts",
    description:
      "The arguments after -- are joined with spaces and run by the shell on each host, as the same user that runs the steps. " +
      "The exit code is 1 if the command fails on any host.",
    args: [
      {
        name: "COMMAND",
        description: "Command to run, placed after --",
        required: true,
        many: true,
        isRemoteCommand: true,
      },
    ],
    options: [
      ...adHocOptions,
      ...batchOptions,
      flag("stdin", "Send the standard input, up to 1 GiB, to the command on each host"),
      reason,
    ],
    load: async () => (await import("./commands/run.ts")).runRun,
  }),
  command({
    name: "ssh",
    summary: "Open a shell on a host",
    description:
      "This command starts the system's ssh with the host's address, user, key, host key and jump hosts. It uses the become settings only with -become, and the host then prompts for any password, which requires a terminal. " +
      "The exit code is that of the shell or command, 255 if ssh fails, and 1 if the host cannot be selected.",
    args: [
      {
        name: "HOST",
        description: "Name of the host, or [USER@]ADDRESS[:PORT] without a configuration. Omit it with -host",
        replacedBy: "host",
      },
      {
        name: "COMMAND",
        description: "Command to run instead of a shell, placed after --",
        many: true,
        isRemoteCommand: true,
      },
    ],
    options: sshOptions,
    load: async () => (await import("./commands/ssh.ts")).runSsh,
  }),
  command({
    name: "freeze",
    summary: "Keep all applies from changing some hosts",
    description:
      "This command writes /var/lib/conn3x-freeze on the hosts that -limit or -circuit selects, which requires root privileges. " +
      "Applies, destroys and procedures then leave these hosts out, and exit with code 4 if they had changes. It does not lock the state.",
    options: [...freezeOptions, ...adHocOptions],
    load: async () => (await import("./commands/freeze.ts")).runFreeze,
  }),
  command({
    name: "unfreeze",
    summary: "Lift the freeze of some hosts",
    description: "This command deletes /var/lib/conn3x-freeze on the hosts that -limit or -circuit selects.",
    options: adHocOptions,
    load: async () => (await import("./commands/freeze.ts")).runUnfreeze,
  }),
  command({
    name: "fetch",
    summary: "Copy files from the hosts into one folder per host",
    description:
      "The file /etc/motd of the host web1 is copied to DIR/web1/etc/motd. Files are read as the same user that runs the steps, and directories are copied recursively. " +
      "Symbolic links and special files inside a directory are not copied. The exit code is 1 if any host or file fails.",
    args: [fetchPathArgument],
    options: [...fetchOptions, ...adHocOptions],
    load: async () => (await import("./commands/fetch.ts")).runFetch,
  }),
  command({
    name: "copies",
    summary: "List or fetch the copies of content that applies have replaced",
    description:
      "Before a step overwrites or deletes content that Conn3x did not write, the host keeps a copy. This command is read-only and does not lock the state. " +
      "The exit code is 1 if a host fails, or if the copy cannot be fetched.",
    args: [copyIdArgument],
    options: [...copiesOptions, ...adHocOptions],
    load: async () => (await import("./commands/copies.ts")).runCopies,
  }),
];
