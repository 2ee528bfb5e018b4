import { execFileSync, spawnSync } from "node:child_process";
import { createPrivateKey, generateKeyPairSync } from "node:crypto";
import { mkdtemp, readFile, rm, stat, writeFile } from "node:fs/promises";
import type { AddressInfo } from "node:net";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import ssh2 from "ssh2";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { DemoHost } from "../../../src/host/demo/demo-host.ts";
import { startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { generateKeyPair } from "../../../src/host/demo/key-pair.ts";
import { script } from "../../../src/host/shell/script.ts";
import { fingerprint } from "../../../src/host/shell/ssh-keys.ts";
import type { HostError } from "../../../src/host/ssh/host-error.ts";
import type { SshLoginSettings } from "../../../src/host/ssh/login/login.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { startFaultProxy } from "../../../src/host/ssh/testing/fault-proxy.ts";
import { type HostileServer, startHostileServer } from "../hostile-servers/hostile-server.ts";

let host: DemoHost;
let directory: string;
beforeAll(async () => {
  host = await startDemoHost({ password: "open sesame" });
  directory = await mkdtemp(join(tmpdir(), "conn3x-login-"));
});
afterAll(async () => {
  await host.close();
  await rm(directory, { recursive: true });
});

const fingerprintOf = (line: string): string => fingerprint(Buffer.from(line.split(" ")[1]!, "base64"));
const other = generateKeyPair();

/**
 * Logs in to the demo host with the given overrides and runs one query. An `undefined` override removes the setting.
 */
async function attempt(
  changes: { [K in keyof SshLoginSettings]?: SshLoginSettings[K] | undefined },
): Promise<string> {
  const pool = createSessionPool();
  try {
    const login = resolveLogin({
      ...host.login,
      host: "web1",
      connectTimeout: 15,
      sshConfigFile: "none",
      ...changes,
      address: "127.0.0.1",
    });
    return (await pool.session(login).query(script`echo in`)).stdout.toString();
  } finally {
    await pool.close();
  }
}

/** Runs {@link attempt} for a login that must fail, and returns the error. */
async function failure(changes: Parameters<typeof attempt>[0]): Promise<HostError> {
  return attempt(changes).then(
    () => expect.fail("the login should have been refused"),
    (error: HostError) => error,
  );
}

it.each([
  ["without any credentials", { privateKey: undefined, password: undefined, identitiesOnly: true }],
  ["after its key was refused", {}],
])('logs in with the method "none" %s', async (_, changes) => {
  const methods: string[] = [];
  const server = new ssh2.Server({ hostKeys: [other.private] }, (client) => {
    client.on("error", () => {});
    client.on("authentication", (attempt) => {
      methods.push(attempt.method);
      if (attempt.method === "none") attempt.accept();
      else attempt.reject(["publickey"]);
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  // The server has no sessions, so this error shows that the login succeeded.
  expect(await failure({ ...changes, port, hostKey: other.public })).toMatchObject({ code: "no_shell" });
  expect(methods.at(-1)).toBe("none");
  server.close();
});

describe("host keys", () => {
  const knownHosts = async (text: string): Promise<{ knownHostsFile: string; hostKey: undefined }> => {
    const knownHostsFile = join(directory, `known_hosts-${Math.random()}`);
    if (text !== "") await writeFile(knownHostsFile, text);
    return { knownHostsFile, hostKey: undefined };
  };

  it("accepts the configured key as a public key line or a fingerprint", async () => {
    expect(await attempt({ hostKey: host.hostKey })).toBe("in\n");
    expect(await attempt({ hostKey: fingerprintOf(host.hostKey) })).toBe("in\n");
  });

  it("rejects a key that differs from the configured one", async () => {
    for (const hostKey of [other.public, fingerprintOf(other.public)]) {
      const error = await failure({ hostKey });
      expect(error.code).toBe("host_key_changed");
      expect(error.message).toContain(fingerprintOf(host.hostKey));
      expect(error.message).toContain(fingerprintOf(other.public));
      expect(error.hostDown).toBe(true);
    }
  });

  it("matches a fingerprint if the host has keys of several types", async () => {
    const keys = [
      generateKeyPair(),
      ssh2.utils.generateKeyPairSync("ecdsa", { bits: 256 }),
      ssh2.utils.generateKeyPairSync("rsa", { bits: 2048 }),
    ];
    const server = new ssh2.Server({ hostKeys: keys.map((key) => key.private) }, (client) => {
      client.on("error", () => {});
      client.on("authentication", (attempt) => attempt.reject(["publickey"]));
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const { port } = server.address() as AddressInfo;
    for (const key of keys) {
      // A refused login shows that the host key was accepted.
      expect(await failure({ port, hostKey: fingerprintOf(key.public) })).toMatchObject({
        code: "login_refused",
      });
    }
    expect(await failure({ port, hostKey: fingerprintOf(other.public) })).toMatchObject({
      code: "host_key_changed",
    });
    server.close();
  });

  it("rejects a host_key that is not a valid key", async () => {
    expect(await failure({ hostKey: "nonsense" })).toMatchObject({ code: "login_settings" });
  });

  it("rejects an unknown key and suggests a known_hosts line that fixes the error", async () => {
    const settings = await knownHosts("");
    const error = await failure(settings);
    expect(error).toMatchObject({ code: "host_key_unknown", host: "web1", started: false, hostDown: true });
    expect(error.message).toContain(fingerprintOf(host.hostKey));
    const line = `[127.0.0.1]:${host.port} ${host.hostKey}`;
    expect(error.advice).toContain(line);
    await writeFile(settings.knownHostsFile, `${line}\n`);
    expect(await attempt(settings)).toBe("in\n");
  });

  it("includes a non-default port in the known_hosts lookup", async () => {
    expect(
      await attempt(
        await knownHosts(`127.0.0.1 ${other.public}\n[127.0.0.1]:${host.port} ${host.hostKey}\n`),
      ),
    ).toBe("in\n");
  });

  it.each([
    ["the host's key", () => `127.0.0.1 ${host.hostKey}`, undefined],
    ["another key", () => `127.0.0.1 ${other.public}`, "host_key_unknown"],
    [
      "a revoked key",
      () => `127.0.0.1 ${host.hostKey}\n@revoked 127.0.0.1 ${host.hostKey}`,
      "host_key_changed",
    ],
    [
      "the host's key, if the port has another",
      () => `127.0.0.1 ${host.hostKey}\n[127.0.0.1]:${host.port} ${other.public}`,
      "host_key_changed",
    ],
  ])("treats an entry without the port as OpenSSH does: %s", async (_, lines, code) => {
    const settings = await knownHosts(`${lines()}\n`);
    for (const transport of ["openssh", undefined] as const) {
      const result = await attempt({ ...settings, transport }).catch((error: HostError) => error.code);
      expect(result, transport).toBe(code ?? "in\n");
    }
  });

  it("rejects a changed key unless checking is off, and reports both fingerprints, the file and the line", async () => {
    const settings = await knownHosts(`# mine\n[127.0.0.1]:${host.port} ${other.public}\n`);
    for (const hostKeyChecking of ["strict", "accept-new"] as const) {
      const error = await failure({ ...settings, hostKeyChecking });
      expect(error.code).toBe("host_key_changed");
      for (const part of [
        fingerprintOf(host.hostKey),
        fingerprintOf(other.public),
        settings.knownHostsFile,
        "line 2",
      ]) {
        expect(error.message).toContain(part);
      }
    }
    expect(await attempt({ ...settings, hostKeyChecking: "off" })).toBe("in\n");
  });

  it("appends new keys with accept-new, even if the file has no final newline", async () => {
    const settings = await knownHosts(`elsewhere ${other.public}`);
    expect(await attempt({ ...settings, hostKeyChecking: "accept-new" })).toBe("in\n");
    expect(await readFile(settings.knownHostsFile, "utf8")).toBe(
      `elsewhere ${other.public}\n[127.0.0.1]:${host.port} ${host.hostKey}\n`,
    );
    expect(await attempt(settings)).toBe("in\n");
  });

  it("creates a missing known_hosts file with mode 0600", async () => {
    const knownHostsFile = join(directory, "new", "known_hosts");
    await attempt({ hostKey: undefined, knownHostsFile, hostKeyChecking: "accept-new" });
    expect((await stat(knownHostsFile)).mode & 0o777).toBe(0o600);
  });
});

describe("keys and passwords", () => {
  it("accepts a key file with CRLF line endings or without a final newline", async () => {
    const file = join(directory, "key");
    for (const text of [host.privateKey, host.privateKey.replaceAll("\n", "\r\n"), host.privateKey.trim()]) {
      await writeFile(file, text);
      expect(await attempt({ privateKey: undefined, privateKeyFile: file })).toBe("in\n");
    }
  });

  it("decrypts a key with its passphrase, and reports a missing or wrong passphrase", async () => {
    const file = join(directory, "encrypted");
    await writeFile(file, host.privateKey, { mode: 0o600 });
    execFileSync("ssh-keygen", ["-q", "-p", "-P", "", "-N", "secret words", "-f", file]);
    const settings = { privateKey: undefined, privateKeyFile: file };
    expect(await attempt({ ...settings, passphrase: "secret words" })).toBe("in\n");
    const without = await failure(settings);
    expect(without).toMatchObject({ code: "login_settings", advice: expect.stringContaining("passphrase") });
    expect(without.message).toContain("encrypted");
    const wrong = await failure({ ...settings, passphrase: "other words" });
    expect(wrong).toMatchObject({ code: "login_settings", message: expect.stringContaining("passphrase") });
    expect(wrong.message + wrong.advice).not.toContain("other words");
  });

  it("reports a missing key file, and a public key given as the private key", async () => {
    const missing = join(directory, "missing");
    expect(await failure({ privateKey: undefined, privateKeyFile: missing })).toMatchObject({
      code: "login_settings",
      message: expect.stringContaining(missing),
    });
    expect(await failure({ privateKey: other.public })).toMatchObject({
      code: "login_settings",
      message: expect.stringContaining("public key"),
    });
  });

  it("lists the offered keys and the accepted methods when a login is refused", async () => {
    const error = await failure({ privateKey: other.private });
    expect(error).toMatchObject({ code: "login_refused", started: false, hostDown: true });
    expect(error.advice).toContain(fingerprintOf(other.public));
    expect(error.advice).toContain("password");
  });

  it("logs in with a password and keeps it out of errors", async () => {
    expect(await attempt({ privateKey: other.private, password: "open sesame" })).toBe("in\n");
    const error = await failure({ privateKey: other.private, password: "open barley" });
    expect(error.code).toBe("login_refused");
    expect(error.advice).toContain("password");
    expect(error.message + error.advice).not.toContain("barley");
  });

  it.skipIf(spawnSync("ssh-add", ["-h"]).error !== undefined)(
    "offers the keys from the SSH agent",
    async () => {
      const socket = join(directory, "agent");
      const printed = execFileSync("ssh-agent", ["-a", socket], { encoding: "utf8" });
      const pid = Number(/SSH_AGENT_PID=(\d+)/.exec(printed)?.[1]);
      const before = process.env.SSH_AUTH_SOCK;
      process.env.SSH_AUTH_SOCK = socket;
      try {
        const agentOnly = { privateKey: undefined, agent: true };
        expect((await failure(agentOnly)).advice).toContain("the SSH agent has no keys");
        const add = (key: string): void =>
          void execFileSync("ssh-add", ["-q", "-"], { input: key, stdio: ["pipe", "ignore", "ignore"] });
        add(other.private);
        expect((await failure(agentOnly)).advice).toContain(`${fingerprintOf(other.public)} (agent)`);
        add(host.privateKey);
        expect(await attempt(agentOnly)).toBe("in\n");
      } finally {
        if (before === undefined) delete process.env.SSH_AUTH_SOCK;
        else process.env.SSH_AUTH_SOCK = before;
        process.kill(pid);
      }
    },
  );

  it("continues if the agent's socket does not exist", async () => {
    const before = process.env.SSH_AUTH_SOCK;
    process.env.SSH_AUTH_SOCK = join(directory, "no-agent");
    try {
      expect(await attempt({ agent: true, privateKey: undefined, password: "open sesame" })).toBe("in\n");
    } finally {
      if (before === undefined) delete process.env.SSH_AUTH_SOCK;
      else process.env.SSH_AUTH_SOCK = before;
    }
  });
});

describe("unresponsive hosts", () => {
  /** Calls `use` with the port of a temporary server whose connections are handled by `listener`. */
  async function withPort<T>(
    listener: Parameters<typeof createServer>[1],
    use: (port: number) => Promise<T>,
  ): Promise<T> {
    const sockets = new Set<import("node:net").Socket>();
    const server = createServer((socket) => {
      sockets.add(socket);
      socket.on("error", () => {});
      listener?.(socket);
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    try {
      return await use((server.address() as AddressInfo).port);
    } finally {
      for (const socket of sockets) socket.destroy();
      server.close();
    }
  }

  it("times out if the host accepts the connection but sends nothing", async () => {
    await withPort(undefined, async (port) => {
      const error = await failure({ port, connectTimeout: 1 });
      expect(error).toMatchObject({ code: "unreachable", hostDown: true, started: false });
      expect(error.message).toContain("did not finish the key exchange within 1 s");
    });
  });

  it("times out if the host sends only its version string", async () => {
    await withPort(
      (socket) => socket.write("SSH-2.0-OpenSSH_9.2\r\n"),
      async (port) => {
        expect(await failure({ port, connectTimeout: 1 })).toMatchObject({ code: "unreachable" });
      },
    );
  });

  it("fails if the port does not serve SSH", async () => {
    await withPort(
      (socket) => socket.end("HTTP/1.1 400 Bad Request\r\n\r\n"),
      async (port) => {
        expect(await failure({ port, connectTimeout: 1 })).toMatchObject({ code: "unreachable" });
      },
    );
  });

  it("fails immediately if the port is closed", async () => {
    const port = await withPort(undefined, async (free) => free);
    expect(await failure({ port, connectTimeout: 600 })).toMatchObject({
      code: "unreachable",
      message: `127.0.0.1 port ${port} refused the connection`,
    });
  });

  it("retries if the connection is dropped before the key exchange", async () => {
    const proxy = await startFaultProxy(host.port, 2);
    try {
      expect(await attempt({ port: proxy.port })).toBe("in\n");
      expect(proxy.accepted()).toBe(3);
    } finally {
      await proxy.close();
    }
  });

  it("stops retrying at the connect timeout", async () => {
    const proxy = await startFaultProxy(host.port, 1000);
    try {
      const error = await failure({ port: proxy.port, connectTimeout: 1 });
      expect(error).toMatchObject({
        code: "unreachable",
        message: expect.stringContaining("closed the connection"),
      });
      expect(proxy.accepted()).toBeGreaterThan(1);
    } finally {
      await proxy.close();
    }
  });

  it("aborts a connection attempt when the pool is closed", async () => {
    await withPort(undefined, async (port) => {
      const pool = createSessionPool();
      const asked = pool
        .session(resolveLogin({ ...host.login, port, connectTimeout: 60 }))
        .query(script`true`);
      const caught = asked.catch((error: HostError) => error);
      await new Promise((later) => setTimeout(later, 50));
      await pool.close();
      expect(await caught).toMatchObject({ code: "closed", started: false });
    });
  });
});

describe("a private key that cannot sign", () => {
  let server: HostileServer;
  let settings: Parameters<typeof attempt>[0];
  afterAll(() => server.close());
  beforeAll(async () => {
    // The client signs only if the server accepts the key.
    server = await startHostileServer({
      does: "accepts every key and password",
      authenticating: (_victim, offer) =>
        ["publickey", "password"].includes(offer.method)
          ? offer.accept()
          : offer.reject(["publickey", "password"]),
    });
    const key = generateKeyPairSync("rsa", { modulusLength: 3072 }).privateKey;
    const [der, modulus] = [
      key.export({ format: "der", type: "pkcs1" }),
      Buffer.from(key.export({ format: "jwk" }).n!, "base64url"),
    ];
    // OpenSSL loads a key with an even modulus, but fails to sign with it.
    der[der.indexOf(modulus) + modulus.length - 1] = 0;
    const damaged = createPrivateKey({ key: der, format: "der", type: "pkcs1" });
    const privateKey = damaged.export({ format: "pem", type: "pkcs1" }).toString();
    settings = { port: server.login.port, hostKey: server.login.hostKey, privateKey };
  });

  it("does not prevent a login with the next credential", async () => {
    expect(await attempt({ ...settings, password: "open sesame" })).toBe("in\n");
  });

  it("fails the login if there is no other credential", async () => {
    expect((await failure({ ...settings, password: undefined })).code).toBe("login_refused");
  });
});
