/** Tests the storage of sharded configurations against PostgreSQL and SeaweedFS. */
import { spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { aesMethod, target, useEmptyDirectory } from "../../src/engine/encryption/testing/settings.ts";
import { resolveBackend } from "../../src/engine/state/backend/resolve-backend.ts";
import type { BackendSettingValues } from "../../src/engine/state/backend/settings.ts";
import { openStore } from "../../src/engine/state/open-store.ts";
import { peekState } from "../../src/engine/state/read-without-lock.ts";
import type { StateBackend } from "../../src/engine/state/state-backend.ts";
import { lockOptions, storedInstance, storeInstances } from "../../src/engine/testing/store-instances.ts";
import type { FleetStorage, LeaseRequest } from "../../src/fleet/storage/fleet-storage.ts";
import { LeaseTimer } from "../../src/fleet/storage/lease-timer.ts";
import { openFleetStorage } from "../../src/fleet/storage/open-fleet-storage.ts";
import { initializeBackend } from "../../src/fleet/testing/backend-project.ts";
import { findEngines } from "./engine.ts";
import { type FleetServer, fleetBackends } from "./fleet-backends.ts";

useEmptyDirectory();

const tofuPath = findEngines().find(({ name }) => name === "tofu")?.program;

/** A lease duration that no test reaches. */
const forever = 600_000;

const passphraseSettings = `key_provider "pbkdf2" "main" {
  passphrase = "correct horse battery staple"
  iterations = 200000
}
method "aes_gcm" "main" { keys = key_provider.pbkdf2.main }
${target("aes_gcm.main")}`;

const acquire = (storage: FleetStorage, shard: string, run: string, more: Partial<LeaseRequest> = {}) =>
  storage.acquireLease(shard, {
    run,
    operation: "OperationTypeApply",
    resume: false,
    lockTimeout: 0,
    ...more,
  });

const withCode = (code: string) => ({ diagnostic: { code } });

async function listKeys(backend: StateBackend) {
  const { file, problem } = await peekState(backend);
  expect(problem).toBe(undefined);
  return [...file!.resources.values()].flatMap(({ instances }) => [...instances.keys()]).sort();
}

/** Opens the state and records instances in its journal, without saving the state. */
async function record(backend: StateBackend, ...keys: readonly string[]) {
  const { store, problem } = await openStore(backend);
  expect(problem).toBe(undefined);
  for (const key of keys) {
    store!.put("conn3x_file", "a", storedInstance(key));
    await store!.durable();
  }
  expect(store!.problem).toBe(undefined);
  return store!;
}

const overwrite = (backend: StateBackend) => backend.write(backend.encode(["{}"]));

const staleWrites: readonly {
  title: string;
  stored?: string[];
  write(backend: StateBackend): Promise<void>;
}[] = [
  { title: "a write of the state", write: overwrite },
  { title: "the creation of the state", stored: [], write: overwrite },
  { title: "a write after a new read", write: (backend) => backend.read().then(() => overwrite(backend)) },
  { title: "the deletion of the state", write: ({ workspaces }) => workspaces!.deleteCurrent() },
  {
    title: "a new journal entry",
    write({ journal }) {
      journal.append("forged");
      return journal.flush();
    },
  },
  { title: "a new journal", write: ({ journal }) => journal.replace(["forged"]) },
  { title: "the removal of the journal", write: ({ journal }) => journal.replace([]) },
];

describe.each(fleetBackends)("the $type backend", ({ type, isInstalled, start }) => {
  let server: FleetServer;
  let settings: BackendSettingValues;
  let project: Awaited<ReturnType<typeof initializeBackend>>;
  beforeAll(async () => {
    if (isInstalled) server = await start();
  }, 120_000);
  afterAll(() => server?.close());
  beforeEach(async ({ skip }) => {
    skip(!isInstalled);
    settings = await server.createSettings();
    project = await initializeBackend(type, settings);
  });

  async function open(duration = forever, workspace = "default"): Promise<FleetStorage> {
    const storage = await openFleetStorage(project, workspace, duration);
    onTestFinished(() => storage.close());
    return storage;
  }

  async function openOrdinary(): Promise<StateBackend> {
    const backend = await resolveBackend(project.configuration, process.env);
    onTestFinished(() => backend.close());
    return backend;
  }

  /** Takes a short lease whose holder neither renews it nor notices its end, like a paused process. */
  async function acquirePaused(shard: string, run: string) {
    const starting = vi.spyOn(LeaseTimer.prototype, "start").mockReturnValue();
    try {
      return { ...(await acquire(await open(100), shard, run)), renew: starting.mock.calls[0]![1] };
    } finally {
      starting.mockRestore();
    }
  }

  test("reads, lists, replaces and removes objects, separately for each workspace", async () => {
    const [{ objects }, other] = [await open(), await open(forever, "staging")];
    expect([await objects.read("a"), await objects.list("")]).toEqual([undefined, []]);
    await objects.remove(["a"]);
    for (const key of ["runs/1/b", "runs/1/B", "runs/10/a", "runs_1", "null"])
      await objects.write(key, `é\0${key}`);
    expect(await objects.list("runs/1/")).toEqual(["runs/1/B", "runs/1/b"]);
    expect(await objects.list("runs_")).toEqual(["runs_1"]);
    expect(await other.objects.list("")).toEqual([]);
    const { text, version } = (await objects.read("null"))!;
    expect(text).toBe("é\0null");
    expect(await objects.write("null", "x", null)).toBe(false);
    expect(await objects.write("null", text, version)).toBe(true);
    expect(await objects.write("null", "x", version)).toBe(false);
    expect(await objects.write("missing", "x", version)).toBe(false);
    await objects.remove(["null", "runs/1/b", "missing"]);
    expect(await objects.list("")).toEqual(["runs/1/B", "runs/10/a", "runs_1"]);
    await expect(objects.read("runs/../x")).rejects.toMatchObject(withCode("invalid-fleet-storage-name"));
  });

  test("lets one of several concurrent clients create an object, and one reserve a shard", async () => {
    const clients = await Promise.all([1, 2, 3, 4].map(() => open()));
    const writes = await Promise.all(clients.map(({ objects }, i) => objects.write("map", `${i}`, null)));
    expect(writes.filter(Boolean)).toHaveLength(1);
    const leases = await Promise.allSettled(clients.map((one, i) => acquire(one, "a-1", `run${i}`)));
    const results = leases.map((one) => (one.status === "fulfilled" ? "ok" : one.reason.diagnostic.code));
    expect(results.sort()).toEqual(["ok", "state-locked", "state-locked", "state-locked"]);
  });

  test("stores an object of 50 MB", async () => {
    vi.stubEnv("TF_ENCRYPTION", aesMethod("a") + target("aes_gcm.a"));
    const { objects } = await open();
    const text = randomBytes(37_500_000).toString("base64");
    await objects.write("plan", text);
    expect((await objects.read("plan"))!.text === text).toBe(true);
  });

  test("encrypts states, journals and objects, and writes no local files after a change of directory", async () => {
    vi.stubEnv("TF_ENCRYPTION", aesMethod("a") + target("aes_gcm.a"));
    const storage = await open();
    vi.stubEnv("TF_ENCRYPTION", "");
    const withoutKey = await open();
    mkdirSync("empty");
    process.chdir("empty");
    await storage.objects.write("plan", "hunter2");
    const { backend } = await acquire(storage, "a-1", "run1");
    await storeInstances(backend, "hunter2");
    await record(backend, "hunter3");
    expect(await listKeys(storage.openState("a-1"))).toEqual(["hunter2", "hunter3"]);
    expect(readdirSync(".")).toEqual([]);
    const objects = await server.dump(settings);
    expect(objects).not.toEqual([]);
    for (const stored of objects) {
      expect(String(stored)).not.toContain("hunter");
      const data = stored.subarray(stored.indexOf("\n") + 1);
      if (data.length > 0) expect(() => gunzipSync(data)).toThrow();
    }
    await expect(withoutKey.objects.read("plan")).rejects.toMatchObject(withCode("state-encrypted"));
  });

  test("refuses an object in clear text, and encrypts an object again after a key rotation", async () => {
    const openWith = async (encryption: string) => {
      vi.stubEnv("TF_ENCRYPTION", encryption);
      return (await open()).objects;
    };
    await (await openWith("")).write("forged", "x");
    const old = await openWith(aesMethod("a") + target("aes_gcm.a"));
    await expect(old.read("forged")).rejects.toMatchObject(withCode("unencrypted-data-refused"));
    await old.write("map", "hosts");
    const rotated = await openWith(aesMethod("b") + target("aes_gcm.b"));
    await expect(rotated.read("map")).rejects.toMatchObject(withCode("state-decryption-failed"));
    const both = await openWith(aesMethod("a") + aesMethod("b") + target("aes_gcm.b", "aes_gcm.a"));
    expect(await both.read("map")).toEqual(await rotated.read("map"));
  });

  test("keeps a shard reserved between leases, and names the run in the error", async () => {
    const [storage, rival] = [await open(), await open()];
    await expect(acquire(storage, "a-1", "run1", { resume: true })).rejects.toMatchObject(
      withCode("shard-reservation-lost"),
    );
    const first = await acquire(storage, "a-1", "run1", { user: "ops@ci" });
    await first.release("keep");
    await expect(storeInstances(first.backend, "late")).resolves.toMatchObject([
      { code: "state-write-failed" },
    ]);
    const second = await acquire(storage, "a-1", "run1", { resume: true });
    expect(second.token).toBeGreaterThan(first.token);
    expect(second.scope).toBe(first.scope);
    await second.release("keep");
    const { diagnostic } = await acquire(rival, "a-1", "run2").catch((error) => error);
    expect(diagnostic.code).toBe("state-locked");
    expect(diagnostic.detail).toMatch(
      /ID: +run1\n.*Operation: apply\n +Who: +ops@ci\n.*Created: +20.*"conn3x force-unlock run1"/s,
    );
    expect((await acquire(rival, "a-2", "run2")).scope).not.toBe(first.scope);
    const waiting = acquire(rival, "a-1", "run2", { lockTimeout: forever });
    await (await acquire(storage, "a-1", "run1", { resume: true })).release("end");
    expect((await waiting).token).toBeGreaterThan(second.token);
    await expect(acquire(storage, "a-1", "run1", { resume: true })).rejects.toMatchObject(
      withCode("shard-reservation-lost"),
    );
  });

  test("does not take over a lease that has not expired, and stops waiting on request", async () => {
    const lease = await acquire(await open(), "a-1", "run1");
    const waiting = acquire(await open(50), "a-1", "run1", { signal: AbortSignal.timeout(300) });
    await expect(waiting).rejects.toMatchObject(withCode("state-lock-failed"));
    expect(await storeInstances(lease.backend, "x")).toEqual([]);
  });

  // Each write has its own takeover, because a holder sends nothing more once it has noticed one.
  test.for(staleWrites)(
    "rejects $title by a paused holder after a takeover",
    async ({ write, stored = ["old"] }) => {
      const stale = await acquirePaused("a-1", "run1");
      await storeInstances(stale.backend, ...stored);
      const store = await record(stale.backend, "first", "second");
      const storage = await open();
      const lease = await acquire(storage, "a-1", "run1", { resume: true });
      expect(lease.token).toBeGreaterThan(stale.token);

      await expect(write(stale.backend)).rejects.toMatchObject(withCode("shard-lease-lost"));
      expect(stale.lost.aborted).toBe(true);
      expect(await store.close()).toMatchObject([{ code: "state-write-failed" }]);
      await stale.release("end");
      expect(readdirSync(".", { recursive: true }).sort()).toEqual([
        ".conn3x",
        ".conn3x/backend.json",
        "backend.tf",
      ]);

      expect(await listKeys(storage.openState("a-1"))).toEqual(["first", ...stored, "second"]);
      expect(await storeInstances(lease.backend, "third")).toEqual([]);
      expect(await listKeys(storage.openState("a-1"))).toEqual(["first", ...stored, "second", "third"]);
      expect(await storage.openState("a-1").journal.read()).toBe(undefined);
      await expect(acquire(storage, "a-1", "run2")).rejects.toMatchObject(withCode("state-locked"));
    },
  );

  test("renews a lease only until it is taken over, and ignores its late release", async () => {
    const stale = await acquirePaused("root", "run1");
    expect([await stale.renew(), await stale.renew()]).toEqual([true, true]);
    const lease = await acquire(await open(), "root", "run1");
    await stale.release("end");
    expect(await stale.renew()).toBe(false);
    expect(await (await openOrdinary()).lock(lockOptions)).toMatchObject({
      problem: { code: "state-locked" },
    });
    expect(await storeInstances(lease.backend, "x")).toEqual([]);
  });

  test("releases the reservations of one run, and fences its holders", async () => {
    const storage = await open();
    expect(await storage.releaseReservations("run1")).toEqual([]);
    const active = await acquire(storage, "a-1", "run1");
    const store = await record(active.backend, "x");
    for (const shard of ["root", "a-2"]) await (await acquire(storage, shard, "run1")).release("keep");
    await acquire(storage, "a-3", "run2");
    expect(await storage.releaseReservations("run1", "a-2")).toEqual(["a-2"]);
    expect(await storage.releaseReservations("run1")).toEqual(["a-1", "root"]);
    expect(await store.close()).toMatchObject([{ code: "state-write-failed" }]);
    expect(active.lost.reason).toMatchObject(withCode("shard-lease-lost"));
    expect(await listKeys((await acquire(storage, "a-1", "run3")).backend)).toEqual(["x"]);
    expect(await storeInstances(await openOrdinary(), "y")).toEqual([]);
    await expect(acquire(storage, "a-3", "run3")).rejects.toMatchObject(withCode("state-locked"));
  });

  test.each([
    { title: "exists", stored: ["old"] },
    { title: "does not exist yet", stored: [] },
  ])("excludes and is excluded by an ordinary run if the root state $title", async ({ stored }) => {
    const [storage, ordinary] = [await open(), await openOrdinary()];
    await storeInstances(ordinary, ...stored);
    const { lock } = await ordinary.lock(lockOptions);
    await expect(acquire(storage, "root", "run1")).rejects.toMatchObject(withCode("state-locked"));
    await (await record(ordinary, "saved")).close();
    await expect(acquire(storage, "root", "run1")).rejects.toMatchObject(withCode("state-locked"));
    expect(await storage.releaseReservations("run1")).toEqual([]);
    await record(ordinary, "ordinary");
    await ordinary.journal.close();
    await lock!.release();

    const lease = await acquire(storage, "root", "run1");
    await record(lease.backend, "leased");
    const refusal = {
      problem: { code: "state-locked", detail: expect.stringContaining("force-unlock run1") },
    };
    expect(await ordinary.lock(lockOptions)).toMatchObject(refusal);
    await lease.release("keep");
    expect(await ordinary.lock(lockOptions)).toMatchObject(refusal);
    await (await acquire(storage, "root", "run1", { resume: true })).release("end");
    expect(await storeInstances(ordinary)).toEqual([]);
    expect(await listKeys(ordinary)).toEqual(["leased", ...stored, "ordinary", "saved"]);
  });

  test("does not overwrite a state that another program has written during the lease", async () => {
    const lease = await acquire(await open(), "root", "run1");
    const store = await record(lease.backend, "x");
    const ordinary = await openOrdinary();
    await ordinary.write(ordinary.encode(["{}"]));
    expect(await store.close()).toMatchObject([
      { detail: expect.stringContaining("Another program modified") },
    ]);
    expect(String((await ordinary.read()).content)).toBe("{}");
  });

  test("lists and deletes the workspace of a shard, and refuses writes without a lease", async () => {
    const storage = await open();
    const { backend } = await acquire(storage, "a-1", "run1");
    await storeInstances(backend, "x");
    const reader = storage.openState("a-1");
    await expect(reader.write(reader.encode(["{}"]))).rejects.toMatchObject(withCode("shard-lease-lost"));
    expect(await reader.workspaces!.list()).toEqual(["default@shard-a-1"]);
    await backend.workspaces!.deleteCurrent();
    expect([await reader.workspaces!.list(), await backend.readCurrentHash()]).toEqual([[], "none"]);
  });

  describe.skipIf(tofuPath === undefined)("with OpenTofu", () => {
    test("shows the encrypted state of a shard after a takeover, and cannot lock a leased state", async () => {
      vi.stubEnv("TF_ENCRYPTION", passphraseSettings);
      const stale = await acquirePaused("a-1", "run1");
      const { store } = await openStore(stale.backend);
      store!.setOutputs(new Map([["zone", { value: '"dmz"', type: '"string"', sensitive: false }]]));
      expect(await store!.close()).toEqual([]);
      const storage = await open();
      await acquire(storage, "a-1", "run1");
      const root = await acquire(storage, "root", "run1");
      const { store: rootStore } = await openStore(root.backend);
      rootStore!.setOutputs(new Map());
      await rootStore!.close();

      const lines = Object.entries(settings).map(([name, value]) => `${name} = ${JSON.stringify(value)}\n`);
      writeFileSync("settings.hcl", lines.join(""));
      const tofu = (workspace: string, ...args: string[]) => {
        const env = { ...process.env, TF_WORKSPACE: workspace };
        const { stdout, stderr } = spawnSync(tofuPath!, [...args, "-no-color"], { env, encoding: "utf8" });
        return stdout + stderr;
      };
      expect(tofu("default@shard-a-1", "init", "-backend-config=settings.hcl")).toContain(
        "successfully initialized",
      );
      expect(tofu("default@shard-a-1", "show")).toContain('zone = "dmz"');
      expect(tofu("default@shard-a-1", "plan")).toContain("Error acquiring the state lock");
      expect(tofu("default", "plan")).toMatch(/Error acquiring the state lock|already locked|Cannot lock/);
      await root.release("end");
      expect(tofu("default", "plan")).toContain("No changes");
    });
  });
});
