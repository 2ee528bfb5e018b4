/**
 * @module Replaces `src/host/ssh/session-pool.ts` in the CLI that `scripts/simulated-cli/build.mjs` builds. Any worker may
 * receive any shard, so the environment describes the hosts, and their changes last only as long as the pool.
 */
import type { createSessionPool as createRealPool } from "../../../src/host/ssh/session-pool.ts";
import { createRunAttribution } from "../../../src/host/ssh/system-log.ts";
import { desiredContent } from "../simulated-circuit.ts";
import { simulatedHosts } from "../simulated-hosts.ts";

export * from "../../../src/host/ssh/session-pool.ts";

export const createSessionPool: typeof createRealPool = ({ attribution = createRunAttribution() } = {}) => {
  const content = process.env.BENCH_HOSTS === "up to date" ? desiredContent : undefined;
  return { ...simulatedHosts(content, Number(process.env.BENCH_LATENCY)).sessions, attribution };
};
