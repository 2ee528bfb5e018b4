/** Tests `conn3x_vault_secret` against a real Vault server. */
import { createSign, generateKeyPairSync } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createVaultReader } from "../../../src/secrets/vault/vault-reader.ts";
import { type PlainObject, toPlain } from "../../../src/values/plain-data.ts";
import { bundleProgram } from "../../support/program.ts";
import { findTestProgram } from "../programs.ts";
import { createAppRole, rootToken, startVault, type VaultServer } from "./vault-server.ts";

const vaultProgram = findTestProgram("vault");
const unset = {
  address: null,
  namespace: null,
  ca_certificate: null,
  mount: null,
  version: null,
  token: null,
  approle: null,
  jwt: null,
};
let vault: VaultServer;
let home: string;
let approle: PlainObject;

const createReader = (environment: NodeJS.ProcessEnv = { VAULT_TOKEN: rootToken }) => {
  const reader = createVaultReader(
    { HOME: home, VAULT_ADDR: vault.address, ...environment },
    new AbortController().signal,
  );
  return (settings: PlainObject = {}) => reader({ ...unset, path: "app/db", ...settings });
};

async function read(settings: PlainObject = {}, environment?: NodeJS.ProcessEnv) {
  const { attributes, problem, release } = await createReader(environment)(settings);
  expect((await release?.()) ?? []).toEqual([]);
  return (
    problem ?? Object.fromEntries(Object.entries(attributes).map(([name, value]) => [name, toPlain(value)]))
  );
}

const countTokens = async (): Promise<number> =>
  (await vault.call("LIST", "auth/token/accessors")).data.keys.length;

describe.skipIf(vaultProgram === undefined)("conn3x_vault_secret", () => {
  beforeAll(async () => {
    home = mkdtempSync(join(tmpdir(), "conn3x-home-"));
    vault = await startVault(vaultProgram!);
    const { roleId, secretId } = await createAppRole(vault);
    approle = { role_id: roleId, secret_id: `${secretId}\n`, mount: null };
    for (const password of ["first", "second", "third"]) {
      await vault.call("POST", "secret/data/app/db", { data: { password, ports: [5432], tls: true } });
      await vault.call("POST", "secret/data/app/old", { data: { password } });
    }
    await vault.call("POST", "secret/metadata/app/db", { custom_metadata: { owner: "shop" } });
    await vault.call("POST", "secret/destroy/app/old", { versions: [1] });
    await vault.call("DELETE", "secret/data/app/old");
    await vault.call("POST", "sys/mounts/legacy", { type: "kv" });
  }, 120_000);
  afterAll(async () => {
    await vault?.stop();
    rmSync(home, { recursive: true, force: true });
  });

  test("reads the latest or a selected version", async () => {
    expect(await read()).toEqual({
      data: { password: "third", ports: [5432], tls: true },
      version: 3,
      custom_metadata: { owner: "shop" },
    });
    expect(await read({ version: 1 })).toMatchObject({ data: { password: "first" }, version: 1 });
  });

  test("encodes the path", async () => {
    await vault.call("POST", "secret/data/app/a%20b%3Fc%23%C3%A4", { data: { key: "value" } });
    expect(await read({ path: "app/a b?c#ä" })).toMatchObject({ data: { key: "value" } });
  });

  test("prefers the token setting, then BAO_TOKEN, VAULT_TOKEN and ~/.vault-token", async () => {
    expect(await read({}, {})).toMatchObject({ summary: "Missing Vault token" });
    writeFileSync(join(home, ".vault-token"), `${rootToken}\n`);
    expect(await read({}, {})).toHaveProperty("data");
    expect(await read({}, { VAULT_TOKEN: "wrong" })).toMatchObject({ code: "vault-permission-denied" });
    expect(await read({}, { VAULT_TOKEN: "wrong", BAO_TOKEN: rootToken })).toHaveProperty("data");
    expect(await read({ token: rootToken }, { BAO_TOKEN: "wrong" })).toHaveProperty("data");
  });

  test("ignores a login block whose credential is null", async () => {
    expect(await read({ jwt: { token: null, role: "deploy", mount: null } })).toHaveProperty("data");
  });

  test("shares one AppRole login and revokes its token when the last resource is closed", async () => {
    const reader = createReader({});
    const [first, second] = [await reader({ approle }), await reader({ approle, version: 2 })];
    expect([first.problem, second.problem, await countTokens()]).toEqual([undefined, undefined, 2]);
    await first.release!();
    expect(await countTokens()).toBe(2);
    await second.release!();
    expect(await countTokens()).toBe(1);
  });

  test("warns if the token may not revoke itself, but not about a batch token", async () => {
    const logIn = async (name: string, role: object) => {
      await vault.call("POST", `auth/approle/role/${name}`, {
        token_policies: ["app"],
        bind_secret_id: false,
        token_bound_cidrs: ["127.0.0.0/8"],
        ...role,
      });
      const { role_id } = (await vault.call("GET", `auth/approle/role/${name}/role-id`)).data;
      const { problem, release } = await createReader({})({
        approle: { role_id, secret_id: null, mount: null },
      });
      expect(problem).toBeUndefined();
      return release!();
    };
    expect(await logIn("batch", { token_type: "batch" })).toEqual([]);
    expect(await logIn("once", { token_num_uses: 1 })).toEqual([]);
    expect(await logIn("bare", { token_no_default_policy: true })).toMatchObject([
      { code: "vault-token-not-revoked" },
    ]);
  });

  test("logs in with a JWT", async () => {
    const { privateKey, publicKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
    await vault.call("POST", "sys/auth/ci", { type: "jwt" });
    await vault.call("POST", "auth/ci/config", {
      jwt_validation_pubkeys: [publicKey.export({ type: "spki", format: "pem" })],
    });
    await vault.call("POST", "auth/ci/role/deploy", {
      role_type: "jwt",
      user_claim: "sub",
      bound_subject: "job",
      token_policies: ["app"],
    });
    const sign = (sub: string) => {
      const parts = [{ alg: "RS256" }, { sub, exp: Math.floor(Date.now() / 1000) + 60 }];
      const text = parts.map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
      return `${text}.${createSign("sha256").update(text).sign(privateKey, "base64url")}`;
    };
    const before = await countTokens();
    expect(await read({ jwt: { token: sign("job"), role: "deploy", mount: "ci" } }, {})).toHaveProperty(
      "data",
    );
    expect(await read({ jwt: { token: sign("other"), role: "deploy", mount: "ci" } }, {})).toMatchObject({
      code: "vault-login-failed",
    });
    expect(await countTokens()).toBe(before);
  });

  test.each<[PlainObject, string, string]>([
    [{ path: "app/none" }, "vault-secret-not-found", 'There is no secret "app/none"'],
    [{ path: "data/app/db" }, "vault-secret-not-found", 'must not include the mount or "data/"'],
    [{ version: 9 }, "vault-secret-not-found", "no version 9 of"],
    [{ mount: "none" }, "vault-secret-not-found", "The mount was not found"],
    [{ path: "app/old" }, "vault-secret-deleted", "vault kv undelete -mount=secret -versions=3 app/old"],
    [{ path: "app/old", version: 1 }, "vault-secret-deleted", "was destroyed"],
    [{ mount: "legacy" }, "vault-mount-unsupported", "KV version 1"],
    [{ mount: "cubbyhole" }, "vault-mount-unsupported", "is not a KV secrets engine"],
    [
      { approle: { role_id: "a", secret_id: "b", mount: null } },
      "vault-login-failed",
      "invalid role or secret ID",
    ],
  ])("explains the failure for %j", async (settings, code, detail) => {
    expect(await read(settings)).toMatchObject({ code, detail: expect.stringContaining(detail) });
  });

  test("names the missing capability, and revokes the token after the failure", async () => {
    const before = await countTokens();
    expect(await read({ approle, path: "other" })).toMatchObject({
      code: "vault-permission-denied",
      detail: expect.stringContaining('"read" capability on secret/data/other'),
    });
    expect(await countTokens()).toBe(before);
  });

  test("with -no-exec, contacts only the server in VAULT_ADDR, and with -untrusted none", async () => {
    const program = await bundleProgram();
    writeFileSync(
      join(home, "main.tf"),
      `ephemeral "conn3x_vault_secret" "a" {\naddress = "${vault.address}"\npath = "app/db"\n}
      provider "conn3x" {\nssh {\npassword = ephemeral.conn3x_vault_secret.a.data.password\n}\n}`,
    );
    const plan = async (flag: string, VAULT_ADDR: string) => {
      vault.takeRequests();
      const { status, stderr } = await program.run(["plan", flag], {
        cwd: home,
        env: { VAULT_ADDR, VAULT_TOKEN: rootToken },
      });
      return [status, stderr.includes("Vault access not allowed"), vault.takeRequests()];
    };
    expect(await plan("-no-exec", "https://vault.test")).toEqual([1, true, []]);
    expect(await plan("-untrusted", vault.address)).toEqual([0, false, []]);
    expect(await plan("-no-exec", `${vault.address}/`)).toEqual([0, false, ["secret/data/app/db"]]);
  }, 120_000);

  test("reports a sealed server", async () => {
    await vault.call("PUT", "sys/seal");
    expect(await read()).toMatchObject({ code: "vault-sealed" });
    expect(await read({ approle })).toMatchObject({ code: "vault-sealed" });
  });
});
