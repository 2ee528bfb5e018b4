/** @module Provides a program with a stage on a lab host, and removes the lab when the program ends. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { LabHost } from "../support/lab/host.ts";
import { openLab } from "../support/lab/lab.ts";
import { createStage, type Stage } from "./stage.ts";

/**
 * Calls `use` in an empty working directory. Its signal aborts on SIGINT or SIGTERM, because ending the process at once
 * would leave the lab running. If `use` then rejects, the exit status is 130.
 *
 * @param peers the names of further hosts, which have no stage
 */
export async function withStage(
  use: (stage: Stage, interrupt: AbortSignal, peers: readonly LabHost[]) => Promise<void>,
  peers: readonly string[] = [],
): Promise<void> {
  const controller = new AbortController();
  for (const name of ["SIGINT", "SIGTERM"]) process.on(name, () => controller.abort());
  const lab = await openLab({ name: `stories-${process.pid}` });
  const directory = mkdtempSync(join(tmpdir(), "conn3x-story-"));
  try {
    const [host, ...others] = await lab.up(["web1", ...peers]);
    process.chdir(directory);
    const stage = createStage(host!, lab.keyFile);
    await use(stage, controller.signal, others).finally(stage.close);
  } catch (error) {
    if (!controller.signal.aborted) throw error;
    process.stdout.write("Interrupted.\n");
    process.exitCode = 130;
  } finally {
    await lab.down();
    rmSync(directory, { recursive: true, force: true });
  }
}
