/** @module Implements `-keep-going` for a run in one process. A sharded run uses its planning rounds instead. */

import type { Provider } from "../../core/index.ts";
import { addHostFailures, noHostFailures } from "../../diagnostics/host-failures.ts";
import { withoutReads } from "../event.ts";
import type { RunOptions } from "../run-options.ts";
import { type RunAwaitingApply, startRun } from "./run.ts";

/** Starts a run that may be discarded in favour of one with fewer hosts. Closing it also closes its ephemeral resources. */
export async function startAttempt(options: RunOptions, provider: Provider): Promise<RunAwaitingApply> {
  // Streamed changes could not be withdrawn if their host is excluded later.
  const run = await startRun({ ...options, provider, onPlanned: undefined });
  return { ...run, close: () => run.close().finally(() => provider.ephemeral?.closeAll()) };
}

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
  const run = await startAttempt({ ...options, failed: failures.hosts }, createProvider());
  const next = addHostFailures(failures, run.failedHosts ?? [], run.diagnostics);
  if (next !== undefined && !options.signal?.aborted) {
    const errors = [...next.errors, ...(await run.close())];
    const events = withoutReads(options.events);
    return startRunAndKeepGoing({ ...options, events }, createProvider, { ...next, errors });
  }
  const diagnostics = [...failures.errors, ...run.diagnostics];
  return { ...run, plan: run.plan && { ...run.plan, diagnostics }, diagnostics };
}
