/** @module Starts a temporary PostgreSQL server on the loopback interface for tests, if PostgreSQL is installed. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import {
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";

export interface PostgresServer {
  /** The connection string for the database `state`, with TLS disabled. */
  readonly connection: string;
  /** The password that the connection string contains. */
  readonly password: string;
  readonly port: number;
  /** Stops the server as `pg_ctl restart` does, which ends all sessions, and starts it again on the same port after `downtimeMs`. */
  restart(downtimeMs?: number): Promise<void>;
  close(): Promise<void>;
}

const versionsDirectory = "/usr/lib/postgresql";

/**
 * Returns the directory of the PostgreSQL binaries. Prints a warning and returns undefined if they are not installed.
 */
export function findPostgres(): string | undefined {
  const [newest] = existsSync(versionsDirectory)
    ? readdirSync(versionsDirectory).sort((a, b) => Number(b) - Number(a))
    : [];
  const programs = newest === undefined ? undefined : join(versionsDirectory, newest, "bin");
  if (programs !== undefined && existsSync(join(programs, "initdb"))) return programs;
  console.warn("Skipping the pg backend tests: PostgreSQL is not installed (apt-get install postgresql)");
  return undefined;
}

export async function startPostgres(programs: string): Promise<PostgresServer> {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-postgres-"));
  const account = getServerAccount();
  if (account !== undefined) chownSync(directory, account.uid, account.gid);
  const password = "pass word/1";
  writeFileSync(join(directory, "password"), password, { mode: 0o644 });
  const data = join(directory, "data");
  const options = [
    "-D",
    data,
    "-U",
    "keeper",
    "-A",
    "scram-sha-256",
    "--no-sync",
    "--no-locale",
    "-E",
    "UTF8",
  ];
  run(join(programs, "initdb"), [...options, `--pwfile=${join(directory, "password")}`], account);
  const port = await findFreePort();
  const sockets = join(directory, "sockets");
  mkdirSync(sockets);
  if (account !== undefined) chownSync(sockets, account.uid, account.gid);
  const settings = { port, listen_addresses: "127.0.0.1", unix_socket_directories: sockets, fsync: "off" };
  const settingArguments = Object.entries(settings).flatMap(([name, value]) => ["-c", `${name}=${value}`]);
  const start = async () => {
    const server = spawn(join(programs, "postgres"), ["-D", data, ...settingArguments], {
      ...account,
      cwd: directory,
      stdio: ["ignore", "ignore", "pipe"],
    });
    let log = "";
    await new Promise<void>((resolve, reject) => {
      server.stderr.setEncoding("utf8").on("data", (text: string) => {
        log += text;
        if (log.includes("ready to accept connections")) resolve();
      });
      server.on("exit", () => reject(new Error(log)));
    });
    return server;
  };
  let server = await start();
  const login = `keeper:${encodeURIComponent(password)}@127.0.0.1:${port}`;
  run(join(programs, "createdb"), ["-h", "127.0.0.1", "-p", String(port), "-U", "keeper", "state"], account, {
    PGPASSWORD: password,
  });
  return {
    connection: `postgres://${login}/state?sslmode=disable`,
    password,
    port,
    async restart(downtimeMs = 0) {
      const exited = once(server.removeAllListeners("exit"), "exit");
      server.kill("SIGINT");
      await exited;
      await delay(downtimeMs);
      server = await start();
    },
    close: () =>
      new Promise((resolve) => {
        server.removeAllListeners("exit").once("exit", () => {
          rmSync(directory, { recursive: true, force: true });
          resolve();
        });
        // SIGQUIT stops the server immediately, even if clients are connected.
        server.kill("SIGQUIT");
      }),
  };
}

/** Returns the IDs of the user `nobody` if this process runs as root, because PostgreSQL refuses to run as root. */
function getServerAccount(): { readonly uid: number; readonly gid: number } | undefined {
  if (process.getuid?.() !== 0) return undefined;
  const [, uid, gid] = /^nobody:[^:]*:(\d+):(\d+):/m.exec(readFileSync("/etc/passwd", "utf8")) ?? [];
  return { uid: Number(uid), gid: Number(gid) };
}

function run(
  program: string,
  args: readonly string[],
  account: ReturnType<typeof getServerAccount>,
  env: NodeJS.ProcessEnv = {},
): void {
  const { status, stderr, error } = spawnSync(program, args, {
    ...account,
    cwd: tmpdir(),
    encoding: "utf8",
    env: { PATH: process.env.PATH, ...env },
  });
  if (status !== 0) throw error ?? new Error(stderr);
}

function findFreePort(): Promise<number> {
  return new Promise((resolve) => {
    const server = createServer().listen(0, "127.0.0.1", () => {
      const { port } = server.address() as AddressInfo;
      server.close(() => resolve(port));
    });
  });
}
