/** @module Finds the `moved` blocks that move instances from one host to another, which matters for sharding. */
import type { Configuration, ResourceOrModuleAddress } from "../../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import { originFromAddress, parseHostKey } from "../../step-address.ts";
import { walkConfigurations } from "../modules/module-tree.ts";

export interface HostRename {
  readonly from: string;
  readonly to: string;
  readonly range: SourceRange;
}

/**
 * Returns the moves between two hosts, and an error for each move that can never stay within one shard.
 * @param findZone returns the zone of a host, or undefined if no circuit lists the host
 */
export function findHostRenames(
  root: Configuration,
  findZone: (host: string) => string | undefined,
): { readonly renames: readonly HostRename[]; readonly problems: readonly Diagnostic[] } {
  const renames: HostRename[] = [];
  const problems: Diagnostic[] = [];
  for (const { configuration } of walkConfigurations(root)) {
    for (const { from: source, to: destination, hosts, range } of configuration.moved) {
      const { from, to } = hosts ?? { from: getHost(source), to: getHost(destination) };
      if (hosts === undefined && isStep(source) !== isStep(destination))
        problems.push(crossShardMoveError("a step and a resource without a host", range));
      else if (from === undefined || to === undefined || from === to) continue;
      else if (new Set([findZone(from) ?? findZone(to), findZone(to) ?? findZone(from)]).size > 1)
        problems.push(crossShardMoveError("hosts in different zones", range));
      else renames.push({ from, to, range });
    }
  }
  return { renames, problems };
}

const isStep = ({ resource }: ResourceOrModuleAddress): boolean =>
  resource !== undefined && originFromAddress(`${resource.type}.${resource.name}`) !== undefined;

const getHost = (address: ResourceOrModuleAddress): string | undefined =>
  isStep(address) ? parseHostKey(address.resource?.key)?.host : undefined;

const crossShardMoveError = (ends: string, range: SourceRange): Diagnostic =>
  errorDiagnostic(
    "move-between-shards",
    "Unsupported move between shards",
    `This block moves instances between ${ends}, which are stored in different shards. Remove the block. If the move has not been applied yet, use "conn3x state mv" instead.`,
    { range },
  );
