import { mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import {
  createMemoryStateServer,
  createOutageError,
  type MemoryStateServer,
} from "../../testing/memory-state-server.ts";
import { listInstanceKeys, lockOptions, storedInstance } from "../../testing/store-instances.ts";
import { createRemoteBackend } from "../backend/state-server.ts";
import { openStore } from "../open-store.ts";
import { peekState } from "../read-without-lock.ts";
import { requestFailures, type StateBackend } from "../state-backend.ts";
import { discardJournal } from "./discard-journal.ts";
import { JournalAccessError } from "./segment-store.ts";

const before = process.cwd();
let folder: string;
let server: MemoryStateServer;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "conn3x-remote-journal-"));
  server = createMemoryStateServer();
  // The periodic save of a killed run must not fire.
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  moveTo("first");
});
afterEach(() => {
  vi.useRealTimers();
  process.chdir(before);
  rmSync(folder, { recursive: true });
});

/** Continues in the working directory of a machine. */
function moveTo(machine: string): void {
  mkdirSync(join(folder, machine), { recursive: true });
  process.chdir(join(folder, machine));
}

/** Starts a run. `kill` releases its locks without saving anything. */
async function start(backend: StateBackend = server.connect()) {
  const { lock } = await backend.lock(lockOptions);
  const { store, problem } = await openStore(backend);
  const kill = () => lock!.release();
  if (problem !== undefined) await kill();
  return {
    problem,
    store: store!,
    kill,
    async put(...keys: readonly string[]): Promise<void> {
      for (const key of keys) {
        store!.put("conn3x_file", "a", storedInstance(key));
        await store!.durable();
      }
    },
    finish: () => store!.close().finally(kill),
  };
}

async function killAfter(...keys: readonly string[]): Promise<void> {
  const run = await start();
  await run.put(...keys);
  await run.kill();
}

async function recoverKeys(): Promise<readonly string[]> {
  const run = await start();
  expect(run.problem).toBe(undefined);
  await run.finish();
  return listInstanceKeys(server.state);
}

const failEveryRequest = (): void => {
  server.onRequest = () => Promise.reject(createOutageError());
};
const restoreServer = (): void => {
  server.onRequest = () => undefined;
};

test("shows a killed run's changes on another machine without writing anything", async () => {
  await killAfter("x", "y");
  moveTo("second");
  const segments = new Map(server.segments);
  const { file } = await peekState(server.connect());
  expect([...file!.resources.get("conn3x_file.a")!.instances.keys()]).toEqual(["x", "y"]);
  expect([server.state, server.segments, readdirSync(".")]).toEqual([undefined, segments, []]);
});

test("ignores and deletes the local copy after another machine has recovered the journal", async () => {
  await killAfter("x");
  expect(readdirSync(".conn3x")).toEqual([expect.stringMatching(/\.copy\.journal$/)]);
  moveTo("second");
  const run = await start();
  await run.put("y");
  expect(await run.finish()).toEqual([]);
  moveTo("first");
  expect(await recoverKeys()).toEqual(["x", "y"]);
  expect([server.segments.size, readdirSync(".conn3x")]).toEqual([0, []]);
});

test.each([true, false])(
  "survives a kill at every request of a recovery (unfinished create: %s)",
  async (hasUnfinishedCreate) => {
    for (let limit = 0, wasKilled = true; wasKilled; limit++) {
      server = createMemoryStateServer();
      moveTo(`killed-${limit}`);
      const first = await start();
      if (hasUnfinishedCreate) first.store.begin("conn3x_file", "a", storedInstance("begun"));
      await first.put("x", "y");
      await first.kill();
      moveTo(`recovering-${limit}`);
      let count = 0;
      server.onRequest = () => (++count > limit ? Promise.reject(createOutageError()) : undefined);
      await (await start()).kill();
      wasKilled = count > limit;
      restoreServer();
      moveTo(`last-${limit}`);
      const last = await start();
      expect(last.problem, `after ${limit} requests`).toBe(undefined);
      expect(last.store.begun.has("conn3x_file.a", "begun")).toBe(hasUnfinishedCreate);
      expect(listInstanceKeys(server.state)).toEqual(["x", "y"]);
      expect(server.segments.size).toBeLessThanOrEqual(hasUnfinishedCreate ? 1 : 4);
      await last.finish();
    }
  },
);

test("recovers a change that completes while the state is being saved", async () => {
  const run = await start();
  await run.put("x");
  server.onRequest = (request) => {
    if (request === "read state") run.store.put("conn3x_file", "a", storedInstance("y"));
  };
  vi.advanceTimersByTime(20_000);
  while (server.state === undefined) await new Promise(setImmediate);
  restoreServer();
  await run.kill();
  moveTo("second");
  expect(await recoverKeys()).toEqual(["x", "y"]);
});

describe("if the backend fails", () => {
  async function failAfterFirstChange() {
    const run = await start();
    await run.put("x");
    failEveryRequest();
    await run.put("y", "z");
    return run;
  }

  test("keeps the changes in a local file that the error names, and recovers them from it", async () => {
    const [problem] = await (await failAfterFirstChange()).finish();
    const [file] = readdirSync(".conn3x");
    expect(problem?.detail).toMatch(`recorded in .conn3x/${file}. When the backend is available again`);
    restoreServer();
    expect(await recoverKeys()).toEqual(["x", "y", "z"]);
    expect([server.segments.size, readdirSync(".conn3x")]).toEqual([0, []]);
  });

  test("saves everything if the backend is back at the end of the run", async () => {
    const run = await failAfterFirstChange();
    restoreServer();
    expect(await run.finish()).toMatchObject([{ code: "state-write-failed" }]);
    expect(listInstanceKeys(server.state)).toEqual(["x", "y", "z"]);
    expect([server.segments.size, readdirSync(".conn3x")]).toEqual([0, []]);
  });

  test("refuses to choose between the local file and another run's journal", async () => {
    await (await failAfterFirstChange()).finish();
    restoreServer();
    moveTo("second");
    await killAfter("other");
    moveTo("first");
    const { problem } = await start();
    expect(problem?.code).toBe("state-journal-conflict");
    const [, from, to] = /"mv (\S+) (\S+)"/.exec(problem!.detail)!;
    renameSync(from!, to!);
    expect(await recoverKeys()).toEqual(["other", "x"]);
  });
});

test.each([
  ["before its first change", []],
  ["after its first change", ["x"]],
])("a run that loses its lock %s stops and leaves the next run's journal intact", async (_, keys) => {
  const unlocked = await start();
  await unlocked.put(...keys);
  server.holder = undefined;
  moveTo("second");
  const next = await start();
  await next.put("next");
  const { state } = server;
  moveTo("first");
  await unlocked.put("late");
  expect(unlocked.store.problem?.detail).toMatch("its state lock was released");
  await unlocked.finish();
  expect(server.state).toBe(state);
  moveTo("second");
  await next.put("more");
  await next.kill();
  moveTo("third");
  expect(await recoverKeys()).toEqual(["more", "next", ...keys]);
});

test("recovers the local journal of a version that had no remote journal", async () => {
  const older = await start(
    createRemoteBackend("memory", "state", {
      name: "the test state",
      read: async () => undefined,
      write: () => Promise.reject(createOutageError()),
      lock: async () => ({ release: async () => undefined }),
      forceUnlock: async () => undefined,
      close: async () => undefined,
    }),
  );
  await older.put("x");
  await older.kill();
  expect(await recoverKeys()).toEqual(["x"]);
  expect(readdirSync(".conn3x")).toEqual([]);
});

test.each(["list segments", "write segment", "delete segment"])(
  "keeps the journal locally and warns if the credentials may not %s",
  async (denied) => {
    server.onRequest = (request) =>
      request === denied && Promise.reject(new JournalAccessError(requestFailures.write, "Grant it."));
    await killAfter("x", "y");
    const run = await start();
    await run.put("z");
    expect(await run.finish()).toMatchObject([
      { severity: "warning", code: "state-journal-local", detail: expect.stringMatching(/Grant it\.$/) },
    ]);
    expect(listInstanceKeys(server.state)).toEqual(["x", "y", "z"]);
    expect([server.segments.size, readdirSync(".conn3x")]).toEqual([0, []]);
  },
);

describe("discarding", () => {
  const replaceSegment = (text?: string) => {
    const name = [...server.segments.keys()][1]!;
    return text === undefined ? server.segments.delete(name) : server.segments.set(name, text);
  };

  test.each([
    ["lacks a segment", "state-journal-corrupt", () => replaceSegment()],
    ["has a corrupt line", "state-journal-corrupt", () => replaceSegment("nonsense\n")],
    [
      "extends another state",
      "state-journal-mismatch",
      () => (server.state = server.state!.replace("/x", "/o")),
    ],
  ])("removes a journal that %s, as the error advises", async (_, code, damage) => {
    await killAfter("x");
    await killAfter("a", "b", "c");
    damage();
    moveTo("second");
    expect((await start()).problem).toMatchObject({
      code,
      detail: expect.stringContaining('"conn3x state discard-journal"'),
    });
    expect(await discardJournal(server.connect(), 0, false)).toEqual({
      discarded: "the test journal",
      diagnostics: [],
    });
    expect(await recoverKeys()).toEqual(["x"]);
    expect(server.segments.size).toBe(0);
  });

  test("requires force for a journal that can be recovered", async () => {
    await killAfter("x");
    const { diagnostics } = await discardJournal(server.connect(), 0, false);
    expect([diagnostics[0]?.code, server.segments.size]).toEqual(["state-journal-recoverable", 1]);
    await discardJournal(server.connect(), 0, true);
    expect(server.segments.size).toBe(0);
  });
});
