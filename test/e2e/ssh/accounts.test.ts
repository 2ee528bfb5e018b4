/** @module Tests logins to restricted accounts: multiple factors, PAM prompts, and expired accounts and passwords. */
import { afterEach, beforeAll, expect, test } from "vitest";
import { raw } from "../../../src/host/shell/script.ts";
import type { HostError } from "../../../src/host/ssh/host-error.ts";
import type { SshLoginSettings, TransportName } from "../../../src/host/ssh/login/login.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import type { Session, SessionPool } from "../../../src/host/ssh/session.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { checkLabRequirements } from "../../support/lab/available.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";

const lab = labHosts(1);
const host = () => lab.hosts[0];
const password = "Old words 47";
let pools: SessionPool[] = [];

type LoginOverrides = { [K in keyof SshLoginSettings]?: SshLoginSettings[K] | undefined };
function connect(user: string, changes: LoginOverrides): Session {
  const pool = createSessionPool();
  pools.push(pool);
  const { knownHostsFile } = lab.lab;
  const base = { host: host().name, user, knownHostsFile, agent: false, sshConfigFile: "none" };
  return pool.session(resolveLogin({ ...base, ...changes, address: host().address }));
}
const queryUser = async (session: Session): Promise<string> =>
  (await session.query(raw("id -un"))).stdout.toString().trim();
const expectFailure = (work: Promise<unknown>): Promise<HostError> =>
  work.then(
    () => expect.fail("this should have failed"),
    (error: HostError) => error,
  );
const sshd = (settings: string): Promise<string> =>
  host().must(
    "cat >/etc/ssh/sshd_config.d/zz-test.conf; systemctl reset-failed ssh; systemctl restart ssh",
    `UsePAM yes\n${settings}`,
  );
const key = (): LoginOverrides => ({ privateKeyFile: lab.lab.keyFile });
const transports: readonly TransportName[] = ["ssh2", "openssh"];

beforeAll(async () => {
  if (checkLabRequirements() !== undefined) return;
  await host().must(
    `for u in both expired forced; do
       useradd -m -s /bin/bash $u
       echo "$u:${password}" | chpasswd
       install -d -m 700 -o $u /home/$u/.ssh
       cp /home/deploy/.ssh/authorized_keys /home/$u/.ssh/
       chown $u /home/$u/.ssh/authorized_keys
     done
     chage -E 1 expired
     chage -d 0 forced`,
  );
});
afterEach(async () => {
  await Promise.all(pools.map((pool) => pool.close()));
  pools = [];
});

describeLab("two-factor authentication", () => {
  test.each([
    "publickey,password",
    "password,publickey",
    "publickey,keyboard-interactive",
    "keyboard-interactive,publickey",
  ])("requires both factors with %s", async (methods) => {
    await sshd(
      `PasswordAuthentication yes\nKbdInteractiveAuthentication yes\nAuthenticationMethods ${methods}\n`,
    );
    for (const transport of transports)
      expect(await queryUser(connect("both", { ...key(), password, transport }))).toBe("both");
    const half = await expectFailure(queryUser(connect("both", key())));
    expect(half).toMatchObject({ code: "login_refused" });
  });
});

describeLab("a restricted account", () => {
  const refusals = async (): Promise<number> =>
    Number(await host().must("journalctl -q -t sshd | grep -c 'account expired has expired'; true"));

  test("reports an expired account after a single attempt", async () => {
    await sshd("");
    for (const transport of transports) {
      const before = await refusals();
      const error = await expectFailure(
        queryUser(connect("expired", { ...key(), transport, connectTimeout: 5 })),
      );
      expect(error).toMatchObject({ code: "unreachable", hostDown: true });
      expect(error.message).toContain("closed the connection during authentication");
      expect(error.message + error.advice).toContain("Your account has expired");
      expect(await refusals()).toBe(before + 1);
    }
  });

  test("reports the server's message for a nologin shell and for /etc/nologin", async () => {
    await sshd("");
    await host().must("usermod -s /usr/sbin/nologin both");
    for (const transport of transports) {
      const error = await expectFailure(queryUser(connect("both", { ...key(), transport })));
      expect(error).toMatchObject({ code: "no_shell" });
      expect(error.message).toMatch(
        /^The account both on web1 has no login shell\. Server message: .*not available/,
      );
    }
    await host().must("usermod -s /bin/bash both");
    for (const pam of ["yes", "no"]) {
      await host().must(
        `echo 'maintenance until noon' >/etc/nologin
         echo UsePAM ${pam} >/etc/ssh/sshd_config.d/zz-test.conf
         systemctl reset-failed ssh; systemctl restart ssh`,
      );
      const error = await expectFailure(queryUser(connect("both", key())));
      expect(error.message).toContain("maintenance until noon");
      expect(error.message).not.toContain("did not start a shell");
    }
    await host().must("rm /etc/nologin");
    await sshd("");
  });

  test("reports an expired password and does not change it", async () => {
    await sshd("");
    for (const transport of transports) {
      const error = await expectFailure(queryUser(connect("forced", { ...key(), transport })));
      expect(error).toMatchObject({ code: "login_refused" });
      expect(error.message).toMatch(
        /^The password of forced on web1 has expired\. Server message: .*Password change required/,
      );
    }
    await sshd("PasswordAuthentication no\nKbdInteractiveAuthentication yes\n");
    const before = await host().must("getent shadow forced");
    const asked = await expectFailure(queryUser(connect("forced", { password })));
    expect(asked.advice).toMatch(/the prompt "You are required to change your password.*Current password:"/);
    expect(asked.advice).not.toContain(password);
    expect(
      await expectFailure(queryUser(connect("forced", { password, transport: "openssh" }))),
    ).toMatchObject({
      code: "login_refused",
    });
    expect(await host().must("getent shadow forced")).toBe(before);
    await sshd("");
  });
});
