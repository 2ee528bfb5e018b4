import { expect, onTestFinished, test, vi } from "vitest";
import { defaultFlags, setFlags } from "../../platform/v8/flags.ts";
import { WorkflowRunHandle, type WorkflowRunOptions } from "./workflow-run-handle.ts";

test("warns within 15 seconds if Temporal does not respond, and does not repeat the request", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  onTestFinished(() => void setFlags(defaultFlags));
  const request = vi.fn(() => new Promise(() => {}));
  const options = { temporal: { request }, run: { id: "3f9a1c2b7d10" }, zones: [] };
  const handle = new WorkflowRunHandle(options as unknown as WorkflowRunOptions);
  const onStatus = vi.fn();
  void handle.poll().then(onStatus);
  await vi.advanceTimersByTimeAsync(15_000);
  expect(onStatus.mock.calls).toMatchObject([
    [{ diagnostics: [{ severity: "warning", summary: "Temporal is unreachable" }] }],
  ]);
  void handle.poll();
  expect(request).toHaveBeenCalledOnce();
});
