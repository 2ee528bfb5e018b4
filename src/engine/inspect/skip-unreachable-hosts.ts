/** @module Skips the hosts in `exclude_hosts`, and the unreachable hosts of circuits with `on_unreachable = "skip"`. */

import type { Provider } from "../../core/index.ts";
import { excludeHostsName } from "../../host/login/index.ts";
import type { SessionPool } from "../../host/ssh/index.ts";
import { findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { walkConfigurations } from "../evaluate/modules/module-tree.ts";
import { normalizeSelection, type RunFilterOptions } from "../select/selection-options.ts";
import { findSkippedHosts, type HostListOptions } from "./hosts.ts";

/**
 * Returns the run's filter options with those hosts in `skipped`.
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
  const circuits = [...walkConfigurations(configuration)].flatMap((module) => module.configuration.circuits);
  const testsHosts = refresh && circuits.some(({ skipsUnreachable }) => skipsUnreachable);
  const excludesHosts = configuration.providers.some(({ body }) => findAttribute(body, excludeHostsName));
  const skipped =
    testsHosts || excludesHosts
      ? await findSkippedHosts(
          { configuration, variables, shard, provider },
          names,
          testsHosts ? sessions : undefined,
        )
      : [];
  return { ...names, skipped };
}
