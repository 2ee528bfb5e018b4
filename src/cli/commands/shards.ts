/** @module Implements the subcommands of `conn3x shards`. */

import { findDeclaredProviderSource } from "../../compiler/index.ts";
import { errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import {
  createFleetMaintenanceStore,
  type FleetStorage,
  getShardWorkspace,
  loadFleetLayout,
  mergeShards,
  moveDrainedHosts,
  moveHosts,
  readShardMap,
  readShards,
  type Shard,
  ShardCommandError,
  splitState,
  withStorage,
} from "../../fleet/index.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { BooleanOptionSpec } from "../command-line/option.ts";
import type { LockOption } from "../command-line/shared-options.ts";
import {
  type ConfigurationWithVariables,
  readConfigurationWithOptionalSecrets,
} from "../configuration/configuration.ts";
import { getLockTimeout } from "../engine-requests.ts";
import { openMaintenanceStore } from "../history/open-maintenance-store.ts";
import { formatCount } from "../render/format-count.ts";

/** Prints one line for each shard. With `-json`, the output includes the workspaces and all host names. */
export const runShardsList = (context: CommandContext<BooleanOptionSpec<"json">>): Promise<ExitCode> =>
  runShardCommand(context, async (storage) => {
    const { terminal, options } = context;
    const shards = await readShards(storage);
    const unfinished = (await readShardMap(storage))?.pending?.command;
    if (options.flag("json")) {
      const described = shards.map((shard) => ({
        ...shard,
        workspace: getShardWorkspace(storage.workspace, shard.id),
      }));
      terminal.json(
        `${JSON.stringify({ shards: described, unfinished_command: unfinished ?? null }, null, 2)}\n`,
      );
      return;
    }
    terminal.out(shards.length === 0 ? notSharded : formatShards(shards));
    if (unfinished !== undefined) terminal.out(`\nThe command "${unfinished}" has not finished.\n`);
  });

export const runShardsSplit = (context: CommandContext<LockOption>): Promise<ExitCode> =>
  runShardCommand(context, async (storage, project) => {
    const { shards, moved } = await splitState(
      storage,
      loadFleetLayout(project),
      getLockTimeout(context.options),
    );
    context.terminal.report(
      await moveDrainedHosts(
        await openHistoryRecord(context, project),
        createFleetMaintenanceStore(storage.objects, project),
      ),
    );
    const hosts = shards.reduce((sum, shard) => sum + shard.hosts.length, 0);
    context.terminal.out(
      `Moved ${formatCount(moved, "instance")}. The state has ${formatCount(hosts, "host")} in ${formatCount(shards.length, "shard")}. No host was changed.\n`,
    );
  });

export const runShardsMerge = (context: CommandContext<LockOption>): Promise<ExitCode> =>
  runShardCommand(context, async (storage, project) => {
    const { configuration } = project;
    const lockTimeout = getLockTimeout(context.options);
    const merged = await mergeShards(storage, {
      lockTimeout,
      providerSource: findDeclaredProviderSource(configuration),
    });
    context.terminal.report(
      await moveDrainedHosts(
        createFleetMaintenanceStore(storage.objects, project),
        await openHistoryRecord(context, project),
      ),
    );
    const advice = configuration.fleet === undefined ? "" : " Remove the fleet block before the next run.";
    context.terminal.out(
      merged === undefined
        ? notSharded
        : `Merged ${formatCount(merged, "shard")} into one state. No host was changed.${advice}\n`,
    );
  });

export const runShardsMove = (context: CommandContext<LockOption>): Promise<ExitCode> =>
  runShardCommand(context, async (storage, project) => {
    const { terminal, args, options } = context;
    if (args.length < 2) throw new ShardCommandError(missingDestinationError);
    const request = {
      hosts: args.slice(0, -1),
      destination: args.at(-1)!,
      lockTimeout: getLockTimeout(options),
    };
    const moves = await moveHosts(storage, loadFleetLayout(project), request);
    for (const { host, from, to } of moves)
      terminal.out(
        from === undefined ? `Assigned ${host} to ${to}.\n` : `Moved ${host} from ${from} to ${to}.\n`,
      );
    if (moves.length === 0) terminal.out("The hosts and their instances are in the requested shard.\n");
  });

const openHistoryRecord = (context: CommandContext, project: ConfigurationWithVariables) =>
  openMaintenanceStore(context, { ...project, variableOptions: [], statePath: undefined });

async function runShardCommand(
  { terminal, options }: CommandContext,
  work: (storage: FleetStorage, project: ConfigurationWithVariables) => Promise<void>,
): Promise<ExitCode> {
  const project = await readConfigurationWithOptionalSecrets(options);
  terminal.report(project.diagnostics);
  if (hasErrors(project.diagnostics)) return 1;
  const { diagnostics } = await withStorage(project, (storage) => work(storage, project));
  terminal.report(diagnostics);
  return hasErrors(diagnostics) ? 1 : 0;
}

const missingDestinationError = errorDiagnostic(
  "missing-command-argument",
  "Missing argument",
  'The command needs at least one host and a destination, as in "conn3x shards move web1 dmz-2".',
);

const notSharded = "The state is not sharded.\n";

function formatShards(shards: readonly Shard[]): string {
  const rows = [
    ["SHARD", "ZONE", "HOSTS", "NAMES"],
    ...shards.map(({ id, zone, hosts }) => {
      const names = hosts.length > 4 ? [...hosts.slice(0, 2), "…", hosts.at(-1)] : hosts;
      return [id, zone, String(hosts.length), names.join(", ")];
    }),
  ];
  const widths = rows[0]!.map((_, column) => Math.max(...rows.map((row) => row[column]!.length)));
  return rows
    .map(
      (row) =>
        `${row
          .map((cell, column) => cell.padEnd(widths[column]!))
          .join("  ")
          .trimEnd()}\n`,
    )
    .join("");
}
