/** Tests the connections, statements and permissions of a sharded state in PostgreSQL. */

import { chmodSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { Client } from "pg";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { target, useEmptyDirectory } from "../../../src/engine/encryption/testing/settings.ts";
import { findPostgres, type PostgresServer, startPostgres } from "../../../src/engine/testing/postgres.ts";
import { listInstanceKeys, storeInstances } from "../../../src/engine/testing/store-instances.ts";
import { openFleetStorage } from "../../../src/fleet/storage/open-fleet-storage.ts";
import { retryDuringOutages } from "../../../src/fleet/storage/retry-during-outages.ts";
import { initializeBackend } from "../../../src/fleet/testing/backend-project.ts";

const programs = findPostgres();
const request = { run: "run1", operation: "OperationTypeApply", resume: false, lockTimeout: 0 };

useEmptyDirectory();

describe.skipIf(programs === undefined)("a sharded state in PostgreSQL", () => {
  let server: PostgresServer;
  beforeAll(async () => {
    server = await startPostgres(programs!);
  });
  afterAll(() => server?.close());

  async function open(schema: string, more: Record<string, unknown> = {}, duration = 600_000) {
    const project = await initializeBackend("pg", {
      conn_str: server.connection,
      schema_name: schema,
      ...more,
    });
    const storage = await openFleetStorage(project, "default", duration);
    onTestFinished(() => storage.close());
    return storage;
  }

  async function query(statement: string) {
    const client = new Client(server.connection);
    await client.connect();
    return (await client.query(statement).finally(() => client.end())).rows;
  }

  const countSharedLocks = async () =>
    (await query("SELECT FROM pg_locks WHERE locktype = 'advisory' AND mode = 'ShareLock'")).length;

  test("writes 40 shards at once over four connections, and leaves no advisory lock", async () => {
    const storage = await open("many", { conn_str: `${server.connection}&application_name=many` });
    const shards = ["root", ...Array.from({ length: 39 }, (_, i) => `a-${i}`)];
    for (const key of ["x", "y"])
      await Promise.all(
        shards.map(async (shard) => {
          const lease = await storage.acquireLease(shard, request);
          expect(await storeInstances(lease.backend, key)).toEqual([]);
          await lease.release("keep");
        }),
      );
    await expect(storage.acquireLease("root", { ...request, run: "run2" })).rejects.toThrow("run1");
    expect(await query("SELECT FROM pg_stat_activity WHERE application_name = 'many'")).toHaveLength(4);
    expect((await query("SELECT data FROM many.states")).map(({ data }) => listInstanceKeys(data))).toEqual(
      shards.map(() => ["x", "y"]),
    );
    expect(await countSharedLocks()).toBe(0);
  });

  test("takes and releases a lease with one statement each, and downloads the state only once", async () => {
    const storage = await open("cheap");
    await (await storage.acquireLease("a-1", request)).release("keep");
    const { mock, mockRestore } = vi.spyOn(Client.prototype, "query");
    onTestFinished(() => mockRestore());
    await (await storage.acquireLease("a-1", { ...request, resume: true })).release("keep");
    expect(mock.calls).toHaveLength(2);
    await storeInstances((await storage.acquireLease("a-1", request)).backend, "x");
    expect(mock.calls.filter(([statement]) => String(statement).includes("substr(data"))).toHaveLength(1);
  });

  test("keeps its leases over a restart of the server, and excludes OpenTofu again afterwards", async () => {
    const storage = await open("restart", {}, 60_000);
    const first = await storage.acquireLease("a-1", request);
    await storeInstances(first.backend, "x");
    await first.release("keep");
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"], shouldAdvanceTime: true });
    onTestFinished(() => void vi.useRealTimers());
    const lease = await storage.acquireLease("a-1", request);
    await server.restart();
    expect(await storeInstances(lease.backend, "y")).toEqual([]);
    expect(await storage.objects.write("a", "b", null)).toBe(true);
    vi.advanceTimersByTime(12_000);
    vi.useRealTimers();
    await expect.poll(countSharedLocks).toBe(1);
    await lease.release("end");
    expect([lease.lost.aborted, await countSharedLocks()]).toEqual([false, 0]);
  });

  test("lets a client read across a restart, unless it has been interrupted", async () => {
    const { objects } = await open("client");
    await objects.write("plan", "text");
    const restarted = server.restart(1500);
    await expect.poll(() => query("SELECT").catch(() => "down")).toBe("down");
    const read = retryDuringOutages(objects, undefined).read("plan");
    await expect(retryDuringOutages(objects, AbortSignal.abort()).read("plan")).rejects.toThrow();
    expect(await read).toMatchObject({ text: "text" });
    await restarted;
  });

  test("waits for a server that is read-only during a failover", async () => {
    const lease = await (await open("failover")).acquireLease("a-1", request);
    const setReadOnly = async (value: "on" | "off") => {
      await query(`ALTER SYSTEM SET default_transaction_read_only = ${value}`);
      await query("SELECT pg_reload_conf()");
    };
    await setReadOnly("on");
    await expect.poll(() => query("SHOW transaction_read_only")).toEqual([{ transaction_read_only: "on" }]);
    const stored = storeInstances(lease.backend, "x");
    await query("SELECT pg_sleep(1)");
    await setReadOnly("off");
    expect(await stored).toEqual([]);
  });

  test("waits for the server while its lease is valid, and no longer", async () => {
    const [patient, expiring] = [await open("outage"), await open("outage", {}, 500)];
    const leases = [await patient.acquireLease("a-1", request), await expiring.acquireLease("a-2", request)];
    const restarted = server.restart(3000);
    await expect.poll(() => query("SELECT").catch(() => "down")).toBe("down");
    const [saved, failed] = leases.map(({ backend }) =>
      backend.journal.read().then(
        () => "read",
        () => "failed",
      ),
    );
    expect(await Promise.race([failed, restarted])).toBe("failed");
    await restarted;
    expect(await saved).toBe("read");
  });

  test("repeats a statement whose session ends while it runs", async () => {
    const storage = await open("ended");
    await storage.objects.write("a", "b");
    const blocker = new Client(server.connection);
    await blocker.connect();
    await blocker.query("BEGIN; LOCK ended.states_conn3x_objects");
    const reading = storage.objects.read("a");
    const terminate = "SELECT pg_terminate_backend(pid) FROM pg_locks WHERE NOT granted";
    await expect.poll(() => query(terminate)).toHaveLength(1);
    await blocker.end();
    expect(await reading).toMatchObject({ text: "b" });
  });

  test("does not reconnect for statements that are pending when it is closed", async () => {
    const storage = await open("closed", { conn_str: `${server.connection}&application_name=closed` });
    await storage.objects.write("a", "b");
    const reads = Promise.allSettled(Array.from({ length: 9 }, () => storage.objects.read("a")));
    await storage.close();
    await reads;
    await expect
      .poll(() => query("SELECT FROM pg_stat_activity WHERE application_name = 'closed'"))
      .toEqual([]);
  });

  test("prints the statements that set up a role which may not create tables", async () => {
    await query(`CREATE ROLE runner LOGIN PASSWORD 'runner'; CREATE SCHEMA limited; GRANT USAGE ON SCHEMA limited TO runner;
      CREATE TABLE limited.states (id bigserial PRIMARY KEY, name text UNIQUE, data text);
      GRANT ALL ON limited.states, limited.states_id_seq TO runner`);
    const storage = await open("limited", {
      conn_str: `postgres://runner:runner@127.0.0.1:${server.port}/state?sslmode=disable`,
      skip_table_creation: true,
      skip_index_creation: true,
    });
    const { message } = await storage.acquireLease("a-1", request).catch((error) => error);
    await query(message.slice(message.indexOf("\n")).replaceAll("TO ROLE", "TO runner"));
    const lease = await storage.acquireLease("a-1", request);
    expect(await storeInstances(lease.backend, "x")).toEqual([]);
    await storage.objects.write("a", "b");
    await storage.objects.remove(["a"]);
    expect(await storage.releaseReservations("run1")).toEqual(["a-1"]);
  });

  test("refuses an object that was copied from another key", async () => {
    const { objects } = await open("copied");
    await Promise.all([objects.write("a", "first"), objects.write("b", "second")]);
    await query(
      "UPDATE copied.states_conn3x_objects SET data = (SELECT data FROM copied.states_conn3x_objects WHERE key = 'a')",
    );
    await expect(objects.read("b")).rejects.toThrow("belongs to another object");
  });

  test("runs a key program once for all objects, in the directory in which the storage was opened", async () => {
    const key = Buffer.alloc(32).toString("base64");
    const response = JSON.stringify({
      keys: { encryption_key: key, decryption_key: key },
      meta: { external_data: {} },
    });
    const header = '{"magic":"OpenTofu-External-Key-Provider","version":1}';
    writeFileSync("keys", `#!/bin/sh\necho >>calls\necho '${header}'\ncat >/dev/null\necho '${response}'\n`);
    chmodSync("keys", 0o755);
    const provider = 'key_provider "external" "a" { command = ["./keys"] }';
    vi.stubEnv(
      "TF_ENCRYPTION",
      `${provider}\nmethod "aes_gcm" "a" { keys = key_provider.external.a }\n${target("aes_gcm.a")}`,
    );
    await open("keys");
    const { objects } = await open("keys");
    mkdirSync("elsewhere");
    process.chdir("elsewhere");
    for (const name of ["a", "b", "c"]) {
      await objects.write(name, name);
      expect(await objects.read(name)).toMatchObject({ text: name });
    }
    // The first storage has created a key. The second has recovered that key, and created its own.
    expect(readFileSync("../calls", "utf8")).toBe("\n\n\n");
  });
});
