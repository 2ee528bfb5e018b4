/**
 * Tests that the embedded and external engines can share a remote state. Switching engines must not change the next
 * plan, and each engine must respect the other's locks.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { createHttpBackend } from "../../src/engine/state/backend/http-backend.ts";
import { parseHttpSettings } from "../../src/engine/state/backend/http-settings.ts";
import { createPgBackend } from "../../src/engine/state/backend/pg-backend.ts";
import { parsePgSettings } from "../../src/engine/state/backend/pg-settings.ts";
import { createS3Backend } from "../../src/engine/state/backend/s3/s3-backend.ts";
import { parseS3Settings } from "../../src/engine/state/backend/s3/s3-settings.ts";
import { startHttpStateServer } from "../../src/engine/testing/http-state-server.ts";
import { findPostgres, startPostgres } from "../../src/engine/testing/postgres.ts";
import { openSite, type Site } from "../integration/cli/site.ts";
import { reusedProgram as program } from "../support/program.ts";
import { findEngines, withTitles } from "./engine.ts";
import { findTestProgram } from "./programs.ts";
import { s3Keys, startS3Server } from "./s3-server.ts";

/** A running server that stores a state. */
interface StateServer {
  /** The non-secret arguments of the backend block. */
  readonly settings: string;
  /** The secret argument, which is passed with `-backend-config`. */
  readonly secret: string;
  /** Opens the backend in the test process, to read or lock the state directly. */
  backend(): ReturnType<typeof createHttpBackend>;
  close(): Promise<void>;
}

const secret = "pass word/1";

async function startHttpServer(): Promise<StateServer> {
  const server = await startHttpStateServer();
  const login = `Basic ${Buffer.from(`keeper:${secret}`).toString("base64")}`;
  server.respond = ({ headers }) => (headers.authorization === login ? undefined : { status: 401 });
  const { address } = server;
  const locks = { lock_address: address, unlock_address: address };
  return {
    settings: `${server.settings}\nusername = "keeper"`,
    secret: `password=${secret}`,
    backend: () =>
      createHttpBackend(
        parseHttpSettings({ address, ...locks, username: "keeper", password: secret }, () => {})!,
      ),
    close: server.close,
  };
}

async function startPgServer(programs: string): Promise<StateServer> {
  const server = await startPostgres(programs);
  return {
    settings: "",
    secret: `conn_str=${server.connection}`,
    backend: () => createPgBackend(parsePgSettings({ conn_str: server.connection }, {}, () => {})!),
    close: server.close,
  };
}

async function startBucket(program: string): Promise<StateServer> {
  const server = await startS3Server(program);
  const { block, settings } = await server.createBucket();
  return {
    settings: block,
    secret: `secret_key=${s3Keys.secret_key}`,
    backend: () => createS3Backend(parseS3Settings(settings, {}, () => {})!, "default"),
    close: server.close,
  };
}

const weed = findTestProgram("weed");
const postgres = findPostgres();
const backends = [
  { type: "http", start: startHttpServer },
  ...(postgres === undefined ? [] : [{ type: "pg", start: () => startPgServer(postgres) }]),
  ...(weed === undefined ? [] : [{ type: "s3", start: () => startBucket(weed) }]),
];

/** Each test runs about a dozen commands, possibly on a busy machine. */
vi.setConfig({ testTimeout: 180_000, hookTimeout: 120_000 });

let site: Site;
let stateServer: StateServer;

/** The working directory for the local files of the locks that the test process acquires. */
const folder = mkdtempSync(join(tmpdir(), "conn3x-backends-"));
const before = process.cwd();

beforeAll(async () => {
  process.chdir(folder);
});
afterAll(() => {
  process.chdir(before);
  rmSync(folder, { recursive: true });
});

const environment = { TF_CLI_CONFIG_FILE: "/dev/null", CHECKPOINT_DISABLE: "1" };
const conn3x = (...args: readonly string[]) => program.run(args, { cwd: site.directory, env: environment });
const resourcesIn = (text: string) => JSON.parse(text).resources;

describe.each(backends.map(({ type, start }) => [type, start] as const))("backend %s", (type, start) => {
  beforeEach(async () => {
    stateServer = await start();
    site = await openSite();
    writeFileSync(join(site.directory, "backend.tf"), block(stateServer.settings));
  });
  afterEach(async () => {
    await site?.remove();
    await stateServer?.close();
  });

  const block = (settings: string): string => `terraform {\n  backend "${type}" {\n${settings}\n  }\n}\n`;

  const init = async (...more: readonly string[]) => {
    const result = await conn3x("init", `-backend-config=${stateServer.secret}`, ...more);
    expect(result, result.stderr).toMatchObject({ status: 0, stderr: "" });
    expect(result.stdout).not.toContain("word/1");
    return result;
  };

  // The commands treat all backends alike, so each of these tests uses only one of them.
  if (type === "http")
    test("requires init, which stores the settings privately and never prints them", async () => {
      const early = await conn3x("plan");
      expect(early.status).toBe(1);
      expect(early.stderr).toContain("Backend initialization required");
      await init();
      expect(statSync(join(site.directory, ".conn3x/backend.json")).mode & 0o777).toBe(0o600);
      expect(await conn3x("apply", "-auto-approve")).toMatchObject({ status: 0, stderr: "" });
      expect(existsSync(join(site.directory, "terraform.tfstate"))).toBe(false);
      const listed = await conn3x("state", "list");
      expect(listed.stdout).toContain('conn3x_file.web__page["web1"]');
      expect((await conn3x("state", "show", 'conn3x_file.web__page["web1"]')).stdout).toContain(
        "/srv/site/page",
      );
      expect((await conn3x("output", "-raw", "path")).stdout).toContain("/srv/site/page");
      expect(await conn3x("drift")).toMatchObject({ status: 0 });

      expect((await conn3x("state", "rm", "conn3x_file.web__token")).status).toBe(0);
      expect((await conn3x("state", "list")).stdout).not.toContain("web__token");
      expect((await conn3x("state", "mv", "conn3x_file.web__page", "conn3x_file.web__other")).status).toBe(0);
      expect((await conn3x("state", "list")).stdout).toContain("web__other");
      const pulled = await conn3x("state", "pull");
      const pushed = await program.run(["state", "push", "-"], {
        cwd: site.directory,
        env: environment,
        input: JSON.stringify({ ...JSON.parse(pulled.stdout), serial: 99 }),
      });
      expect(pushed).toMatchObject({ status: 0, stderr: "" });
      expect(JSON.parse((await conn3x("state", "pull")).stdout).serial).toBe(99);
    });

  if (type === "http")
    test("makes every command that writes the state fail while another process holds the lock", async () => {
      await init();
      await conn3x("apply", "-auto-approve");
      const other = stateServer.backend();
      const { lock } = await other.lock({ operation: "OperationTypeApply", timeout: 0 });
      try {
        for (const args of [["plan"], ["apply", "-auto-approve"], ["state", "rm", "conn3x_file.web__page"]]) {
          const result = await conn3x(...args);
          expect(result.status).toBe(1);
          expect(result.stderr).toContain("Error acquiring the state lock");
        }
        // The drift command only reads the state, so it needs no lock.
        expect((await conn3x("drift")).status).toBe(0);
      } finally {
        await lock!.release();
        await other.close();
      }
      expect((await conn3x("plan", "-lock-timeout=5s")).status).toBe(0);
    });

  if (type === "s3")
    test("migrates a local state to the backend and back with -migrate-state", async () => {
      rmSync(join(site.directory, "backend.tf"));
      await conn3x("apply", "-auto-approve");
      writeFileSync(join(site.directory, "backend.tf"), block(stateServer.settings));
      const undecided = await conn3x("init", `-backend-config=${stateServer.secret}`);
      expect(undecided.status).toBe(1);
      expect(undecided.stderr).toContain("-migrate-state");
      expect((await init("-migrate-state")).stdout).toContain("Copied the state (4 instances)");
      expect(existsSync(join(site.directory, "terraform.tfstate"))).toBe(false);
      expect((await conn3x("plan", "-detailed-exitcode")).status).toBe(0);

      rmSync(join(site.directory, "backend.tf"));
      expect((await conn3x("plan")).stderr).toContain("Backend configuration has changed");
      expect((await conn3x("init", "-migrate-state")).status).toBe(0);
      const resources = resourcesIn(readFileSync(join(site.directory, "terraform.tfstate"), "utf8"));
      expect(resources.filter(({ type }: { type: string }) => type.startsWith("conn3x_"))).toHaveLength(4);
      expect((await conn3x("plan", "-detailed-exitcode")).status).toBe(0);
    });

  describe.each(withTitles(findEngines()))("shared with %s", (_, engine) => {
    /** Runs the engine directly, without Conn3x. */
    const runEngineDirectly = (...args: readonly string[]) =>
      program.spawn(engine.program, args, {
        cwd: site.directory,
        env: { HOME: site.directory, ...environment },
      });
    const runWithEngine = (command: string, ...args: readonly string[]) =>
      conn3x(command, `-engine=${engine.program}`, ...args);

    test("each engine plans no changes after the other has applied", async () => {
      await init();
      expect(await conn3x("apply", "-auto-approve")).toMatchObject({ status: 0, stderr: "" });
      const theirs = await runWithEngine("init", `-backend-config=${stateServer.secret}`);
      expect(theirs, theirs.stdout + theirs.stderr).toMatchObject({ status: 0 });
      const same = await runWithEngine("plan", "-detailed-exitcode");
      expect(same, same.stdout + same.stderr).toMatchObject({ status: 0 });
      expect(resourcesIn((await runEngineDirectly("state", "pull")).stdout)).toEqual(
        resourcesIn((await conn3x("state", "pull")).stdout),
      );

      expect(await runWithEngine("apply", "-auto-approve", "-var=text=theirs")).toMatchObject({ status: 0 });
      expect(await conn3x("plan", "-detailed-exitcode", "-var=text=theirs")).toMatchObject({ status: 0 });
      expect(await conn3x("apply", "-auto-approve", "-var=text=ours")).toMatchObject({ status: 0 });
      expect(await runWithEngine("destroy", "-auto-approve")).toMatchObject({ status: 0 });
      expect((await conn3x("state", "list")).stdout).toBe("");
    });

    // `s3-backend.test.ts` checks the locks of S3 in both directions.
    if (type === "s3") return;

    test("the engine respects a lock held by Conn3x, and releases it with force-unlock", async () => {
      await init();
      await conn3x("apply", "-auto-approve");
      await runWithEngine("init", `-backend-config=${stateServer.secret}`);
      const ours = stateServer.backend();
      const { lock } = await ours.lock({ operation: "OperationTypeApply", timeout: 0 });
      try {
        const refused = await runEngineDirectly("state", "rm", "conn3x_file.web__page");
        expect(refused.stderr).toContain("Error acquiring the state lock");
        const ended = await runWithEngine("force-unlock", "-force", lock!.info.ID);
        expect(ended, ended.stderr).toMatchObject({ status: 0, stdout: expect.stringContaining("unlocked") });
        // A PostgreSQL lock belongs to a connection and is released only when that connection closes.
        if (type !== "pg") expect((await runWithEngine("plan")).status).toBe(0);
      } finally {
        await lock!.release();
        await ours.close();
      }
      expect((await runEngineDirectly("state", "rm", "conn3x_file.web__page")).status).toBe(0);
      expect((await conn3x("state", "list")).stdout).not.toContain("web__page");
    });
  });
});
