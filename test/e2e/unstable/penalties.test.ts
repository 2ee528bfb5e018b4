/** @module Tests Conn3x against sshd's `PerSourcePenalties` with their default values. sshd's own log shows the penalties. */
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { raw } from "../../../src/host/shell/script.ts";
import type { HostError } from "../../../src/host/ssh/host-error.ts";
import type { SshLoginSettings } from "../../../src/host/ssh/login/login.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import type { Session, SessionPool } from "../../../src/host/ssh/session.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { useClientOf } from "./host-client.ts";

describeLab("PerSourcePenalties", () => {
  const lab = labHosts(1);
  lab.useProfile("unstable");
  const host = () => lab.hosts[0];
  const log = "/run/sshd.log";
  /** Restarts sshd with more settings, which clears its penalties and its log. */
  const restart = (settings = "") =>
    host().must(
      `cat >/etc/ssh/sshd_config.d/a.conf; echo 'SSHD_OPTS="-E ${log}"' >/etc/default/ssh
rm -f ${log}; systemctl reset-failed ssh; systemctl restart ssh`,
      `LogLevel VERBOSE\n${settings}\n`,
    );
  const count = async (text: string) => (await host().must(`cat ${log}`)).split(text).length - 1;

  let pool: SessionPool;
  beforeEach(async () => {
    pool = createSessionPool();
    await restart();
  });
  afterEach(() => pool.close());
  const toLogin = (more: Partial<SshLoginSettings>) =>
    resolveLogin({
      address: host().address,
      user: "deploy",
      privateKeyFile: lab.lab.keyFile,
      hostKey: host().hostKey,
      agent: false,
      sshConfigFile: "none",
      ...more,
    });
  /** Returns the effective user's name, or the error. */
  const identify = (session: Session): Promise<string | HostError> =>
    session.query(raw("id -un")).then(
      ({ stdout }) => stdout.toString().trim(),
      (error: HostError) => error,
    );

  describe.each([
    ["the built-in client", "ssh2", false],
    ["the local ssh", "openssh", false],
    ["the host's version of ssh", "openssh", true],
  ] as const)("with %s", (_, transport, usesHostClient) => {
    beforeEach(() => void (usesHostClient && useClientOf(host())));
    const connect = (more: Partial<SshLoginSettings> = {}) => pool.session(toLogin({ transport, ...more }));

    test("a wrong user costs one connection, however many become users there are", async () => {
      const users = ["root", "plain", "nobody", "mail"];
      const sessions = users.map((becomeUser) => connect({ user: "wrong", become: true, becomeUser }));
      for (const result of await Promise.all(sessions.map(identify)))
        expect(result).toMatchObject({ code: "login_refused" });
      expect(await count("Connection from")).toBe(1);
      expect(await identify(connect({ retries: 0 }))).toBe("deploy");
    });

    test("repeated login tests that fail do not block the next one", async () => {
      const session = connect({ retries: 0 });
      await identify(session);
      await host().must("mv ~deploy/.ssh ~deploy/moved");
      try {
        for (let i = 0; i < 4; i++)
          await expect(session.access.logInAgain()).rejects.toMatchObject({ code: "login_refused" });
      } finally {
        await host().must("mv ~deploy/moved ~deploy/.ssh");
      }
      expect(await session.access.logInAgain()).toMatchObject({ status: 0 });
    });

    test("the polls of a host that does not permit logins yet are not blocked", async () => {
      const session = connect({ retries: 0 });
      await host().must("echo booting >/run/nologin");
      try {
        for (let i = 0; i < 4; i++) {
          expect(await identify(session)).toMatchObject({
            message: expect.stringContaining("authentication"),
          });
          await session.reset();
        }
      } finally {
        await host().must("rm /run/nologin");
      }
      expect(await identify(session)).toBe("deploy");
    });

    test("the error of a blocked address names the penalty, and a longer connect_timeout outlasts it", async () => {
      await restart("PerSourcePenalties authfail:4 invaliduser:4 min:1");
      await identify(connect({ user: "wrong" }));
      await expect.poll(() => count("active penalty")).toBe(1);
      expect(await identify(connect({ connectTimeout: 1 }))).toMatchObject({
        code: "unreachable",
        advice: expect.stringMatching(/PerSourcePenalties.*connect_timeout = 60/),
      });
      expect(await identify(connect({ connectTimeout: 60 }))).toBe("deploy");
    });
  });

  test("logins with the fingerprint of an RSA host key search for its type only once", async () => {
    const fingerprint = await host().must(`cd /etc/ssh
for type in ecdsa rsa; do ssh-keygen -qt $type -N '' -f $type; done; ssh-keygen -lf rsa | cut -d' ' -f2`);
    await restart("HostKey /etc/ssh/ecdsa\nHostKey /etc/ssh/rsa");
    const session = pool.session(toLogin({ hostKey: fingerprint.trim(), retries: 0 }));
    for (let i = 0; i < 12; i++) await session.access.logInAgain();
    expect(await count("Connection from")).toBe(2 + 12);
  });

  test("a run that tests several logins earns no penalty", async () => {
    onTestFinished(async () => void (await host().must("rm -f /etc/sudoers.d/extra")));
    const { run } = createCircuitFixture(
      lab,
      `step "group" {
  user {
    name   = "deploy"
    groups = ["mail"]
  }
}
step "sudo" {
  file {
    path    = "/etc/sudoers.d/extra"
    content = "deploy ALL=(mail) NOPASSWD: ALL\\n"
    mode    = "0440"
  }
}
step "port" {
  wait_for { port = 22 }
}`,
    );
    await run("apply -auto-approve");
    expect(await count("Accepted publickey")).toBeGreaterThan(2);
    expect(await count("penalty")).toBe(0);
  });
});
