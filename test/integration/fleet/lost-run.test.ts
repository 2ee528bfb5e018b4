/** Tests the output and the history record of a client that loses contact with its run. */
import { readdirSync, readFileSync } from "node:fs";
import { expect, test, vi } from "vitest";
import { showApply } from "../../../src/cli/plan-and-apply.ts";
import type { RunOutputView } from "../../../src/cli/terminal/run-view.ts";
import { loadConfiguration } from "../../../src/compiler/source/load-configuration.ts";
import { createApplyRecorder } from "../../../src/engine/history/apply-recorder.ts";
import { createProject, useTemporaryDirectory } from "../../../src/engine/history/testing/history-project.ts";
import { BackendError } from "../../../src/engine/state/state-backend.ts";
import { memoryHosts, memoryKinds } from "../../../src/engine/testing/memory-hosts.ts";
import { memoryProject, thingStep } from "../../../src/engine/testing/memory-project.ts";
import type { RunHandle } from "../../../src/fleet/run/run-handle.ts";
import { createMemoryData } from "../../../src/fleet/testing/memory-storage.ts";
import { runSharded } from "../../../src/fleet/testing/sharded-run.ts";

useTemporaryDirectory();

/** Lets the run succeed, but fails instead of reporting its end. */
const loseContact = (handle: RunHandle): RunHandle => ({
  ...handle,
  async poll() {
    const status = await handle.poll();
    if (status.phase !== "finished") return status;
    throw new BackendError("temporal-unavailable", "Failed to reach Temporal", "");
  },
});

test("prints no summary, and leaves the record incomplete", async () => {
  const { directory, write } = memoryProject([]);
  write(
    `circuit "web" {\nhosts = { h0 = "h0" }\n${thingStep("config")}}\nvariable "v" {\ndefault = "a"\n}\n`,
  );
  const { plan, outcome } = await runSharded({
    configuration: await loadConfiguration(directory, { kinds: memoryKinds }),
    createProvider: memoryHosts(["h0"]).provider,
    layout: [["h0"]],
    data: createMemoryData(),
    wrapHandle: loseContact,
  });
  const view = { startApply: vi.fn(), report: vi.fn(), applied: vi.fn() };
  const run = { ...(await createProject()), id: "000000000001", command: [], approval: "prompt" } as const;
  const apply = () => createApplyRecorder().apply({ plan, apply: async () => outcome! }, run, undefined);
  expect(await showApply(plan!, view as unknown as RunOutputView, apply)).toBe(1);
  expect.soft(view.applied.mock.calls.length).toBe(0);
  const history = "terraform.tfstate.history";
  const summary = readdirSync(history).find((name) => name.endsWith(".summary.json"));
  expect(readFileSync(`${history}/${summary}`, "utf8")).toMatch(/"status": ?"incomplete"/);
});
