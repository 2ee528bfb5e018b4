/** @module Runs `vault server -dev` on the loopback interface, with an audit log that shows which requests it received. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

export const rootToken = "root-token-of-the-test";

export interface VaultServer {
  readonly address: string;
  /** Sends a request with the root token, and returns the parsed response. Throws if the request fails. */
  // biome-ignore lint/suspicious/noExplicitAny: each endpoint has its own response format
  call(method: string, path: string, body?: object): Promise<any>;
  /** Returns the paths of the requests since the previous call, according to the server's audit log. */
  takeRequests(): readonly string[];
  stop(): Promise<void>;
}

async function findFreePort(): Promise<number> {
  const server = createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}

/** Starts an unsealed server that has a KV version 2 engine at `secret`. */
export async function startVault(program: string): Promise<VaultServer> {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-vault-"));
  const listener = `127.0.0.1:${await findFreePort()}`;
  const options = [
    "-dev",
    "-dev-no-store-token",
    `-dev-root-token-id=${rootToken}`,
    `-dev-listen-address=${listener}`,
  ];
  const child = spawn(program, ["server", ...options], { env: { HOME: directory }, stdio: "ignore" });
  const exited = once(child, "exit");
  const address = `http://${listener}`;
  const call: VaultServer["call"] = async (method, path, body) => {
    const headers = { "X-Vault-Token": rootToken };
    const response = await fetch(`${address}/v1/${path}`, {
      method,
      headers,
      body: body ? JSON.stringify(body) : null,
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
    return text === "" ? undefined : JSON.parse(text);
  };
  while ((await call("GET", "secret/config").catch(() => undefined)) === undefined) {
    if (child.exitCode !== null) throw new Error(`Vault exited with status ${child.exitCode}`);
    await sleep(100);
  }
  const log = join(directory, "audit.log");
  await call("PUT", "sys/audit/file", { type: "file", options: { file_path: log } });
  let taken = 0;
  return {
    address,
    call,
    takeRequests() {
      const entries = readFileSync(log, "utf8")
        .trimEnd()
        .split("\n")
        .map((line) => JSON.parse(line));
      const added = entries.slice(taken);
      taken = entries.length;
      return added.filter(({ type }) => type === "request").map(({ request }) => request.path);
    },
    async stop() {
      child.kill("SIGKILL");
      await exited;
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

/** Enables AppRole with a role that may read the secrets below `secret/app`, and returns its credentials. */
export async function createAppRole({ call }: VaultServer): Promise<{ roleId: string; secretId: string }> {
  await call("PUT", "sys/policies/acl/app", {
    policy: 'path "secret/data/app/*" { capabilities = ["read"] }',
  });
  await call("POST", "sys/auth/approle", { type: "approle" });
  await call("POST", "auth/approle/role/app", { token_policies: ["app"] });
  return {
    roleId: (await call("GET", "auth/approle/role/app/role-id")).data.role_id,
    secretId: (await call("POST", "auth/approle/role/app/secret-id")).data.secret_id,
  };
}
