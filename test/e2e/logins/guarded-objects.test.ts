/** Tests guarantee G5 for the less common ways to break a login's keys, sshd or sudo. `guards.test.ts` has the common ones. */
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
];

describeLab("the objects that a login needs", () => {
  const { expectRollback } = createGuardFixture();
  test.each(breakingSteps)("reports and rolls back %s %j", expectRollback);
});
