/** @module Provides sessions that never connect. */

import { HostError } from "./host-error.ts";
import type { SessionPool } from "./session.ts";
import { createSessionPool } from "./session-pool.ts";

/**
 * Creates a pool for which every host is unreachable.
 *
 * @param reason the message of the connection errors
 */
export const createOfflineSessionPool = (reason = "this command does not connect to hosts"): SessionPool =>
  createSessionPool({
    transport: {
      connect: async ({ host }) => {
        throw new HostError("unreachable", host, reason);
      },
    },
  });
