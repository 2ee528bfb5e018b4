/** @module Creates SSH sessions for configurations whose addresses belong to no test host. */
import { HostError } from "../../src/host/ssh/host-error.ts";
import { createSessionPool } from "../../src/host/ssh/session-pool.ts";

/** Returns a pool that reports every host as unreachable, without opening a connection. */
export const createOfflineSessions = (): ReturnType<typeof createSessionPool> =>
  createSessionPool({
    transport: {
      connect: ({ host }) => Promise.reject(new HostError("unreachable", host, "The test has no network.")),
    },
  });
