/** @module Tests connections to real hosts through bastion blocks, ProxyJump and proxy commands. */
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { script } from "../../../src/host/shell/script.ts";
import type { HostError } from "../../../src/host/ssh/host-error.ts";
import type { SshLoginSettings } from "../../../src/host/ssh/login/login.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import type { SessionPool } from "../../../src/host/ssh/session.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { checkLabRequirements } from "../../support/lab/available.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";

const lab = labHosts(2);
const bastion = () => lab.hosts[0];
const target = () => lab.hosts[1];

let directory: string;
let innerKey: string;
let pools: SessionPool[] = [];

type LoginOverrides = { [K in keyof SshLoginSettings]?: SshLoginSettings[K] | undefined };
function login(changes: LoginOverrides): SshLoginSettings {
  const { keyFile, knownHostsFile } = lab.lab;
  return resolveLogin({
    host: "target",
    user: "deploy",
    privateKeyFile: keyFile,
    knownHostsFile,
    agent: false,
    sshConfigFile: "none",
    ...changes,
    address: changes.address ?? target().address,
  });
}

/**
 * Logs in and returns the fields of `SSH_CONNECTION` (client, client port, server, server port), followed by the user.
 */
async function queryConnection(settings: SshLoginSettings): Promise<string[]> {
  const pool = createSessionPool();
  pools.push(pool);
  const { stdout } = await pool.session(settings).query(script`echo $SSH_CONNECTION $(id -un)`);
  return stdout.toString().trim().split(" ");
}

const expectFailure = (work: Promise<unknown>): Promise<HostError> =>
  work.then(
    () => expect.fail("this should have failed"),
    (error: HostError) => error,
  );

async function config(text: string): Promise<{ sshConfigFile: string }> {
  const sshConfigFile = join(directory, `config-${Math.random()}`);
  const head = `IdentityFile ${lab.lab.keyFile}\nUserKnownHostsFile ${join(directory, "known_hosts")}\n`;
  await writeFile(sshConfigFile, `${text}\nHost *\n${head}`);
  return { sshConfigFile };
}

/** Unsets the login's own settings, so that only ssh_config applies. */
const plain = { user: undefined, privateKeyFile: undefined, knownHostsFile: undefined };

beforeAll(async () => {
  if (checkLabRequirements() !== undefined) return;
  directory = await mkdtemp(join(tmpdir(), "conn3x-bastions-"));
  // Start a second sshd with its own host key on the bastion's loopback interface, where only the bastion can reach it.
  await bastion().must(
    `ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/inner_key
     cat >/etc/ssh/inner_config
     /usr/sbin/sshd -f /etc/ssh/inner_config`,
    "ListenAddress 127.0.0.1\nPort 2022\nHostKey /etc/ssh/inner_key\nPidFile /run/inner.pid\nUsePAM yes\n",
  );
  innerKey = (await bastion().must("cut -d' ' -f1,2 /etc/ssh/inner_key.pub")).trim();
  const known = await readFile(lab.lab.knownHostsFile, "utf8");
  await writeFile(join(directory, "known_hosts"), `${known}inner-alias ${innerKey}\n`);
});
afterEach(async () => {
  await Promise.all(pools.map((pool) => pool.close()));
  pools = [];
});
afterAll(async () => {
  if (directory) await rm(directory, { recursive: true });
});

/** Counts the SSH sessions of `deploy` on the bastion. */
const sessionsOnBastion = async (): Promise<number> =>
  Number(await bastion().must("pgrep -c -f '^sshd: deploy$'; true"));

describeLab("a bastion", () => {
  test("is the source of the connection, with a bastion block and with proxy_jump", async () => {
    const { address } = bastion();
    expect((await queryConnection(login({ bastions: [{ address }] })))[0]).toBe(address);
    expect((await queryConnection(login({ proxyJump: `plain@${address}:22` })))[0]).toBe(address);
    expect((await queryConnection(login({ proxyJump: `ssh://${address}` })))[0]).toBe(address);
    expect((await queryConnection(login({})))[0]).not.toBe(address);
  });

  test("uses one connection for all sessions behind it and closes it with the pool", async () => {
    const before = await sessionsOnBastion();
    const pool = createSessionPool();
    const bastions = [{ address: bastion().address }];
    const sessions = ["deploy", "plain", "root"].map((user) =>
      pool.session(login({ user, bastions: [{ ...bastions[0]!, user: "deploy" }] })),
    );
    await Promise.all(sessions.map((session) => session.query(script`true`)));
    expect(await sessionsOnBastion()).toBe(before + 1);
    await pool.close();
    await expect.poll(sessionsOnBastion).toBe(before);
  });

  test("can be chained with other bastions", async () => {
    const inner = { address: "127.0.0.1", port: 2022, hostKey: innerKey };
    const bastions = [{ address: bastion().address }, inner];
    expect((await queryConnection(login({ bastions })))[0]).toBe(bastion().address);
    expect(
      (
        await queryConnection(
          login({ address: "127.0.0.1", port: 2022, hostKey: innerKey, bastions: bastions.slice(0, 1) }),
        )
      )[3],
    ).toBe("2022");
  });

  test("is named in errors about its host key, a refused login and an unreachable target", async () => {
    const { address } = bastion();
    const unknown = await expectFailure(
      queryConnection(login({ bastions: [{ address, knownHostsFile: join(directory, "nothing") }] })),
    );
    expect(unknown).toMatchObject({ code: "host_key_unknown", host: "target" });
    expect(unknown.advice).toContain("in its bastion block");
    expect(unknown.message).toContain(
      `Cannot reach target through its jump host: The host key of ${address} is unknown`,
    );
    const changed = await expectFailure(
      queryConnection(login({ bastions: [{ address, hostKey: innerKey }] })),
    );
    expect(changed).toMatchObject({ code: "host_key_changed", hostDown: true });
    expect(changed.message).toContain(
      `Cannot reach target through its jump host: ${address} presented the host key`,
    );
    const refused = await expectFailure(queryConnection(login({ bastions: [{ address, user: "nobody" }] })));
    expect(refused).toMatchObject({ code: "login_refused", hostDown: true });
    expect(refused.message).toBe(
      `Cannot reach target through its jump host: ${address} refused the login as nobody`,
    );
    const nothing = await expectFailure(
      queryConnection(login({ address: "127.0.0.1", port: 9, bastions: [{ address }] })),
    );
    expect(nothing).toMatchObject({ code: "unreachable", hostDown: true });
    expect(nothing.message).toContain(`${address} could not connect to 127.0.0.1 port 9`);
  });

  test("is reported if it disables TCP forwarding", async () => {
    await bastion().must(
      "echo 'AllowTcpForwarding no' >/etc/ssh/sshd_config.d/zz-forward.conf; systemctl reload ssh; sleep 0.3",
    );
    const error = await expectFailure(queryConnection(login({ bastions: [{ address: bastion().address }] })));
    await bastion().must("rm /etc/ssh/sshd_config.d/zz-forward.conf; systemctl reload ssh; sleep 0.3");
    expect(error).toMatchObject({ code: "unreachable" });
    expect(error.advice).toContain("AllowTcpForwarding");
  });

  test("fails running commands when its connection is lost, and the next request reconnects", async () => {
    const pool = createSessionPool();
    pools.push(pool);
    const session = pool.session(login({ bastions: [{ address: bastion().address }] }));
    await session.query(script`true`);
    const running = expectFailure(session.run({ script: "sleep 10" }));
    await new Promise((later) => setTimeout(later, 300));
    await bastion().must("pkill -9 -f '^sshd: deploy'; true");
    expect(await running).toMatchObject({ code: "lost", started: true });
    expect((await session.query(script`echo again`)).stdout.toString()).toBe("again\n");
  });
});

describeLab("ProxyJump in ssh_config", () => {
  test("resolves each jump host with its own settings", async () => {
    const settings = await config(`
Host target
  HostName ${target().address}
  User plain
  ProxyJump inner
Host inner
  HostName 127.0.0.1
  Port 2022
  User deploy
  HostKeyAlias inner-alias
  ProxyJump outer
Host outer
  HostName ${bastion().address}
  User deploy`);
    const [from, , , , user] = await queryConnection(login({ address: "target", ...plain, ...settings }));
    expect([from, user]).toEqual([bastion().address, "plain"]);
    const direct = await expectFailure(
      queryConnection(login({ address: "target", ...plain, ...settings, proxyJump: "outer,none-such" })),
    );
    expect(direct.message).toContain("none-such");
  });

  test("reports a loop if a wildcard matches the jump host, unless that host sets ProxyJump none", async () => {
    const { address } = bastion();
    const all = `Host *\n  ProxyJump deploy@jump:22\n`;
    const jump = `Host jump\n  HostName ${address}\n`;
    const aim = `Host target\n  HostName ${target().address}\n  User deploy\n`;
    const good = await config(`${aim}${jump}  ProxyJump none\n${all}`);
    expect((await queryConnection(login({ address: "target", ...plain, ...good })))[0]).toBe(address);
    const bad = await expectFailure(
      queryConnection(login({ address: "target", ...plain, ...(await config(aim + jump + all)) })),
    );
    expect(bad).toMatchObject({ code: "login_settings" });
    expect(bad.message).toBe(
      `The jump hosts for jump form a loop: deploy@${target().address}:22 via deploy@${address}:22 via deploy@${address}:22`,
    );
    const growing = await expectFailure(
      queryConnection(login({ address: "target", ...plain, ...(await config("ProxyJump %h-x\n")) })),
    );
    expect(growing).toMatchObject({ code: "login_settings" });
  });
});

describeLab("a proxy command", () => {
  const ssh = (): string =>
    `ssh -F none -i ${lab.lab.keyFile} -o UserKnownHostsFile=${lab.lab.knownHostsFile} -W '[%h]:%p' deploy@${bastion().address}`;

  test("carries the connection, from the login or from ssh_config", async () => {
    expect((await queryConnection(login({ proxyCommand: ssh() })))[0]).toBe(bastion().address);
    const settings = await config(
      `Host target\n  HostName ${target().address}\n  User deploy\n  ProxyCommand ${ssh()}`,
    );
    expect((await queryConnection(login({ address: "target", ...plain, ...settings })))[0]).toBe(
      bastion().address,
    );
  });

  test("is reported with its output when it fails or times out", async () => {
    const error = await expectFailure(
      queryConnection(login({ proxyCommand: "sh -c 'echo no way >&2; exit 3'" })),
    );
    expect(error).toMatchObject({ code: "unreachable", hostDown: true });
    expect(error.message).toBe(
      "The proxy command for target failed: it exited with status 3. Output: no way",
    );
    const silent = await expectFailure(
      queryConnection(login({ proxyCommand: "sleep 61", connectTimeout: 1 })),
    );
    expect(silent.message).toContain("did not finish the key exchange within 1 s");
    expect(
      (await expectFailure(queryConnection(login({ proxyCommand: "/no/such/program" })))).message,
    ).toContain("status 127");
  });
});
