/** Tests the journal of the `s3` backend against SeaweedFS. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { createBucket } from "../../src/engine/state/backend/s3/bucket.ts";
import { createS3Backend } from "../../src/engine/state/backend/s3/s3-backend.ts";
import { parseS3Settings, type S3Settings } from "../../src/engine/state/backend/s3/s3-settings.ts";
import type { BackendSettingValues } from "../../src/engine/state/backend/settings.ts";
import { deleteWorkspace, listWorkspaces } from "../../src/engine/state/backend/workspace-operations.ts";
import { openStore } from "../../src/engine/state/open-store.ts";
import { requestFailures } from "../../src/engine/state/state-backend.ts";
import { listInstanceKeys, lockOptions, storedInstance } from "../../src/engine/testing/store-instances.ts";
import { findTestProgram } from "./programs.ts";
import { type S3Server, startS3Server } from "./s3-server.ts";

const weed = findTestProgram("weed");

describe.skipIf(weed === undefined)("a journal on SeaweedFS", { timeout: 60_000 }, () => {
  const before = process.cwd();
  let folder: string;
  let server: S3Server;
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "conn3x-s3-journal-"));
    server = await startS3Server(weed!);
  }, 120_000);
  afterAll(async () => {
    process.chdir(before);
    rmSync(folder, { recursive: true });
    await server?.close();
  });

  const createSettings = async (more: BackendSettingValues = {}): Promise<S3Settings> =>
    parseS3Settings({ ...(await server.createBucket()).settings, ...more }, {}, ({ detail }) =>
      expect.fail(detail),
    )!;

  const listKeys = (settings: S3Settings) => createBucket(settings).list("", requestFailures.read);

  /** Starts a run in an empty directory. */
  async function start(settings: S3Settings, workspace = "default") {
    const directory = mkdtempSync(join(folder, "runner-"));
    process.chdir(directory);
    const backend = createS3Backend(settings, workspace);
    const { lock } = await backend.lock(lockOptions);
    const { store, problem } = await openStore(backend);
    expect(problem).toBe(undefined);
    return {
      backend,
      store: store!,
      lock: lock!,
      async put(key: string): Promise<void> {
        process.chdir(directory);
        // The periodic save must not fire after a simulated kill.
        vi.useFakeTimers({ toFake: ["setTimeout"] });
        store!.put("conn3x_file", "a", storedInstance(key));
        vi.useRealTimers();
        await store!.durable();
      },
    };
  }

  test.each([true, false])(
    "stops a run that another run has replaced, and keeps the new journal (use_lockfile = %s)",
    async (use_lockfile) => {
      const settings = await createSettings({ use_lockfile });
      const replaced = await start(settings);
      await replaced.put("first");
      await createS3Backend(settings, "default").forceUnlock(replaced.lock.info.ID);
      const next = await start(settings);
      await next.put("next");
      await replaced.put("late");
      expect(await replaced.store.close()).toMatchObject([
        { detail: expect.stringContaining("another run has taken over") },
      ]);
      await next.put("more");
      await next.lock.release();
      const last = await start(settings);
      expect(listInstanceKeys(String((await last.backend.read()).content))).toEqual([
        "first",
        "more",
        "next",
      ]);
      await last.lock.release();
      expect(await listKeys(settings)).toEqual([settings.key]);
    },
  );

  test.each([{ workspace_key_prefix: "env:" }, { workspace_key_prefix: "" }, { key: "site//state" }])(
    "belongs to one workspace with %j, and is deleted with it",
    async (overrides) => {
      const settings = await createSettings(overrides);
      const killed = await start(settings, "staging");
      killed.store.begin("conn3x_file", "a", storedInstance("begun"));
      await killed.put("x");
      await killed.lock.release();
      const other = await start(settings);
      expect(other.store.state.resources.size).toBe(0);
      await other.put("y");
      expect(await listWorkspaces(createS3Backend(settings, "default"))).toEqual({
        names: ["default", "staging"],
      });
      expect([...(await other.store.close()), ...(await other.lock.release())]).toEqual([]);
      expect(await deleteWorkspace(createS3Backend(settings, "staging"), "staging", 0, true)).toMatchObject([
        { detail: expect.stringContaining("2 resource instances") },
      ]);
      // SeaweedFS merges repeated slashes.
      expect(await listKeys(settings)).toEqual([settings.key.replace("//", "/")]);
    },
  );
});
