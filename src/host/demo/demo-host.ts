/**
 * @module Provides a temporary in-process SSH host for `conn3x demo` and for tests that do not need root.
 * Commands run in the local `/bin/sh` as the current user. Their home and working directory is a temporary directory,
 * but they are not sandboxed. A simulated `systemctl` comes first in the host's PATH and stores its state in that
 * directory.
 */
import { realpath } from "node:fs/promises";
import type { AddressInfo, Server, Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { AuthContext, Connection, ParsedKey, ServerConfig } from "ssh2";
import ssh2 from "ssh2";
import { makeDirectory } from "../../platform/files/make-directory.ts";
import { chmodSync, mkdtempSync, rm, rmSync, writeFile } from "../../platform/files/write.ts";
import { getLocalUser } from "../../platform/process/local-user.ts";
import type { SshLoginSettings } from "../ssh/index.ts";
import type { ChannelCommandRunner, ChannelCommandSettings } from "./command-runner.ts";
import { createCommandRunner } from "./command-runner.ts";
import { generateKeyPair } from "./key-pair.ts";
import systemctlScript from "./systemctl.sh";

export interface DemoHostOptions {
  /** The maximum number of channels per connection, like `MaxSessions` in sshd. Defaults to 10. */
  readonly maxSessions?: number;
  /** The login shell, which is started with `-c COMMAND`. Defaults to `/bin/sh`. */
  readonly loginShell?: string;
  /** Environment variables for every command, in addition to HOME, PATH and USER. */
  readonly environment?: Readonly<Record<string, string>>;
  /** The units that exist when the host starts, such as `web.service`. A unit file is created for each. */
  readonly units?: readonly string[];
  /** A password that the host accepts as an alternative to the key. */
  readonly password?: string;
  /** The directory in which the host's temporary directory is created. Defaults to the system's temporary directory. */
  readonly parent?: string;
}

export interface DemoHost {
  readonly address: "127.0.0.1";
  readonly port: number;
  readonly user: string;
  /** The public host key, in the form `ssh-ed25519 AAAA…`. */
  readonly hostKey: string;
  /** The private key for logging in, in OpenSSH format. */
  readonly privateKey: string;
  /**
   * The real path (with symlinks resolved) of the temporary directory that holds the demo host's files. It is also the
   * home directory.
   */
  readonly root: string;
  /** The connection settings to pass to `resolveLogin`. */
  readonly login: Partial<SshLoginSettings> & { readonly address: string };
  /** Returns the number of open connections. */
  connections(): number;
  /** Drops all connections immediately to simulate a crash of the host. */
  drop(): void;
  /** Closes all connections, kills running commands, and removes the temporary directory. */
  close(): Promise<void>;
}

/**
 * Starts a demo host on a free port of 127.0.0.1.
 * @throws Error if the temporary directory cannot be created or the server cannot listen
 */
export async function startDemoHost(options: DemoHostOptions = {}): Promise<DemoHost> {
  const root = await realpath(mkdtempSync(join(options.parent ?? tmpdir(), "conn3x-demo-")));
  // Plans do not show the content of files below a directory that only its owner can enter.
  chmodSync(root, 0o710);
  removeAtExit(root);
  const user = getLocalUser().name;
  const hostKey = generateKeyPair();
  const userKey = generateKeyPair();
  await populateRoot(root, options.units ?? []);
  const commands = createCommandRunner({
    directory: root,
    shell: options.loginShell ?? "/bin/sh",
    environment: {
      ...options.environment,
      HOME: root,
      USER: user,
      LOGNAME: user,
      PATH: `${join(root, "bin")}:/usr/local/bin:/usr/bin:/bin`,
      CONN3X_DEMO_ROOT: root,
    },
  } satisfies ChannelCommandSettings);
  const sockets = new Set<Socket>();
  const server = createServer({ hostKeys: [hostKey.private] }, userKey.public, options, commands);
  // The events of the `ssh2` server do not expose sockets, so listen on its internal `net.Server`.
  const tcp = (server as unknown as { _srv: Server })._srv;
  tcp.on("connection", (socket: Socket) => {
    // Disable Nagle's algorithm, as sshd does. Otherwise, a response in several small packets would wait for
    // acknowledgements.
    socket.setNoDelay(true);
    sockets.add(socket);
    socket.on("close", () => sockets.delete(socket));
  });
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(0, "127.0.0.1", resolve);
  });
  const { port } = server.address() as AddressInfo;
  const drop = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  return {
    address: "127.0.0.1",
    port,
    user,
    hostKey: hostKey.public,
    privateKey: userKey.private,
    root,
    login: {
      address: "127.0.0.1",
      port,
      user,
      hostKey: hostKey.public,
      privateKey: userKey.private,
      agent: false,
      // Ignore the local user's SSH configuration, which is meant for other hosts.
      sshConfigFile: "none",
    },
    connections: () => sockets.size,
    drop,
    async close() {
      await new Promise<void>((done) => {
        server.close(() => done());
        drop();
      });
      await commands.end();
      await rm(root, { recursive: true, force: true });
      roots.delete(root);
      if (roots.size === 0) process.off("exit", removeAll);
    },
  };
}

/** The root directories of the demo hosts that are still open. */
const roots = new Set<string>();

/** Registers a demo host's temporary directory for deletion on process exit, in case `close()` is never called. */
function removeAtExit(root: string): void {
  if (roots.size === 0) process.once("exit", removeAll);
  roots.add(root);
}

function removeAll(): void {
  for (const root of roots) rmSync(root, { recursive: true, force: true });
}

/** Creates the host's directories, unit files, and simulated `systemctl` and `logger`. */
async function populateRoot(root: string, units: readonly string[]): Promise<void> {
  const unitDirectory = join(root, "etc/systemd/system");
  for (const directory of [join(root, "bin"), unitDirectory]) makeDirectory(directory);
  await writeFile(join(root, "bin/systemctl"), `#!/bin/sh\n${systemctlScript}\n`, { mode: 0o755 });
  // The demo must not write to the system log of this machine.
  await writeFile(join(root, "bin/logger"), "#!/bin/sh\n", { mode: 0o755 });
  await Promise.all(
    units.map((unit) =>
      writeFile(join(unitDirectory, unit), `[Unit]\nDescription=${unit} of the demo host\n`),
    ),
  );
}

/** Creates an SSH server that accepts the user's key or password and runs commands. */
function createServer(
  config: ServerConfig,
  userKey: string,
  options: DemoHostOptions,
  commands: ChannelCommandRunner,
): ssh2.Server {
  const key = ssh2.utils.parseKey(userKey);
  if (key instanceof Error) throw key;
  return new ssh2.Server(config, (client) => {
    client.on("error", () => {});
    client.on("authentication", (attempt) => {
      if (mayLogIn(attempt, key, options.password)) attempt.accept();
      else attempt.reject(options.password === undefined ? ["publickey"] : ["publickey", "password"]);
    });
    serveCommands(client, options.maxSessions ?? 10, commands);
  });
}

function mayLogIn(attempt: AuthContext, key: ParsedKey, password: string | undefined): boolean {
  if (attempt.method === "password") return password !== undefined && attempt.password === password;
  if (attempt.method !== "publickey" || !attempt.key.data.equals(key.getPublicSSH())) return false;
  // A request without a signature only checks whether the server would accept the key.
  return !attempt.signature || key.verify(attempt.blob!, attempt.signature, attempt.hashAlgo) === true;
}

function serveCommands(client: Connection, maxSessions: number, commands: ChannelCommandRunner): void {
  let open = 0;
  client.on("session", (accept, reject) => {
    if (open >= maxSessions) return reject();
    open++;
    const session = accept();
    session.on("exec", (acceptExec, _reject, { command }) => {
      const channel = acceptExec();
      channel.once("close", () => open--);
      commands.run(command, channel, (onSignal) => {
        session.on("signal", (acceptSignal, _r, { name }) => {
          acceptSignal?.();
          onSignal(name);
        });
      });
    });
  });
}
