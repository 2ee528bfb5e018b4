/**
 * @module The global setup of Vitest's `lab` project, which runs in the main process. It creates one lab per worker, so
 * that hosts have the same names in every test file. The labs start empty, and test files reserve hosts as needed.
 */
import { existsSync } from "node:fs";
import type { TestProject } from "vitest/node";
import { checkLabRequirements } from "./available.ts";
import { openLab, removeLab, resolveLabNames } from "./lab.ts";
import { type Lock, takeLock } from "./lock.ts";
import { LabError } from "./run.ts";

/** The slots for test labs. All concurrent test runs in one checkout share them. */
const slots = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16];

/**
 * Locks the first test lab of this checkout that no other run is using. Lab names are stable across runs, so this also
 * finds and removes the leftovers of crashed runs.
 */
async function takeFreeLab(): Promise<{ readonly name: string; readonly lock: Lock }> {
  let taken: { readonly name: string; readonly lock: Lock } | undefined;
  for (const slot of slots) {
    const name = `${process.env.CONN3X_LAB_NAME ?? ""} tests ${slot}`;
    const names = resolveLabNames({ name });
    if (taken && !existsSync(names.directory)) continue;
    const lock = await takeLock(names.runLock, false);
    if (!lock) continue;
    await removeLab(names);
    if (taken) await lock.release();
    else taken = { name, lock };
  }
  if (!taken) throw new LabError(`all ${slots.length} test labs of this checkout are in use`);
  return taken;
}

/**
 * Creates the labs and returns their teardown function. If this machine cannot run a lab, the lab tests are skipped.
 * @throws LabError instead of skipping the tests if `CI=true`
 */
export async function setup(project: TestProject): Promise<(() => Promise<void>) | undefined> {
  const why = checkLabRequirements();
  if (why !== undefined) {
    if (process.env.CI === "true") throw new LabError(`lab tests cannot be skipped when CI=true: ${why}`);
    console.warn(`Lab tests are skipped: ${why}.`);
    project.provide("lab", { why });
    return undefined;
  }
  const labs: Awaited<ReturnType<typeof takeFreeLab>>[] = [];
  const directories: string[] = [];
  for (let worker = 0; worker < project.config.maxWorkers; worker += 1) {
    const taken = await takeFreeLab();
    labs.push(taken);
    await openLab({ name: taken.name, log: (line) => console.warn(line) });
    directories.push(resolveLabNames({ name: taken.name }).directory);
  }
  project.provide("lab", { directories });
  return async () => {
    for (const { name, lock } of labs) {
      await removeLab(resolveLabNames({ name }));
      await lock.release();
    }
  };
}
