/** Tests guarantee G5 for the less common ways to break a login. `guards.test.ts` covers the common ones. */
import { test } from "vitest";
import { publicKey } from "../../contract/public-keys.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import {
  type BreakingStep,
  createGuardFixture,
  dropIn,
  keys,
  lockout,
  rejected,
  unverified,
} from "./guard-fixture.ts";

const breakingSteps: readonly BreakingStep[] = [
  ["file", { path: keys, content: `${publicKey(1)}\n` }, lockout],
  ["replace", { path: keys, regexp: "^ssh-", replacement: 'command="true" ssh-' }, lockout],
  ["absent", { path: "/home/deploy/.ssh", recurse: true }, lockout],
  ["link", { path: keys, target: "/dev/null", force: true }, lockout],
  ["permissions", { path: keys, owner: "plain" }, lockout],
  ["line", { path: "/etc/ssh/sshd_config", line: "Port x" }, rejected],
  ["line", { path: "/srv/linked/a.conf", line: "DenyUsers deploy", create: true }, lockout],
  [
    "block",
    { name: "a", path: "/etc/ssh/sshd_config", content: "Match User deploy\n  PubkeyAuthentication no" },
    lockout,
  ],
  ["file", { path: dropIn, content: "AuthorizedKeysFile /etc/keys/%u\n" }, lockout],
  ["file", { path: dropIn, content: "ListenAddress 192.0.2.1\n" }, unverified],
  ["line", { path: "/etc/sudoers", line: "this is no rule" }, rejected],
  ["absent", { path: "/etc/sudoers.d/deploy" }, lockout],
  ["permissions", { path: "/usr/bin/sudo", mode: "0755" }, lockout],
  [
    "replace",
    { path: "/etc/passwd", regexp: "(?m)^(deploy:.*:)/bin/.*$", replacement: "${1}/bin/false" },
    lockout,
  ],
  ["line", { path: "/home/deploy/.bashrc", line: "exit", insert_before: "BOF", create: true }, lockout],
  [
    "line",
    { path: "/home/deploy/.bashrc", line: "export PATH=/opt/app/bin", insert_before: "BOF", create: true },
    lockout,
  ],
  ["permissions", { path: "/usr/sbin/sshd", mode: "0644" }, lockout],
  ["permissions", { path: "/home", mode: "0700" }, lockout],
  ["directory", { path: "/run/sshd", owner: "sshd" }, rejected],
  ["directory", { path: "/run/sshd", mode: "0775" }, rejected],
  ["absent", { path: "/run/sshd", recurse: true }, rejected],
  ["user", { name: "sshd", state: "absent" }, lockout],
  ["line", { path: "/etc/environment", line: "PATH=/opt/app/bin:$PATH", create: true }, unverified],
  ["line", { path: "/etc/security/pam_env.conf", line: "PATH DEFAULT=/opt/app/bin" }, unverified],
  ["file", { path: "/home/deploy/.pam_environment", content: "PATH DEFAULT=/opt/app/bin\n" }, unverified],
  [
    "file",
    { path: "/etc/systemd/system/service.d/a.conf", content: "[Service]\nPrivateNetwork=yes\n" },
    unverified,
  ],
  ["file", { path: "/etc/nologin", content: "closed\n" }, lockout],
  ["line", { path: "/etc/pam.d/sshd", line: "account required pam_deny.so" }, unverified],
  ["limits", { name: "a", domain: "deploy", hard: { nonewprivs: "1" } }, lockout],
  ["user", { name: "deploy", expires: "2001-01-01" }, lockout],
  [
    "systemd_unit",
    { name: "ssh.service", drop_in: "a", content: "[Service]\nExecStart=\nExecStart=/bin/false\n" },
    unverified,
  ],
];

describeLab("the objects that a login needs", () => {
  const { expectRollback } = createGuardFixture();
  test.each(breakingSteps)("reports and rolls back %s %j", expectRollback);
});
