import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { beforeEach, expect, test } from "vitest";
import { findRuns, type RunQuery, readRun } from "./find-runs.ts";
import type { HistoryStore } from "./history-store.ts";
import { type HistoryLocation, openHistory } from "./open-history.ts";
import {
  anyRun,
  createProject,
  listRuns,
  recordRun,
  useTemporaryDirectory,
} from "./testing/history-project.ts";

useTemporaryDirectory();

let location: HistoryLocation;
beforeEach(async () => {
  location = await createProject();
  await recordRun(location, 1, "web/config web1", "web/config web2", "db/config db1");
  await recordRun(location, 2, 'web/nginx/site["a"] web1', "web/config web2");
  await recordRun(location, 3, "conn3x_file.plain");
});

const day = (number: number): number => Date.UTC(2027, 0, number);
const secondKey = "20270102T000000000Z-000000000002";
const secondFile = (part: string): string => `terraform.tfstate.history/${secondKey}.${part}.json`;

test.each<[Partial<RunQuery>, readonly number[]]>([
  [{}, [3, 2, 1]],
  [{ count: 2 }, [3, 2]],
  [{ hosts: ["db*"] }, [1]],
  [{ hosts: ["web"] }, []],
  [{ hosts: ["!web*"] }, [1]],
  [{ steps: ["db/config"] }, [1]],
  [{ steps: ["nginx"] }, [2]],
  [{ steps: ['site["b"]'] }, []],
  [{ steps: ["conn3x_file.plain"] }, [3]],
  [{ steps: ["config"], hosts: ["web1"] }, [1]],
  [{ since: day(2) }, [3, 2]],
  [{ since: day(1) + 1, until: day(2) }, [2]],
])("the query %j finds the runs %j", async (query, expected) => {
  expect(await listRuns(location, query)).toEqual(expected);
});

test.each([
  ["skipped", [], 1],
  ["failed", [4], 2],
  ["unknown", [4], 2],
])("a change with the result %s selects the runs %j", async (result, expected, hosts) => {
  await recordRun(location, 4, "app/unit app1", `app/restart app2 ${result}`);
  expect(await listRuns(location, { hosts: ["app2"] })).toEqual(expected);
  expect(await listRuns(location, { steps: ["restart"] })).toEqual(expected);
  expect((await findRuns(await openHistory(location), anyRun)).runs[0]!.hosts).toBe(hosts);
  await recordRun(location, 4, "app/unit app2", "app/restart app1", `app/restart app2 ${result}`);
  expect(await listRuns(location, { hosts: ["app2"], steps: ["restart"] })).toEqual(expected);
});

test.each<[Partial<RunQuery>, readonly string[]]>([
  [{ count: 1 }, ["3 summary"]],
  [{ until: day(1) }, ["1 summary"]],
  [{ hosts: ["db1"] }, ["3 index", "2 index", "1 index", "1 summary"]],
])("the query %j reads only %j", async (query, expected) => {
  const store = await openHistory(location);
  const reads: string[] = [];
  const read: HistoryStore["read"] = (key, part) => {
    reads.push(`${key.at(-1)} ${part}`);
    return store.read(key, part);
  };
  await findRuns({ ...store, read }, { ...anyRun, ...query });
  expect(reads).toEqual(expected);
});

test.each<[string, (text: string) => string]>([
  ["empty", () => ""],
  ["torn", (text) => text.slice(0, 80)],
  ["null", () => "null"],
  ["from a newer version", (text) => text.replace('"format":1', '"format":2')],
  ["of the wrong shape", (text) => text.replace('"command":[]', '"command":"apply"')],
])("skips a record whose summary is %s", async (_, damage) => {
  writeFileSync(secondFile("summary"), damage(readFileSync(secondFile("summary"), "utf8")));
  expect(await listRuns(location)).toEqual([3, 1, "damaged"]);
});

test("skips a record that cannot be opened, and ignores other files", async () => {
  rmSync(secondFile("summary"));
  mkdirSync(secondFile("summary"));
  for (const name of ["notes.txt", "other.summary.json"])
    writeFileSync(`terraform.tfstate.history/${name}`, "");
  expect(await listRuns(location)).toEqual([3, 1, "damaged"]);
});

test("reads the summary of a record whose changes are missing", async () => {
  rmSync(secondFile("changes"));
  const record = await readRun(await openHistory(location), secondKey, anyRun);
  expect(record).toMatchObject({ summary: { hosts: 2 }, changes: undefined });
});

test("stores identical changes of many hosts once, and keeps the summary small", async () => {
  const hosts = Array.from({ length: 10_000 }, (_, i) => `host${i}`);
  await recordRun(location, 2, ...hosts.map((host) => `web/config ${host}`));
  expect(readFileSync(secondFile("summary")).length).toBeLessThan(1000);
  const record = await readRun(await openHistory(location), secondKey, anyRun);
  expect(record).toMatchObject({ changes: [{ step: "web/config", hosts }] });
});
