/** @module Starts an in-process SSH server on localhost, so that resource types can be tested without a real host. */
import { spawnSync } from "node:child_process";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll } from "vitest";
import { type DemoHost, type DemoHostOptions, startDemoHost } from "../../host/demo/demo-host.ts";
import type { ContractHost } from "./fixture.ts";

export interface DemoTestHostOptions extends DemoHostOptions {
  /** The paths to delete before each test case, relative to the host's root directory. */
  readonly clear?: readonly string[];
}

/**
 * Registers hooks that start and stop an in-process test host. Call this once at the top level of a test file. It
 * returns a getter for the host, which may only be called inside tests and hooks.
 */
export function useDemoHost({ clear = [], ...options }: DemoTestHostOptions = {}): () => ContractHost {
  let host: DemoHost;
  let keys: string;
  beforeAll(async () => {
    host = await startDemoHost(options);
    keys = mkdtempSync(join(tmpdir(), "conn3x-contract-"));
    writeFileSync(join(keys, "key"), host.privateKey, { mode: 0o600 });
  });
  afterAll(async () => {
    await host.close();
    rmSync(keys, { recursive: true, force: true });
  });
  return () => ({
    ssh: {
      address: host.address,
      port: host.port,
      user: host.user,
      private_key_file: join(keys, "key"),
      host_key: host.hostKey,
      agent: false,
    },
    shell: async (script) => spawnSync("/bin/sh", ["-c", script]).status ?? 128,
    async makeRoot() {
      for (const path of clear) rmSync(join(host.root, path), { recursive: true, force: true });
      const root = mkdtempSync(join(host.root, "case-"));
      // A plan does not show the content of files below a private directory.
      chmodSync(root, 0o710);
      return root;
    },
  });
}
