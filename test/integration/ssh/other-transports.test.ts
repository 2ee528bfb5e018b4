import { spawnSync } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { script } from "../../../src/host/shell/script.ts";
import type { HostError } from "../../../src/host/ssh/host-error.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import {
  type ContractHost,
  describeTransportContract,
} from "../../../src/host/ssh/testing/transport-contract.ts";
import { createTransport } from "../../../src/host/ssh/transport/choose-transport.ts";
import { createLocalTransport } from "../../../src/host/ssh/transport/local-transport.ts";
import { createOpensshTransport } from "../../../src/host/ssh/transport/openssh-transport.ts";

describeTransportContract("local", async () => ({
  transport: createLocalTransport(),
  login: resolveLogin({ address: "localhost", transport: "local" }),
  close: async () => {},
}));

describeTransportContract("exec_command", async () => ({
  transport: createTransport(),
  login: resolveLogin({ address: "box", execCommand: ["env", "NAME=%h"] }),
  close: async () => {},
}));

it.each([
  ["/no/such/directory", "unset"],
  ["/", "/"],
])("exec_command turns TMPDIR=%s into %s", async (directory, expected) => {
  const pool = createSessionPool();
  const session = pool.session(resolveLogin({ address: "box", execCommand: ["env", `TMPDIR=${directory}`] }));
  const run = await session.run({ script: "printenv TMPDIR || echo unset" });
  await pool.close();
  expect(run.stdout.toString()).toBe(`${expected}\n`);
});

it("returns the output that arrives long after the exit status", async () => {
  // sshd reports the status at once, while the output may wait behind the traffic of other channels.
  const delay = 'while IFS= read -r line; do [ "$line" != late ] || sleep 1; printf "%s\\n" "$line"; done';
  const execCommand = ["bash", "-c", `exec "$@" > >(${delay})`, "bash"];
  const pool = createSessionPool();
  const run = await pool
    .session(resolveLogin({ address: "box", execCommand }))
    .run({ script: "echo late; exit 3" });
  await pool.close();
  expect([run.status, run.stdout.toString()]).toEqual([3, "late\n"]);
});

it.each([
  ["exec_command", { address: "box", execCommand: ["env"] }],
  ["the local transport", { address: "localhost", transport: "local" }],
] as const)("%s passes on the environment without the controller's secrets", async (_, login) => {
  const secrets = `TF_VAR_token TF_CLI_ARGS TF_CLI_ARGS_apply TF_ENCRYPTION TF_HTTP_PASSWORD TF_TOKEN_example_com
    TF_HTTP_CLIENT_PRIVATE_KEY_PEM PG_CONN_STR PGPASSWORD AWS_SSE_CUSTOMER_KEY SOPS_AGE_KEY SOPS_AGE_KEY_CMD VAULT_TOKEN
    BAO_TOKEN CONN3X_HISTORY_PASSPHRASE CONN3X_WEBHOOK_URL TEMPORAL_API_KEY TEMPORAL_TLS_CLIENT_KEY_DATA`;
  const needed = ["AWS_SECRET_ACCESS_KEY", "DOCKER_HOST", "KUBECONFIG", "SSH_AUTH_SOCK", "VAULT_ADDR"];
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const name of [...secrets.split(/\s+/), ...needed]) vi.stubEnv(name, "canary");
  const pool = createSessionPool();
  const run = await pool.session(resolveLogin(login)).run({ script: "env" });
  await pool.close();
  const inherited = run.stdout.toString().match(/^\w+(?==canary$)/gm);
  expect(inherited?.sort()).toEqual(needed);
});

async function opensshHost(): Promise<ContractHost> {
  const host = await startDemoHost();
  const directory = await mkdtemp(join(tmpdir(), "conn3x-openssh-"));
  const privateKeyFile = join(directory, "key");
  await writeFile(privateKeyFile, host.privateKey, { mode: 0o600 });
  const { privateKey: _text, ...login } = host.login;
  return {
    transport: createOpensshTransport(),
    login: resolveLogin({ ...login, privateKeyFile, transport: "openssh", sshConfigFile: "none" }),
    async close() {
      await host.close();
      await rm(directory, { recursive: true });
    },
  };
}

describe.skipIf(spawnSync("ssh", ["-V"]).error !== undefined)("with the system's ssh", () => {
  describeTransportContract("openssh", opensshHost, { exitWithStreams: true, signals: false });

  it("runs queries and commands in a session", async () => {
    const host = await opensshHost();
    const pool = createSessionPool();
    const session = pool.session({ ...host.login, connectTimeout: 20 });
    expect((await session.query(script`echo in`)).stdout.toString()).toBe("in\n");
    const run = await session.run({ script: "cat; exit 3", stdin: Buffer.from("x\0y") });
    expect([run.status, run.stdout.toString()]).toEqual([3, "x\0y"]);
    await pool.close();
    await host.close();
  });

  it("distinguishes host key, login and connection errors", async () => {
    const host = await opensshHost();
    const failure = (changes: object): Promise<HostError> =>
      host.transport.connect({ ...host.login, ...changes }, new AbortController().signal).then(
        () => expect.fail("this should have failed"),
        (error: HostError) => error,
      );
    const other = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIIe50CaxqwFPkXASXUuHdYV2p1r3zK285Edg7XXBnUx6";
    expect(await failure({ hostKey: other })).toMatchObject({ code: "host_key_changed" });
    expect(await failure({ hostKey: undefined, knownHostsFile: "/nothing", defaulted: [] })).toMatchObject({
      code: "host_key_unknown",
    });
    expect(await failure({ privateKeyFile: "/no/such/key" })).toMatchObject({ code: "login_refused" });
    expect(await failure({ port: 1, defaulted: [] })).toMatchObject({ code: "unreachable" });
    expect(await failure({ privateKey: "x" })).toMatchObject({ code: "login_settings" });
    await host.close();
  });
});

describe("an address", () => {
  it.each([
    ["deploy@web1", 'Set user = "deploy" and address = "web1".'],
    ["web1:2222", 'Set port = 2222 and address = "web1".'],
    ["[2001:db8::1]:2222", 'Set port = 2222 and address = "2001:db8::1".'],
    ["[2001:db8::1]", 'Set address = "2001:db8::1".'],
    [
      "ssh://web1",
      "Set address to the host name only, and use the port and user settings for the other parts.",
    ],
    ["", "Set address to a host name or IP address."],
  ])("is rejected with advice if it is not a plain host name or IP address: %s", async (address, advice) => {
    const work = createTransport().connect(resolveLogin({ address }), new AbortController().signal);
    await expect(work).rejects.toMatchObject({ code: "login_settings", advice });
  });
});
