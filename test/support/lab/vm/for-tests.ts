/** @module Helpers for test files in Vitest's `vm` project. */
import { afterAll, beforeAll, describe } from "vitest";
import { checkVmRequirements } from "../available.ts";
import type { TestHosts } from "../host.ts";
import { resolveLabNames } from "../lab.ts";
import { type Lock, takeLock } from "../lock.ts";
import { LabError } from "../run.ts";
import type { SecurityModule } from "./qemu.ts";
import { removeVm, startVm } from "./vm.ts";
import type { VmHost } from "./vm-host.ts";

/**
 * Registers a suite that is skipped if this machine cannot run the virtual machine.
 * @throws LabError instead of skipping the suite if `CI=true`
 */
export function describeVm(title: string, define: () => void): void {
  const why = checkVmRequirements();
  if (why !== undefined) {
    if (process.env.CI === "true") throw new LabError(`"${title}" cannot be skipped when CI=true: ${why}`);
    console.warn(`"${title}" is skipped: ${why}.`);
  }
  describe.skipIf(why !== undefined)(title, define);
}

/** The virtual machine of a test file. It is only available inside tests and hooks. */
export interface ReservedVm extends TestHosts {
  readonly hosts: readonly [VmHost];
}

/** Restores a clean machine for the enclosing suite, and removes it afterwards. Runs in one checkout take turns. */
export function reserveVm(security: SecurityModule = "apparmor"): ReservedVm {
  const names = resolveLabNames({ name: `${process.env.CONN3X_LAB_NAME ?? ""} vm tests` });
  let lock: Lock | undefined;
  let host: VmHost;
  beforeAll(async () => {
    lock = await takeLock(names.runLock, true);
    host = await startVm(names, security, (line) => console.warn(line));
  });
  afterAll(async () => {
    if (lock === undefined) return;
    await removeVm(names);
    await lock.release();
  });
  return {
    get lab() {
      return { keyFile: host.keyFile };
    },
    get hosts() {
      return [host] as const;
    },
  };
}
