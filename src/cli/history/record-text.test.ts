import { expect, test } from "vitest";
import type { RunRecord } from "../../engine/history/index.ts";
import { renderChangeList } from "./record-text.ts";

test.each([
  [[58_000, 20_000], "20s-58s"],
  [[20_100, 20_000], "20s"],
  [[null, 20_000], "20s"],
  [[null, null], "-"],
])("shows the durations %j as %s", async (durations, text) => {
  const summary = {
    id: "1",
    started: "2026-01-01T00:00:00Z",
    user: "ops",
    operation: "apply",
    status: "succeeded",
  };
  const change = { step: "web/a", hosts: ["web1", "web2"], action: "create", result: "succeeded", durations };
  async function* readRecords(): AsyncGenerator<RunRecord> {
    yield { summary, changes: [change] } as unknown as RunRecord;
  }
  const parts = await Array.fromAsync(renderChangeList(readRecords(), false, "the history"));
  expect(parts.join("").trimEnd().split(" ").at(-1)).toBe(text);
});
