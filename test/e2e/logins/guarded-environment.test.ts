/** Tests guarantee G5 for the startup files, directories, PAM settings and units that a login depends on. */
import { test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { type BreakingStep, createGuardFixture, lockout, rejected, unverified } from "./guard-fixture.ts";

const breakingSteps: readonly BreakingStep[] = [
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

describeLab("the environment that a login needs", () => {
  const { expectRollback } = createGuardFixture();
  test.each(breakingSteps)("reports and rolls back %s %j", expectRollback);
});
