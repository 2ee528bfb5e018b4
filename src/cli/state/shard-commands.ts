/** @module Declares the `conn3x shards` subcommands, which divide the state without connecting to hosts. */
import { type CommandDefinition, command } from "../command.ts";
import { json, lockOptions, variableOptions } from "../command-line/shared-options.ts";

const load = () => import("../commands/shards.ts");

export const shardCommands: readonly CommandDefinition[] = [
  command({
    name: "shards list",
    summary: "List the shards with their zones and hosts",
    options: [...variableOptions, json],
    load: async () => (await load()).runShardsList,
  }),
  command({
    name: "shards split",
    summary: "Divide the state into shards",
    description:
      "Run this command once after you add a fleet block to a configuration that already has a state. If the command is interrupted, run it again. In a sharded workspace, it removes the hosts from their shards that are no longer configured and have no instances.",
    options: [...variableOptions, ...lockOptions],
    load: async () => (await load()).runShardsSplit,
  }),
  command({
    name: "shards merge",
    summary: "Combine the shards into one state",
    description:
      "Run this command when you remove the fleet block, and before you migrate or delete the workspace. If the command is interrupted, run it again.",
    options: [...variableOptions, ...lockOptions],
    load: async () => (await load()).runShardsMerge,
  }),
  command({
    name: "shards move",
    summary: "Move hosts and their instances to another shard",
    description:
      "The shard must be in the zone that the configuration sets for the hosts. Other names of the same machine move too. If the command is interrupted, run it again.",
    args: [
      {
        name: "HOST... SHARD",
        description:
          "Names of the hosts, followed by the ID of the destination shard, or by new to create a shard",
        required: true,
        many: true,
      },
    ],
    options: [...variableOptions, ...lockOptions],
    load: async () => (await load()).runShardsMove,
  }),
];
