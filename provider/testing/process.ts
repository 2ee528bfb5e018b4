/** @module Bundles a provider once per test file and starts processes of it on demand. */
import { rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, afterEach, beforeAll, vi } from "vitest";
import { bundleProvider } from "./bundle.ts";
import { type StartedProvider, type StartOptions, startProvider } from "./client.ts";

/** A test fixture that starts provider processes. */
export interface ProviderProcesses {
  /** Returns the path of the bundled program. Call it only inside a test. */
  program(): string;
  /** Returns a temporary directory that is removed after the file's last test. Call it only inside a test. */
  directory(): string;
  /** Starts a provider process, which is killed after the test even if the test fails. */
  start(options?: StartOptions): Promise<StartedProvider>;
}

/**
 * Registers the hooks that bundle the provider and clean up its processes. Call it once, at the top of a test file.
 *
 * @param entry the entry point, relative to the repository root. The default is the memory provider.
 */
export function useProviderProcesses(entry = "provider/testing/memory-process.ts"): ProviderProcesses {
  // The machine may be busy with other tests, and each test starts processes.
  vi.setConfig({ testTimeout: 60_000 });
  let bundled: { readonly directory: string; readonly program: string };
  let started: StartedProvider[] = [];
  beforeAll(async () => {
    bundled = await bundleProvider(entry);
  });
  afterAll(() => rmSync(bundled.directory, { recursive: true, force: true }));
  afterEach(async () => {
    for (const provider of started) {
      provider.client.close();
      provider.process.kill("SIGKILL");
      await provider.exited;
      rmSync(dirname(provider.socketPath), { recursive: true, force: true });
    }
    started = [];
  });
  return {
    program: () => bundled.program,
    directory: () => bundled.directory,
    async start(options = {}) {
      const environment = {
        CONN3X_MEMORY_HOST: join(bundled.directory, "host.json"),
        ...options.environment,
      };
      const provider = await startProvider(bundled.program, { ...options, environment });
      started.push(provider);
      return provider;
    },
  };
}
