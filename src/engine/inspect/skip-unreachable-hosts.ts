/** @module Excludes the unreachable hosts of circuits with `on_unreachable = "skip"` from a run. */

import type { Provider } from "../../core/index.ts";
import type { SessionPool } from "../../host/ssh/index.ts";
import { walkConfigurations } from "../evaluate/modules/module-tree.ts";
import { normalizeSelection, type RunFilterOptions } from "../select/selection-options.ts";
import { findSkippedHosts, type HostListOptions } from "./hosts.ts";

/** Tests the connection to each such host, and returns the run's filter options with the unreachable ones in `skipped`. */
export async function skipUnreachableHosts(
  { configuration, variables, shard }: Omit<HostListOptions, "provider">,
  selection: RunFilterOptions,
  { provider, sessions }: { readonly provider: Provider; readonly sessions: SessionPool },
): Promise<RunFilterOptions> {
  const names = normalizeSelection(selection);
  const circuits = [...walkConfigurations(configuration)].flatMap((module) => module.configuration.circuits);
  const skipped = circuits.some(({ skipsUnreachable }) => skipsUnreachable)
    ? await findSkippedHosts({ configuration, variables, shard, provider }, names, sessions)
    : [];
  return { ...names, skipped };
}
