/** @module Implements `-keep-going` for a run in one process. A sharded run uses its planning rounds instead. */

import type { Provider } from "../../core/index.ts";
import { addHostFailures, noHostFailures } from "../../diagnostics/host-failures.ts";
import { withoutReads } from "../event.ts";
import type { RunOptions } from "../run-options.ts";
import { type RunAwaitingApply, startRun } from "./run.ts";

/**
 * Starts a run, and plans again without the hosts that have caused errors. Their errors are among the
 * diagnostics of the result, even if it has a plan.
 *
 * @param createProvider creates the provider of one attempt, because a provider records the changes that it has planned
 */
export async function startRunAndKeepGoing(
  options: RunOptions,
  createProvider: () => Provider,
  failures = noHostFailures,
): Promise<RunAwaitingApply> {
  const provider = createProvider();
  // Streamed changes could not be withdrawn if their host fails later.
  const run = await startRun({ ...options, provider, failed: failures.hosts, onPlanned: undefined });
  const close = () => run.close().finally(() => provider.ephemeral?.closeAll());
  const next = addHostFailures(failures, run.failedHosts ?? [], run.diagnostics);
  if (next !== undefined && !options.signal?.aborted) {
    const errors = [...next.errors, ...(await close())];
    const events = withoutReads(options.events);
    return startRunAndKeepGoing({ ...options, events }, createProvider, { ...next, errors });
  }
  const diagnostics = [...failures.errors, ...run.diagnostics];
  return { ...run, plan: run.plan && { ...run.plan, diagnostics }, diagnostics, close };
}
