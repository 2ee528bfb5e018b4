/** Tests the PostgreSQL state backend: its table, its locks and its errors. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Client } from "pg";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { computeCreationLockId, createPgBackend } from "../../../src/engine/state/backend/pg-backend.ts";
import { parsePgSettings } from "../../../src/engine/state/backend/pg-settings.ts";
import type { BackendSettingValues } from "../../../src/engine/state/backend/settings.ts";
import { deleteWorkspace } from "../../../src/engine/state/backend/workspace-operations.ts";
import { openStore } from "../../../src/engine/state/open-store.ts";
import { peekState } from "../../../src/engine/state/read-without-lock.ts";
import type { StateBackend } from "../../../src/engine/state/state-backend.ts";
import { findPostgres, type PostgresServer, startPostgres } from "../../../src/engine/testing/postgres.ts";
import {
  listInstanceKeys,
  lockOptions,
  storedInstance,
  storeInstances,
} from "../../../src/engine/testing/store-instances.ts";

const programs = findPostgres();
let server: PostgresServer;
let witness: Client;
let folder: string;
const before = process.cwd();

describe.skipIf(programs === undefined)("with a server", () => {
  beforeAll(async () => {
    server = await startPostgres(programs!);
    witness = new Client(server.connection);
    await witness.connect();
  }, 60_000);
  afterAll(async () => {
    await witness?.end();
    await server?.close();
  });
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "conn3x-pg-state-"));
    process.chdir(folder);
  });
  afterEach(async () => {
    process.chdir(before);
    rmSync(folder, { recursive: true });
    await witness.query("DROP SCHEMA IF EXISTS terraform_remote_state CASCADE");
  });

  const stored = async (): Promise<string | undefined> =>
    (await witness.query("SELECT data FROM terraform_remote_state.states WHERE name = 'default'")).rows[0]
      ?.data;

  test("creates the same table as OpenTofu and writes the state row", async () => {
    expect(await store(backend(), "x")).toEqual([]);
    expect(listInstanceKeys((await stored())!)).toEqual(["x"]);
    const columns = await witness.query(
      "SELECT column_name, data_type, column_default FROM information_schema.columns WHERE table_schema = 'terraform_remote_state' AND table_name = 'states' ORDER BY ordinal_position",
    );
    expect(columns.rows.map((row) => Object.values(row))).toEqual([
      ["id", "bigint", "nextval('global_states_id_seq'::regclass)"],
      ["name", "text", null],
      ["data", "text", null],
    ]);
    expect(await store(backend(), "y")).toEqual([]);
    expect(listInstanceKeys((await stored())!)).toEqual(["x", "y"]);
  });

  test("does not create the table when it only reads the state", async () => {
    expect((await peekState(backend())).file).toMatchObject({ serial: 0 });
    await expect(stored()).rejects.toThrow(/does not exist/);
  });

  test("a lock blocks other clients, and the error identifies the session that holds it", async () => {
    await store(backend(), "x");
    const first = backend();
    const { lock } = await first.lock(lockOptions);
    process.chdir(tmpdir());
    const second = backend();
    try {
      const { problem } = await second.lock(lockOptions);
      expect(problem?.summary).toBe("Error acquiring the state lock");
      expect(problem?.detail).toMatch(/user: +keeper.*application: +conn3x.*pg_terminate_backend\(\d+\)/s);
      expect((await second.forceUnlock("x"))?.detail).toMatch(/pg_terminate_backend\(\d+\)/);
      await lock!.release();
      const again = await second.lock(lockOptions);
      expect(await again.lock!.release()).toEqual([]);
    } finally {
      await first.close();
      await second.close();
      rmSync(join(tmpdir(), ".conn3x"), { recursive: true, force: true });
    }
  });

  test("respects OpenTofu's locks on the state row, and on the table if the row does not exist yet", async () => {
    await store(backend());
    const creation = computeCreationLockId("terraform_remote_state", "states");
    await witness.query("SELECT pg_advisory_lock($1)", [creation]);
    const at = backend();
    expect((await at.lock(lockOptions)).problem?.summary).toBe("Error acquiring the state lock");
    await witness.query("SELECT pg_advisory_unlock($1)", [creation]);
    await store(backend(), "x");
    await witness.query("SELECT pg_advisory_lock(id) FROM terraform_remote_state.states");
    expect((await at.lock(lockOptions)).problem?.summary).toBe("Error acquiring the state lock");
    await witness.query("SELECT pg_advisory_unlock_all()");
    await at.close();
    // Conn3x must have released all of its locks.
    expect(
      (await witness.query("SELECT count(*)::int AS n FROM pg_locks WHERE locktype = 'advisory'")).rows,
    ).toEqual([{ n: 0 }]);
  });

  test.each([
    ["default", "blue"],
    ["blue", "default"],
    ["blue", "green"],
  ])(
    "the first apply in the workspace %s does not block the existing workspace %s",
    async (created, existing) => {
      await store(backend({}, existing), "x");
      const first = backend({}, created);
      const { lock } = await first.lock(lockOptions);
      await first.write(first.encode(["{}"]));
      expect(await store(backend({}, existing), "y")).toEqual([]);
      // A client with its own directory is excluded only by the database.
      process.chdir(mkdtempSync(join(folder, "other-")));
      const second = backend({}, created);
      expect((await second.lock(lockOptions)).problem?.code).toBe("state-locked");
      await second.close();
      process.chdir(folder);
      await lock!.release();
      expect((await witness.query("SELECT 1 FROM pg_locks WHERE locktype = 'advisory'")).rows).toEqual([]);
      await first.close();
    },
  );

  test("keeps the lock during a long step, although idle connections are closed", async () => {
    await store(backend(), "x");
    const at = backend({ conn_str: `${server.connection}&options=-cidle_session_timeout%3D2s` });
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const { lock } = await at.lock(lockOptions);
    for (let round = 0; round < 12; round++) {
      await vi.advanceTimersByTimeAsync(10_000);
      await witness.query("SELECT pg_sleep(0.25)");
    }
    vi.useRealTimers();
    expect((await witness.query("SELECT 1 FROM pg_locks WHERE locktype = 'advisory'")).rowCount).toBe(1);
    expect(await lock!.release()).toEqual([]);
    await at.close();
  });

  test("does not write after losing the connection and the lock, and stores the changes in the next run", async () => {
    await store(backend(), "x");
    const at = backend();
    const { lock } = await at.lock(lockOptions);
    const { store: opened } = await openStore(at);
    opened!.put("conn3x_file", "a", storedInstance("y"));
    await witness.query(
      "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'conn3x'",
    );
    const said = await opened!.close();
    expect(said.map(({ summary }) => summary)).toEqual(["Failed to save state"]);
    expect(listInstanceKeys(readFileSync("errored.tfstate", "utf8"))).toEqual(["x", "y"]);
    await lock!.release();
    await at.close();
    expect(listInstanceKeys((await stored())!)).toEqual(["x"]);
    expect(await store(backend())).toEqual([]);
    expect(listInstanceKeys((await stored())!)).toEqual(["x", "y"]);
    expect(readdirSync(".conn3x")).toEqual([]);
  });

  describe("journal", () => {
    const journalTable = "terraform_remote_state.states_conn3x_journal";
    const countSegments = async (): Promise<number> =>
      (await witness.query(`SELECT 1 FROM ${journalTable}`)).rowCount!;

    /** Records an instance, ends the session without saving the state, and continues in an empty directory. */
    async function killAfter(at: StateBackend, key: string): Promise<void> {
      const { lock } = await at.lock(lockOptions);
      const { store: opened } = await openStore(at);
      vi.useFakeTimers({ toFake: ["setTimeout"] });
      opened!.put("conn3x_file", "a", storedInstance(key));
      vi.useRealTimers();
      await opened!.durable();
      await lock!.release();
      await at.close();
      process.chdir(mkdtempSync(join(folder, "runner-")));
    }

    /** Creates a role that may write the state but may not create tables, and returns its backend. */
    async function createRole(name: string): Promise<() => StateBackend> {
      await witness.query(`CREATE ROLE ${name} LOGIN PASSWORD 'x';
        GRANT USAGE ON SCHEMA terraform_remote_state TO ${name};
        GRANT USAGE ON SEQUENCE global_states_id_seq TO ${name};
        GRANT SELECT, INSERT, UPDATE ON terraform_remote_state.states TO ${name}`);
      const conn_str = `postgres://${name}:x@127.0.0.1:${server.port}/state?sslmode=disable`;
      return () => backend({ conn_str, skip_table_creation: true, skip_index_creation: true });
    }

    test("belongs to one workspace, and is deleted with it", async () => {
      const inWorkspace = (name: string) =>
        createPgBackend(parsePgSettings({ conn_str: server.connection }, {}, refuse)!, name);
      await killAfter(inWorkspace("staging"), "x");
      expect(await store(backend(), "y")).toEqual([]);
      expect(listInstanceKeys((await stored())!)).toEqual(["y"]);
      expect(await countSegments()).toBe(1);
      expect(await deleteWorkspace(inWorkspace("staging"), "staging", 0, false)).toMatchObject([
        { code: "workspace-not-empty" },
      ]);
      await killAfter(inWorkspace("staging"), "z");
      await deleteWorkspace(inWorkspace("staging"), "staging", 0, true);
      expect(await countSegments()).toBe(0);
    });

    test("can be recovered by another role that may write the state", async () => {
      await store(backend());
      const colleague = await createRole("colleague");
      await killAfter(backend(), "x");
      expect(await store(colleague(), "y")).toEqual([]);
      expect(listInstanceKeys((await stored())!)).toEqual(["x", "y"]);
    });

    test("stays local if its table would bypass the row-level security of the state table", async () => {
      await store(backend());
      await witness.query("ALTER TABLE terraform_remote_state.states ENABLE ROW LEVEL SECURITY");
      expect(await store(backend(), "x")).toMatchObject([
        { code: "state-journal-local", detail: expect.stringContaining("row-level security") },
      ]);
      await expect(countSegments()).rejects.toThrow("does not exist");
    });

    test.each([
      ["does not exist", "early", []],
      ["belongs to another role", "late", ["w"]],
    ])("stays local if its table %s, until the warning's statements have run", async (_, name, keys) => {
      await store(backend(), ...keys);
      const restricted = await createRole(name);
      const warnings = await store(restricted(), "x");
      expect(warnings).toMatchObject([{ severity: "warning", code: "state-journal-local" }]);
      await witness.query(warnings[0]!.detail.replace(/^.*?\n/, "").replace("ROLE", name));
      await killAfter(restricted(), "y");
      expect(await store(restricted())).toEqual([]);
      expect(listInstanceKeys((await stored())!)).toEqual([...keys, "x", "y"]);
    });
  });

  test("supports custom table and index names in an existing schema", async () => {
    await witness.query('CREATE SCHEMA "odd ""one"');
    const names = { schema_name: 'odd "one', table_name: "t", index_name: "i", skip_schema_creation: true };
    expect(await store(backend(names), "x")).toEqual([]);
    expect((await witness.query('SELECT name FROM "odd ""one".t')).rows).toEqual([{ name: "default" }]);
    await witness.query('DROP SCHEMA "odd ""one" CASCADE');
  });

  test("does not create the table if skip_table_creation is set", async () => {
    const at = backend({ skip_table_creation: true, skip_index_creation: true });
    expect((await at.lock(lockOptions)).problem?.detail).toMatch(
      /PostgreSQL reported "relation .* does not exist"/,
    );
    await at.close();
  });

  test.each([
    [
      "a wrong password",
      () => server.connection.replace("pass%20word", "wrong"),
      /password authentication failed/,
    ],
    ["a server without TLS", () => server.connection.replace("?sslmode=disable", ""), /sslmode=disable/],
    [
      "a missing database",
      () => server.connection.replace("/state?", "/none?"),
      /database "none" does not exist/,
    ],
    [
      "a refused connection",
      () => "host=127.0.0.1 port=1 sslmode=disable",
      /the server refused the connection/,
    ],
  ])("reports %s without showing the password", async (_, connection, expected) => {
    const { problem } = await peekState(backend({ conn_str: connection() }));
    expect(problem?.detail).toMatch(expected);
    expect(problem?.detail).not.toMatch(/word\/1|wrong/);
  });

  const backend = (more: BackendSettingValues = {}, workspace?: string): StateBackend =>
    createPgBackend(parsePgSettings({ conn_str: server.connection, ...more }, {}, refuse)!, workspace);
});

const refuse = (problem: { readonly detail: string }): never => {
  throw new Error(problem.detail);
};

async function store(at: StateBackend, ...keys: readonly string[]) {
  try {
    return await storeInstances(at, ...keys);
  } finally {
    await at.close();
  }
}
