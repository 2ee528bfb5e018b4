/** @module Tests frozen, dropped, killed and refused connections to real hosts, and files that cannot be written. */
import { afterAll, afterEach, describe, expect, onTestFinished, test } from "vitest";
import { raw, script } from "../../../src/host/shell/script.ts";
import type { HostError } from "../../../src/host/ssh/host-error.ts";
import type { SshLoginSettings } from "../../../src/host/ssh/login/login.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import type { Session, SessionPool } from "../../../src/host/ssh/session.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { stallingRelay } from "../../support/lab/relay.ts";
import { findFirstSettled } from "../../support/timing.ts";

const lab = labHosts(2);
const host = () => lab.hosts[0];

let pools: SessionPool[] = [];
function connect(more: Partial<SshLoginSettings> = {}): Session {
  const pool = createSessionPool();
  pools.push(pool);
  const { address, name } = host();
  const { keyFile, knownHostsFile } = lab.lab;
  const settings = {
    address,
    host: name,
    user: "deploy",
    privateKeyFile: keyFile,
    knownHostsFile,
    agent: false,
  };
  return pool.session(resolveLogin({ ...settings, become: true, ...more }));
}
afterEach(async () => {
  await Promise.all(pools.map((pool) => pool.close()));
  pools = [];
});

const expectFailure = (work: Promise<unknown>): Promise<HostError> =>
  work.then(
    () => expect.fail("this should have failed"),
    (error: HostError) => error,
  );
const pause = (milliseconds: number): Promise<void> =>
  new Promise((later) => setTimeout(later, milliseconds));

describeLab("a frozen sshd", () => {
  afterEach(() => host().thaw());

  test("fails the login at the connect timeout", async () => {
    await host().freeze();
    const work = expectFailure(connect({ connectTimeout: 2 }).query(script`true`));
    expect((await work).message).toContain("within 2 s");
    expect(await work).toMatchObject({ code: "unreachable", hostDown: true, started: false });
  });

  test("is detected by keep-alive messages during queries, commands and uploads", async () => {
    const session = connect({ keepalive: 1 });
    await session.query(script`true`);
    const running = expectFailure(session.run({ script: "sleep 20" }));
    await pause(500);
    await host().freeze();
    const asked = expectFailure(session.query(script`echo fact`));
    const writing = expectFailure(
      session.put({ path: "/root/f", content: Buffer.alloc(300_000), follow: true }),
    );
    const work = Promise.all([running, asked, writing]);
    const errors = await work;
    expect(errors[1].message).toContain("keep-alive messages for 4 s");
    expect(errors.map(({ code }) => code)).toEqual(["lost", "lost", "lost"]);
    expect(errors.map(({ started }) => started)).toEqual([true, true, false]);
    await host().thaw();
    expect((await session.query(script`echo again`)).stdout.toString()).toBe("again\n");
  });

  test("does not lead to a claim that a timed-out command was stopped", async () => {
    const session = connect({ keepalive: 30 });
    await session.query(script`true`);
    const running = expectFailure(session.run({ script: "sleep 20", timeout: 1 }));
    await pause(500);
    await host().freeze();
    const error = await running;
    expect(error).toMatchObject({ code: "timeout", started: true });
    expect(error.message).toContain("the host sent no result");
    expect(error.message).not.toContain("was stopped");
  });

  test("does not delay the end of a run", async () => {
    const session = connect();
    await session.query(script`true`);
    const asked = expectFailure(session.query(script`sleep 5`));
    await pause(200);
    await host().freeze();
    await pools[0]!.close();
    expect(await asked).toMatchObject({ code: "closed", started: true });
  });

  test("does not block other hosts", async () => {
    const other = lab.hosts[1];
    await host().freeze();
    const frozen = expectFailure(connect({ connectTimeout: 5 }).query(script`true`));
    const work = connect({ address: other.address, host: other.name }).query(script`true`);
    expect(await findFirstSettled({ frozen, work })).toBe("work");
    expect((await work).status).toBe(0);
    expect(await frozen).toMatchObject({ code: "unreachable" });
  });
});

describeLab("a disconnected host", () => {
  afterEach(() => host().mend());

  test("is detected by keep-alive messages and is usable again once it is back", async () => {
    const session = connect({ keepalive: 1, connectTimeout: 3 });
    await session.query(script`true`);
    await host().cut();
    const work = expectFailure(session.query(script`true`));
    expect((await work).message).toContain("keep-alive messages for 4 s");
    expect(await work).toMatchObject({ code: "lost" });
    expect(await expectFailure(session.query(script`true`))).toMatchObject({ code: "unreachable" });
    await host().mend();
    await session.reset!();
    expect((await session.query(script`echo back`)).stdout.toString()).toBe("back\n");
  });
});

describeLab("a killed connection", () => {
  const killSessions = (): Promise<string> => host().must("pkill -9 -f '^sshd: deploy'; true");

  test("fails running requests as already started, and the next request reconnects", async () => {
    const session = connect();
    await session.query(script`true`);
    const work = [
      expectFailure(session.query(script`sleep 3`)),
      expectFailure(session.run({ script: "sleep 3" })),
    ];
    await pause(500);
    await killSessions();
    for (const error of await Promise.all(work)) expect(error).toMatchObject({ code: "lost", started: true });
    expect((await session.query(script`id -un`)).stdout.toString()).toBe("root\n");
  });

  test("leaves the old file intact and no temporary file after a partial upload", async () => {
    await host().must("mkdir -p /srv/cut; echo old >/srv/cut/f");
    const relay = await stallingRelay(host(), 1_000_000);
    onTestFinished(relay.close);
    const session = connect({ address: relay.address, port: relay.port, hostKey: host().hostKey });
    await session.query(script`true`);
    const work = expectFailure(
      session.put({ path: "/srv/cut/f", content: Buffer.alloc(4_000_000, 1), follow: true }),
    );
    await expect.poll(() => host().must("ls -A /srv/cut | grep -c conn3x; true")).toBe("1\n");
    await killSessions();
    expect(await work).toMatchObject({ code: "lost", started: true });
    await expect.poll(() => host().must("ls -A /srv/cut; cat /srv/cut/f")).toBe("f\nold\n");
  });
});

describeLab("a reboot", () => {
  test("drops the connection, and the session works again after a reset", async () => {
    const session = connect();
    const before = (await session.query(script`cat /proc/sys/kernel/random/boot_id`)).stdout.toString();
    await host().reboot();
    await session.reset!();
    expect((await session.query(script`cat /proc/sys/kernel/random/boot_id`)).stdout.toString()).not.toBe(
      before,
    );
  });
});

describeLab("a restrictive sshd", () => {
  const sshd = (settings: string): Promise<string> =>
    host().must(
      "cat >/etc/ssh/sshd_config.d/zz-test.conf; systemctl reset-failed ssh; systemctl restart ssh",
      settings,
    );
  afterAll(() => sshd(""));

  test.each([1, 2, 3])("runs concurrent commands with MaxSessions %i", async (limit) => {
    await sshd(`MaxSessions ${limit}\n`);
    const session = connect();
    const answers = await Promise.all([
      session.query(script`echo fact`),
      ...[1, 2, 3, 4, 5].map((i) => session.run({ script: `sleep 0.2; echo ${i}` })),
    ]);
    expect(answers.map(({ stdout }) => stdout.toString())).toEqual([
      "fact\n",
      "1\n",
      "2\n",
      "3\n",
      "4\n",
      "5\n",
    ]);
    expect((await session.query(script`echo again`)).stdout.toString()).toBe("again\n");
  });

  test("runs 15 concurrent commands with the default limits", async () => {
    await sshd("");
    const session = connect();
    await session.query(script`true`);
    const numbers = Array.from({ length: 15 }, (_, i) => i);
    const answers = await Promise.all(numbers.map((i) => session.run({ script: `sleep 0.5; echo ${i}` })));
    expect(answers.map(({ stdout }) => stdout.toString())).toEqual(numbers.map((i) => `${i}\n`));
  });

  test("retries connections that MaxStartups drops", async () => {
    await sshd("MaxStartups 1:100:1\n");
    const names = await Promise.all([1, 2, 3, 4].map(() => connect().query(script`id -un`)));
    expect(names.map(({ stdout }) => stdout.toString())).toEqual(Array(4).fill("root\n"));
  });

  test("negotiates the known host key among several, and rejects a changed key", async () => {
    const key = "/etc/ssh/ssh_host_ed25519_key";
    await host().must("rm -f /etc/ssh/other_key; ssh-keygen -q -t rsa -N '' -f /etc/ssh/other_key");
    await sshd(`HostKey /etc/ssh/other_key\nHostKey ${key}\n`);
    expect((await connect().query(script`echo in`)).stdout.toString()).toBe("in\n");
    await host().must(`cp -p ${key} /root/kept; rm ${key}; ssh-keygen -q -t ed25519 -N '' -f ${key}`);
    await sshd("");
    try {
      const error = await expectFailure(connect().query(script`true`));
      expect(error).toMatchObject({ code: "host_key_changed", hostDown: true });
      const print = (await host().must(`ssh-keygen -lf ${key}`)).split(" ")[1]!;
      expect(error.message).toContain(print);
      expect(error.message).toContain(lab.lab.knownHostsFile);
    } finally {
      await host().must(`cp -p /root/kept ${key}; rm ${key}.pub`);
      await sshd("");
    }
  });

  test.each([
    [
      "a password only",
      "PubkeyAuthentication no\nPasswordAuthentication yes\nKbdInteractiveAuthentication no\n",
    ],
    [
      "keyboard-interactive only",
      "PubkeyAuthentication no\nPasswordAuthentication no\nKbdInteractiveAuthentication yes\n",
    ],
    [
      "a key and a password",
      "AuthenticationMethods publickey,keyboard-interactive\nKbdInteractiveAuthentication yes\n",
    ],
  ])("authenticates after a banner with %s", async (_name, settings) => {
    await host().must("echo 'deploy:open sesame' | chpasswd; echo 'Authorised users only' >/etc/issue.ssh");
    await sshd(`Banner /etc/issue.ssh\nUsePAM yes\n${settings}`);
    expect((await connect({ password: "open sesame" }).query(script`echo in`)).stdout.toString()).toBe(
      "in\n",
    );
    const error = await expectFailure(
      connect({ password: "open barley", connectTimeout: 20 }).query(script`true`),
    );
    expect(error).toMatchObject({ code: "login_refused" });
    expect(error.message + error.advice).not.toContain("barley");
  });

  test("reports a ForceCommand", async () => {
    await sshd('Match User plain\n  ForceCommand echo "forced: $SSH_ORIGINAL_COMMAND"\n');
    const error = await expectFailure(connect({ user: "plain", become: false }).query(script`true`));
    expect(error).toMatchObject({ code: "no_shell", message: expect.stringContaining("forced") });
  });

  test("lists the offered keys and the accepted methods when the login is refused", async () => {
    await sshd("");
    await host().must("mkdir -p /root/x && rm -f /root/x/k && ssh-keygen -q -t ed25519 -N '' -f /root/x/k");
    const privateKey = await host().must("cat /root/x/k");
    const print = (await host().must("ssh-keygen -lf /root/x/k")).split(" ")[1]!;
    const { privateKeyFile: _named, ...login } = connect().login;
    const pool = createSessionPool();
    pools.push(pool);
    const error = await expectFailure(pool.session({ ...login, privateKey }).query(script`true`));
    expect(error).toMatchObject({ code: "login_refused", hostDown: true });
    expect(error.advice).toContain(print);
    expect(error.advice).toMatch(/accepts: .*publickey/);
  });
});

describeLab("writing a file", () => {
  const content = Buffer.from("new");
  const refusedAt = async (
    path: string,
    more: { content?: Buffer; login?: Partial<SshLoginSettings> } = {},
  ): Promise<HostError> => {
    const error = await expectFailure(
      connect(more.login).put({ path, content: more.content ?? content, follow: true }),
    );
    expect(error).toMatchObject({ code: "write", hostDown: false });
    expect(error.message).toContain(path);
    return error;
  };

  test("fails on a read-only file system", async () => {
    await host().must(
      "mkdir -p /mnt/ro; mount -t tmpfs none /mnt/ro; echo old >/mnt/ro/f; mount -o remount,ro /mnt/ro",
    );
    expect((await refusedAt("/mnt/ro/f")).message).toContain("Read-only file system");
    expect(await host().must("cat /mnt/ro/f; ls -A /mnt/ro; umount /mnt/ro")).toBe("old\nf\n");
  });

  describe("on a full disk", () => {
    test.each([20_000, 200_000])("fails and keeps the old file when writing %i bytes", async (size) => {
      await host().must(
        "mkdir -p /mnt/full; mount -t tmpfs -o size=16k none /mnt/full; echo old >/mnt/full/f",
      );
      const error = await refusedAt("/mnt/full/f", { content: Buffer.alloc(size, "x") });
      expect(error.message).toContain("No space left on device");
      expect(await host().must("cat /mnt/full/f; ls -A /mnt/full; umount /mnt/full")).toBe("old\nf\n");
    });
  });

  test("fails if the file is a mount point, unless it is written in place", async () => {
    await host().must(
      "echo inner >/srv/inner; echo outer >/srv/mounted; mount --bind /srv/inner /srv/mounted",
    );
    expect((await refusedAt("/srv/mounted")).message).toContain("mount point");
    await connect().put({
      path: "/srv/mounted",
      content: Buffer.from("over\n"),
      follow: true,
      inPlace: true,
    });
    expect(await host().must("cat /srv/inner; echo inner >/srv/inner")).toBe("over\n");
    expect(
      await host().must(
        "cat /srv/mounted; ls -A /srv | grep -c conn3x; umount /srv/mounted; cat /srv/mounted",
      ),
    ).toBe("inner\n0\nouter\n");
  });

  test("fails if the file is immutable", async () => {
    await host().must("mkdir -p /mnt/imm; mount -t tmpfs none /mnt/imm; echo old >/mnt/imm/f");
    if ((await host().exec("chattr +i /mnt/imm/f")).status !== 0) return;
    expect((await refusedAt("/mnt/imm/f")).message).toContain("Operation not permitted");
    expect(await host().must("cat /mnt/imm/f; ls -A /mnt/imm; chattr -i /mnt/imm/f; umount /mnt/imm")).toBe(
      "old\nf\n",
    );
  });

  test("fails without write permission", async () => {
    expect((await refusedAt("/etc/motd", { login: { become: false } })).message).toContain(
      "Permission denied",
    );
    expect(await host().must("ls -A /etc | grep -c conn3x; true")).toBe("0\n");
  });

  test("fails if the existing owner cannot be preserved", async () => {
    await host().must("mkdir -p /srv/open; chmod 777 /srv/open; echo root >/srv/open/f");
    expect((await refusedAt("/srv/open/f", { login: { become: false } })).message).toContain(
      "Operation not permitted",
    );
    expect(await host().must("cat /srv/open/f; ls -A /srv/open")).toBe("root\nf\n");
  });

  test("never makes the temporary file world-readable", async () => {
    await host().must("mkdir -p /srv/watched; chmod 777 /srv/watched");
    const session = connect();
    const seen = session.run({
      script:
        "i=0; while [ $i -lt 400 ]; do stat -c %a /srv/watched/.conn3x-* 2>/dev/null; i=$((i+1)); done | sort -u",
    });
    for (let i = 0; i < 12; i++) {
      await session.put({
        path: "/srv/watched/secret",
        content: Buffer.alloc(20_000, i),
        mode: 0o640,
        owner: "deploy",
        follow: true,
      });
    }
    const modes = (await seen).stdout.toString().trim().split("\n");
    expect(modes).toContain("600");
    expect(modes.every((mode) => ["600", "640"].includes(mode))).toBe(true);
  });
});

describeLab("process arguments", () => {
  test("never contain a request, file content or a script", async () => {
    const session = connect();
    const secret = `secret-${process.pid}`;
    const watch = host().exec("i=0; while [ $i -lt 60 ]; do ps -eo args; i=$((i+1)); done");
    await Promise.all([
      session.query(raw(`sleep 0.2; : ${secret}`)),
      session.run({ script: `sleep 0.3; : ${secret}`, stdin: Buffer.from(secret), timeout: 9 }),
      session.put({ path: "/root/s", content: Buffer.from(secret.repeat(10_000)), follow: true }),
      session.put({ path: "/root/t", content: Buffer.from(secret), follow: true }),
    ]);
    const { stdout } = await watch;
    expect(stdout).toContain("ps -eo args");
    expect(stdout).not.toContain(secret);
  });
});
