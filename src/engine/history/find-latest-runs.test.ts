import { expect, test } from "vitest";
import type { PlannedChange } from "../plan.ts";
import { findLatestRuns } from "./find-latest-runs.ts";
import type { HistoryStore } from "./history-store.ts";
import { saveRecord } from "./run-recording.ts";

/** Searches for a change that is followed by `count` hourly runs. Returns whether it is found, and the records read. */
async function search(operation: string, count: number) {
  const records = new Map<string, Record<string, string>>();
  const read = new Set<string>();
  const store: HistoryStore = {
    name: "memory",
    list: async () => [...records.keys()],
    read: async (key, part) => read.add(key) && records.get(key)?.[part],
    write: async (key, part, text) => void records.set(key, { ...records.get(key), [part]: text }),
    async remove() {},
    async close() {},
  };
  for (let hour = 0; hour <= count; hour++) {
    const header = {
      id: String(hour).padStart(12, "0"),
      operation: hour === 0 ? "apply" : operation,
      started: new Date(Date.UTC(2027, 0, 1, hour)).toISOString(),
      ...{ user: "alice", machine: "laptop", engine: "embedded", workspace: "default", version: "1" },
      ...({ status: "succeeded", approval: "none", command: [], errors: [] } as const),
    };
    const step = hour === 0 ? "conn3x_user.carol" : "conn3x_file.other";
    await saveRecord(store, header, [{ step, hosts: [], action: "delete", result: "succeeded" }]);
  }
  const runs = await findLatestRuns(store, [{ address: "conn3x_user.carol" } as PlannedChange]);
  return { isFound: runs.length === 1, read: read.size };
}

test.each([
  ["apply", 199, true, 200],
  ["apply", 200, false, 200],
  ["drift", 999, true, 1000],
  ["drift", 1000, false, 1000],
])("after %s has run %i times, finding a change is %s", async (operation, count, isFound, read) => {
  expect(await search(operation, count)).toEqual({ isFound, read });
});
