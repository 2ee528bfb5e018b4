/** @module A test helper that provides a session to a temporary demo host. */
import { afterAll, beforeAll } from "vitest";
import { type DemoHost, startDemoHost } from "../../demo/demo-host.ts";
import { resolveLogin } from "../login/login-defaults.ts";
import type { Session, SessionPool } from "../session.ts";
import { createSessionPool } from "../session-pool.ts";

export interface DemoSession {
  readonly host: DemoHost;
  readonly session: Session;
}

/**
 * Registers hooks that start and stop a demo host. Call it once at the top level of a test file, and use the result
 * only inside tests and hooks.
 */
export function demoSession(): DemoSession {
  let host: DemoHost;
  let pool: SessionPool;
  let session: Session;
  beforeAll(async () => {
    host = await startDemoHost();
    pool = createSessionPool();
    session = pool.session(resolveLogin(host.login));
  });
  afterAll(async () => {
    await pool.close();
    await host.close();
  });
  return {
    get host() {
      return host;
    },
    get session() {
      return session;
    },
  };
}
