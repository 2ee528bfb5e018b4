import { generateKeyPairSync } from "node:crypto";
import { expect, test } from "vitest";
import { loadEffectiveLogin } from "../config/effective-login-settings.ts";
import { resolveLogin } from "../login/login-defaults.ts";
import { createAuthentication } from "./authentication.ts";

/** Returns the advice for a failed login with an agent that cannot be contacted. */
async function adviceForMethods(methods: readonly string[]): Promise<string | undefined> {
  const login = await loadEffectiveLogin(resolveLogin({ address: "192.0.2.1", sshConfigFile: "none" }));
  const authentication = await createAuthentication({
    ...login,
    identityFiles: [],
    agentSocket: "/nonexistent/agent",
  });
  await authentication.next(methods, false);
  return authentication.refusalError().advice;
}

test("contacts the SSH agent if the host accepts public keys", async () => {
  expect(await adviceForMethods(["publickey"])).toContain("agent keys (the SSH agent cannot be reached)");
});

test("does not contact the SSH agent if the host accepts only passwords", async () => {
  expect(await adviceForMethods(["password"])).toContain("agent: the host does not accept publickey");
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
