import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { mkdtempDisposableSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { loadEffectiveLogin } from "../config/effective-login-settings.ts";
import { resolveLogin } from "../login/login-defaults.ts";
import { createAuthentication } from "./authentication.ts";

/** Returns the advice for a login that fails with the given agent. */
async function failLogin(methods: readonly string[], agentSocket: string): Promise<string | undefined> {
  const login = await loadEffectiveLogin(resolveLogin({ address: "192.0.2.1", sshConfigFile: "none" }));
  const authentication = await createAuthentication({ ...login, identityFiles: [], agentSocket });
  await authentication.next(methods, false);
  return authentication.refusalError().advice;
}

test("contacts the SSH agent only if the host accepts public keys", async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), "agent-"));
  const path = join(directory.path, "socket");
  // SSH_AGENT_IDENTITIES_ANSWER with no keys.
  const noKeys = Buffer.from([0, 0, 0, 5, 12, 0, 0, 0, 0]);
  let connections = 0;
  await using agent = createServer((socket) => {
    connections++;
    socket.once("data", () => socket.end(noKeys));
  });
  await once(agent.listen(path), "listening");

  expect(await failLogin(["password"], path)).toContain("agent: the host does not accept publickey");
  expect(await failLogin(["publickey"], path)).toContain("the SSH agent has no keys");
  // The agent accepts connections in order, so one from the first login would have been counted by now.
  expect(connections).toBe(1);
});

test("reports an SSH agent that cannot be reached", async () => {
  const advice = await failLogin(["publickey"], "/nonexistent/agent");
  expect(advice).toContain("agent keys (the SSH agent cannot be reached)");
});

test("tries the password before the other signatures of a rejected RSA key", async () => {
  const { privateKey: key } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const privateKey = key.export({ type: "pkcs1", format: "pem" }).toString();
  const login = resolveLogin({
    address: "192.0.2.1",
    sshConfigFile: "none",
    agent: false,
    privateKey,
    password: "x",
  });
  const authentication = await createAuthentication(await loadEffectiveLogin(login));
  const next = async () => (await authentication.next(["publickey", "password"], false))?.type;
  expect([await next(), await next(), await next()]).toEqual(["publickey", "password", "publickey"]);
});
