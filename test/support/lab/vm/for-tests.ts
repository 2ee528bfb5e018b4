/** @module Helpers for test files in Vitest's `vm` project. */
import { afterAll, beforeAll, beforeEach, describe } from "vitest";
import { checkVmRequirements } from "../available.ts";
import type { TestHosts } from "../host.ts";
import { resolveLabNames } from "../lab.ts";
import { type Lock, takeLock } from "../lock.ts";
import { LabError } from "../run.ts";
import { type SecurityModule, supportsKvm } from "./qemu.ts";
import { removeVm, startVm } from "./vm.ts";
import type { VmHost } from "./vm-host.ts";

/** Matches the full titles of the tests that also run under emulation, where all tests would take about an hour. */
const emulatedTests = /a real boot|creates the object, reverts drift/;

/** Skips the tests of the enclosing suite that are too slow under emulation, and reports the reason. */
function skipSlowTests(title: string): void {
  const note =
    "without KVM, only the life cycles and the boot cases run. Set CONN3X_TEST_VM=all to run all tests";
  beforeAll(() => console.warn(`"${title}": ${note}.`));
  beforeEach(({ task, skip }) => skip(!emulatedTests.test(task.fullTestName), note));
}

/**
 * Registers a suite that is skipped if this machine cannot run the virtual machine, and reduced if it has no KVM.
 * @throws LabError instead of skipping the suite if `CI=true`
 */
export function describeVm(title: string, define: () => void): void {
  const why = checkVmRequirements();
  if (why !== undefined) {
    if (process.env.CI === "true") throw new LabError(`"${title}" cannot be skipped when CI=true: ${why}`);
    console.warn(`"${title}" is skipped: ${why}.`);
  }
  describe.skipIf(why !== undefined)(title, () => {
    if (why === undefined && !supportsKvm() && process.env.CONN3X_TEST_VM !== "all") skipSlowTests(title);
    define();
  });
}

/** The virtual machine of a test file. It is only available inside tests and hooks. */
export interface ReservedVm extends TestHosts {
  readonly hosts: readonly [VmHost];
}

/** Restores a clean machine for the enclosing suite, and removes it afterwards. Each worker has its own machine. */
export function reserveVm(security: SecurityModule = "apparmor"): ReservedVm {
  const { CONN3X_LAB_NAME = "", VITEST_POOL_ID } = process.env;
  const names = resolveLabNames({ name: `${CONN3X_LAB_NAME} vm tests ${VITEST_POOL_ID}` });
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
