/** @module Skips the hosts in `exclude_hosts`, and the unreachable hosts of circuits with `on_unreachable = "skip"`. */

import type { Provider } from "../../core/index.ts";
import { excludeHostsName } from "../../host/login/index.ts";
import type { SessionPool } from "../../host/ssh/index.ts";
import { findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { walkConfigurations } from "../evaluate/modules/module-tree.ts";
import { normalizeSelection, type RunFilterOptions } from "../select/selection-options.ts";
import { findSkippedHosts, type HostListOptions } from "./hosts.ts";

/**
 * Returns the run's filter options with those hosts in `skipped`, and the targets to leave out in `downTargets`.
 *
 * @param refresh whether the run reads its hosts. If not, no connection is tested.
 */
export async function skipUnreachableHosts(
  { configuration, variables, shard }: Omit<HostListOptions, "provider">,
  selection: RunFilterOptions,
  { provider, sessions }: { readonly provider: Provider; readonly sessions: SessionPool },
  refresh = true,
): Promise<RunFilterOptions> {
  const names = normalizeSelection(selection);
  const modules = [...walkConfigurations(configuration)].map((module) => module.configuration);
  const testsHosts = modules.some(({ circuits }) =>
    circuits.some(({ skipsUnreachable }) => skipsUnreachable),
  );
  const testsTargets = modules.some(({ resources }) =>
    resources.some(({ origin }) => origin?.skipsDownTargets),
  );
  const excludesHosts = configuration.providers.some(({ body }) => findAttribute(body, excludeHostsName));
  const connects = refresh && (testsHosts || testsTargets);
  if (!connects && !excludesHosts) return { ...names, skipped: [], downTargets: [] };
  const options = { configuration, variables, shard, provider };
  return { ...names, ...(await findSkippedHosts(options, names, connects ? sessions : undefined)) };
}
