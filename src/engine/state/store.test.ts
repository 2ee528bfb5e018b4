import {
  appendFileSync,
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { journalPath } from "../../platform/files/state-paths.ts";
import { pushState } from "./edit.ts";
import { fileBackend, foldInterval } from "./file-backend.ts";
import { openStore } from "./open-store.ts";
import type { StateInstance } from "./state.ts";
import { BackendError } from "./state-backend.ts";
import type { StateStore } from "./store.ts";

let folder: string;
let path: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "conn3x-store-"));
  path = join(folder, "terraform.tfstate");
});
afterEach(() => rmSync(folder, { recursive: true }));

const instance = (key: string, attributes = "{}"): StateInstance => ({
  key,
  tainted: false,
  schemaVersion: 0,
  attributes,
  sensitivePaths: "[]",
  private: new Uint8Array([1, 2]),
  dependencies: ["conn3x_file.b"],
  createBeforeDestroy: false,
});

async function open(): Promise<StateStore> {
  const { store, problem } = await openStore(path);
  if (problem !== undefined) throw new Error(`${problem.summary}: ${problem.detail}`);
  return store;
}

const keys = (store: StateStore): unknown[] => [
  ...(store.state.resources.get("conn3x_file.a")?.instances.keys() ?? []),
];

/** Writes a state with the single instance `old`. */
async function writeInitialState(): Promise<void> {
  const store = await open();
  store.put("conn3x_file", "a", instance("old"));
  expect(await store.close()).toEqual([]);
}

test("writes no state file if nothing changes", async () => {
  const store = await open();
  expect(await store.close()).toEqual([]);
  expect(existsSync(path)).toBe(false);
});

test("writes the state, backs up the previous version and deletes the journal on close", async () => {
  await writeInitialState();
  const before = readFileSync(path, "utf8");
  const store = await open();
  store.put("conn3x_file", "a", instance("h1", '{"n":9007199254740993}'));
  store.remove("conn3x_file.a", "old");
  await store.close();
  const after = readFileSync(path, "utf8");
  expect(JSON.parse(after)).toMatchObject({ version: 4, serial: 2, lineage: JSON.parse(before).lineage });
  expect(after).toContain("9007199254740993");
  expect(readFileSync(`${path}.backup`, "utf8")).toBe(before);
  expect(existsSync(journalPath(path))).toBe(false);
  expect(keys(await open())).toEqual(["h1"]);
});

test("creates the state file, journal and backup with mode 0600", async () => {
  const umask = process.umask(0o022);
  try {
    await writeInitialState();
    const store = await open();
    store.put("conn3x_file", "a", instance("h1"));
    expect(statSync(journalPath(path)).mode & 0o777).toBe(0o600);
    await store.close();
  } finally {
    process.umask(umask);
  }
  expect([path, `${path}.backup`].map((one) => statSync(one).mode & 0o777)).toEqual([0o600, 0o600]);
});

test("preserves the mode of an existing state file", async () => {
  writeFileSync(path, "", { mode: 0o640 });
  await writeInitialState();
  expect(statSync(path).mode & 0o777).toBe(0o640);
});

test("gives the backup the same permissions as the state file", async () => {
  await writeInitialState();
  chmodSync(path, 0o600);
  writeFileSync(`${path}.backup`, "", { mode: 0o644 });
  const store = await open();
  store.put("conn3x_file", "a", instance("h1"));
  await store.close();
  expect(statSync(`${path}.backup`).mode & 0o777).toBe(0o600);
  rmSync(`${path}.backup`);
  await pushState({ path, operation: "state push", lockTimeout: 0 }, readFileSync(path), true);
  expect(statSync(`${path}.backup`).mode & 0o777).toBe(0o600);
});

describe("after a killed process", () => {
  test("recovers the completed changes in the next run", async () => {
    await writeInitialState();
    const killed = await open();
    killed.put("conn3x_file", "a", instance("h1", '{"n":9007199254740993}'));
    killed.put("conn3x_file", "a", instance("h2"));
    killed.remove("conn3x_file.a", "old");
    killed.setOutputs(new Map([["o", { value: "9007199254740993", type: '"number"', sensitive: true }]]));
    const next = await open();
    expect(keys(next)).toEqual(["h1", "h2"]);
    expect(next.state.get("conn3x_file.a", "h1")).toEqual(instance("h1", '{"n":9007199254740993}'));
    expect(next.state.outputs.get("o")).toEqual({
      value: "9007199254740993",
      type: '"number"',
      sensitive: true,
    });
    expect(existsSync(journalPath(path))).toBe(false);
    expect(JSON.parse(readFileSync(path, "utf8"))).toMatchObject({ serial: 2 });
  });

  test("keeps the lineage that the killed first run generated", async () => {
    const killed = await open();
    killed.put("conn3x_file", "a", instance("h1"));
    const { lineage } = JSON.parse(readFileSync(journalPath(path), "utf8").split("\n")[0]!).journal;
    await open();
    expect(JSON.parse(readFileSync(path, "utf8"))).toMatchObject({ lineage, serial: 1 });
  });

  test("ignores a partial last line in the journal", async () => {
    await writeInitialState();
    const killed = await open();
    killed.put("conn3x_file", "a", instance("h1"));
    appendFileSync(journalPath(path), '{"put":{"type":"conn3x_fi');
    expect(keys(await open())).toEqual(["old", "h1"]);
  });

  test("does not replay entries that were already written to the state", async () => {
    await writeInitialState();
    const store = await open();
    store.put("conn3x_file", "a", instance("h1"));
    const begun = readFileSync(journalPath(path), "utf8");
    await store.close();
    const state = readFileSync(path, "utf8");
    const folded = JSON.stringify({
      folded: (await import("node:crypto")).createHash("sha256").update(state).digest("hex"),
    });
    writeFileSync(journalPath(path), `${begun}${folded}\n`);
    await open();
    expect(readFileSync(path, "utf8")).toBe(state);
    expect(existsSync(journalPath(path))).toBe(false);
  });

  test("rejects the journal and changes no files if another engine has since written the state", async () => {
    await writeInitialState();
    const killed = await open();
    killed.put("conn3x_file", "a", instance("h1"));
    const other = readFileSync(path, "utf8").replace('"serial": 1', '"serial": 2');
    writeFileSync(path, other);
    const journal = readFileSync(journalPath(path), "utf8");
    const { problem } = await openStore(path);
    expect(problem?.summary).toBe("State journal does not match the state");
    expect(problem?.detail).toContain("serial 1");
    expect(readFileSync(path, "utf8")).toBe(other);
    expect(readFileSync(journalPath(path), "utf8")).toBe(journal);
  });

  test("rejects a journal with a corrupt line in the middle", async () => {
    await writeInitialState();
    const killed = await open();
    killed.put("conn3x_file", "a", instance("h1"));
    appendFileSync(journalPath(path), "garbage\n");
    killed.put("conn3x_file", "a", instance("h2"));
    expect((await openStore(path)).problem?.summary).toBe("State journal is corrupt");
  });
});

describe("an unfinished create", () => {
  const begunKeys = (store: StateStore): unknown[] => [
    ...(store.begun.resources.get("conn3x_file.a")?.instances.keys() ?? []),
  ];

  test("is carried over to later runs until one of them completes it", async () => {
    await writeInitialState();
    const killed = await open();
    killed.begin("conn3x_file", "a", instance("h1"));
    killed.begin("conn3x_file", "a", instance("h2"));
    killed.put("conn3x_file", "a", instance("h2"));
    const planning = await open();
    expect([keys(planning), begunKeys(planning)]).toEqual([["old", "h2"], ["h1"]]);
    await planning.close();
    const applying = await open();
    expect(applying.begun.resources.get("conn3x_file.a")?.instances.get("h1")).toEqual(instance("h1"));
    applying.put("conn3x_file", "a", instance("h1"));
    await applying.close();
    const last = await open();
    expect([keys(last), begunKeys(last)]).toEqual([["h1", "h2", "old"], []]);
    expect(existsSync(journalPath(path))).toBe(false);
  });

  test("is discarded when it ends without changing the host", async () => {
    const store = await open();
    store.begin("conn3x_file", "a", instance("h1"));
    store.settle("conn3x_file.a", "h1");
    await store.close();
    expect(existsSync(journalPath(path))).toBe(false);
    expect(existsSync(path)).toBe(false);
  });

  test("survives a periodic write of the state file", async () => {
    const killed = await open();
    killed.begin("conn3x_file", "a", instance("h1"));
    killed.begin("conn3x_file", "a", instance("h2"));
    killed.put("conn3x_file", "a", instance("h2"));
    await vi.waitFor(() => expect(existsSync(path)).toBe(true), 2 * foldInterval);
    const next = await open();
    expect([keys(next), begunKeys(next)]).toEqual([["h2"], ["h1"]]);
  });

  test("survives a state write by another program, unless that state contains the instance", async () => {
    await writeInitialState();
    const killed = await open();
    killed.begin("conn3x_file", "a", instance("h1"));
    killed.begin("conn3x_file", "a", instance("old"));
    writeFileSync(path, readFileSync(path, "utf8").replace('"serial": 1', '"serial": 2'));
    const next = await open();
    expect([keys(next), begunKeys(next)]).toEqual([["old"], ["h1"]]);
  });
});

test("does not overwrite a state that another program wrote during the run", async () => {
  await writeInitialState();
  const store = await open();
  store.put("conn3x_file", "a", instance("h1"));
  const other = readFileSync(path, "utf8").replace('"serial": 1', '"serial": 2');
  writeFileSync(path, other);
  const problems = await store.close();
  expect(problems.map(({ summary }) => summary)).toEqual(["Failed to save state"]);
  expect(readFileSync(path, "utf8")).toBe(other);
  expect(existsSync(journalPath(path))).toBe(true);
});

test("has written each change to the journal when durable() resolves", async () => {
  const store = await open();
  store.put("conn3x_file", "a", instance("h1"));
  await Promise.all([store.durable(), store.durable()]);
  expect(readFileSync(journalPath(path), "utf8").trimEnd().split("\n")).toHaveLength(2);
  await store.close();
});

test("writes the state file periodically during a run", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  try {
    await writeInitialState();
    const store = await open();
    store.put("conn3x_file", "a", instance("h1"));
    vi.advanceTimersByTime(foldInterval);
    store.put("conn3x_file", "a", instance("h2"));
    const serial = () => JSON.parse(readFileSync(path, "utf8")).serial;
    while (serial() === 1) await new Promise((resolve) => setImmediate(resolve));
    expect(serial()).toBe(2);
    // A process that is killed now loses neither the saved changes nor those made during the write.
    expect(keys(await open())).toEqual(["h1", "h2", "old"]);
  } finally {
    vi.useRealTimers();
  }
});

test("waits 10 seconds instead of 2 between writes of a 5 MB state", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  try {
    const store = await open();
    store.put("conn3x_file", "a", instance("h1", JSON.stringify({ content: "x".repeat(5e6) })));
    await vi.advanceTimersByTimeAsync(foldInterval);
    store.put("conn3x_file", "a", instance("h2"));
    vi.advanceTimersByTime(9900);
    expect(vi.getTimerCount()).toBe(1);
    vi.advanceTimersByTime(200);
    expect(vi.getTimerCount()).toBe(0);
    expect(await store.close()).toEqual([]);
  } finally {
    vi.useRealTimers();
  }
});

test("reports the unrecorded changes and keeps the old state if no file can be written", async () => {
  await writeInitialState();
  const before = readFileSync(path, "utf8");
  const store = await open();
  // Directories at these paths make the backup and journal writes fail.
  mkdirSync(`${path}.backup`);
  mkdirSync(journalPath(path));
  store.put("conn3x_file", "a", instance("h1", '{"ssh":{"address":"10.0.0.1"}}'));
  expect(store.problem?.summary).toBe("Failed to save state");
  store.remove("conn3x_file.a", "old");
  const diagnostics = await store.close();
  expect(diagnostics.map(({ summary }) => summary)).toEqual([
    "Failed to save state",
    "Failed to record applied changes",
  ]);
  expect(diagnostics[1]!.detail).toContain(
    '    conn3x_file.a["h1"] (10.0.0.1): applied\n    conn3x_file.a["old"]',
  );
  expect(readFileSync(path, "utf8")).toBe(before);
});

test("does not report a change as unrecorded if a later journal write succeeds", async () => {
  await writeInitialState();
  const store = await open();
  mkdirSync(`${path}.backup`);
  mkdirSync(journalPath(path));
  store.put("conn3x_file", "a", instance("h1"));
  rmSync(journalPath(path), { recursive: true });
  expect((await store.close()).map(({ summary }) => summary)).toEqual(["Failed to save state"]);
  rmSync(`${path}.backup`, { recursive: true });
  expect([...keys(await open())].sort()).toEqual(["h1", "old"]);
});

describe("when the state file cannot be written", () => {
  const backup = () => `${path}.backup`;

  /** Opens a store whose periodic write of the state file has failed. */
  async function openWithFailedWrite(): Promise<StateStore> {
    await writeInitialState();
    const store = await open();
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    try {
      mkdirSync(backup());
      store.put("conn3x_file", "a", instance("h1"));
      vi.advanceTimersByTime(foldInterval);
    } finally {
      vi.useRealTimers();
    }
    await vi.waitFor(() => expect(store.problem?.summary).toBe("Failed to save state"));
    return store;
  }

  test("still records the changes in progress in the journal", async () => {
    const store = await openWithFailedWrite();
    store.begin("conn3x_file", "a", instance("h3"));
    store.put("conn3x_file", "a", instance("h2"));
    store.remove("conn3x_file.a", "old");
    await store.durable();
    await store.close();
    rmdirSync(backup());
    const next = await open();
    expect(keys(next)).toEqual(["h1", "h2"]);
    expect(next.begun.has("conn3x_file.a", "h3")).toBe(true);
  });

  test("saves all changes and backs up the old state once writing succeeds again", async () => {
    const store = await openWithFailedWrite();
    const old = readFileSync(path, "utf8");
    rmdirSync(backup());
    store.put("conn3x_file", "a", instance("h2"));
    await store.close();
    expect(keys(await open())).toEqual(["h1", "h2", "old"]);
    expect(readFileSync(`${path}.backup`, "utf8")).toBe(old);
  });
});

test("reports a failed write that a step requires, and saves the state when the backend is back", async () => {
  await writeInitialState();
  const backend = { ...fileBackend(path), isRemote: true };
  vi.spyOn(backend, "write").mockRejectedValueOnce(
    new BackendError("state-write-failed", "Failed to save state", "The server returned 503."),
  );
  const store = (await openStore(backend)).store!;
  store.remove("conn3x_file.a", "old");
  store.requireInBackend();
  await store.durable();
  expect(store.problem?.detail).toMatch(/^The server returned 503\./);
  await store.close();
  expect(readFileSync(path, "utf8")).not.toContain('"old"');
});
