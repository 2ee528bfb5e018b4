/** @module A fixture for steps that change the objects which a login depends on. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { afterEach, beforeAll, expect } from "vitest";
import type { PlainObject } from "../../../src/values/plain-data.ts";
import { createKindFixture } from "../kind-fixture.ts";

export const keys = "/home/deploy/.ssh/authorized_keys";
export const dropIn = "/etc/ssh/sshd_config.d/a.conf";
const guardCodes = ["login-access-removed", "guarded-file-rejected", "access-not-verified"];
export const [lockout, rejected, unverified] = guardCodes as [string, string, string];

/** A step, and the code of the diagnostic that its plan reports. */
export type BreakingStep = readonly [kind: string, settings: PlainObject, planCode: string];

/** Registers hooks that restore the login after each test, and returns the helpers. Call it inside `describeLab`. */
export function createGuardFixture() {
  const fixture = createKindFixture();
  const { lab, host, apply, problem, planProblems } = fixture;
  const sh = async (text: string) => (await host().must(text)).trim();
  const guardedPaths =
    "/etc/ssh /etc/sudoers* /etc/pam.d /etc/security /etc/passwd /etc/shadow /etc/group /etc/fstab /etc/nologin /etc/environment /etc/systemd/system/service.d /etc/systemd/system/ssh* /usr/bin/sudo /usr/sbin/sshd /home /run/conn3x-trial /tmp/conn3x*";
  const snapshot = () =>
    sh(
      `find ${guardedPaths} ! -name '*-' ! -empty -printf '%p %y %m %u:%g %l\\n' -type f -exec cksum {} + 2>/dev/null | sort`,
    );
  const logIn = async () => {
    const options = ["BatchMode=yes", "StrictHostKeyChecking=no", "UserKnownHostsFile=/dev/null"].map(
      (one) => `-o${one}`,
    );
    const command = [
      "-F/dev/null",
      `-i${lab.lab.keyFile}`,
      ...options,
      `deploy@${host().address}`,
      "sudo -n id -un",
    ];
    return (await promisify(execFile)("ssh", command)).stdout.trim();
  };
  const planCodes = async (kind: string, settings: PlainObject) =>
    (await planProblems(kind, settings)).map(({ code }) => code).filter((code) => guardCodes.includes(code));

  beforeAll(() => sh(`cp -a ${keys} /root/keys; ln -s /etc/ssh/sshd_config.d /srv/linked; touch /etc/fstab`));
  afterEach(() =>
    sh(
      `cp -a /root/keys ${keys}; [ ! -e ${dropIn} ] || { rm ${dropIn}; systemctl reset-failed; systemctl restart ssh; }`,
    ),
  );

  async function expectRollback(...[kind, settings, code]: BreakingStep): Promise<void> {
    const before = await snapshot();
    expect(await planCodes(kind, settings)).toEqual([code]);
    expect(await snapshot()).toBe(before);
    // Another change on the host turns the plan's error into a warning, so that the apply must protect the host itself.
    await planProblems("directory", { path: "/srv/other" });
    expect(problem(await apply(kind, settings))).toMatch(/rolled back\./);
    expect(await snapshot()).toBe(before);
    expect(await logIn()).toBe("root");
  }

  return { ...fixture, sh, snapshot, logIn, planCodes, expectRollback };
}
