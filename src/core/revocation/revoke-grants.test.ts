import { expect, test } from "vitest";
import { findGrantFormat } from "../../resources/framework/sensitive-paths.ts";
import { listStatements } from "./grant-files.ts";
import { revokeGrants } from "./revoke-grants.ts";

const key = `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${"A".repeat(43)}`;
const [rules, doas, keys] = ["/etc/sudoers.d/team", "/etc/doas.conf", "/root/.ssh/authorized_keys"];

function revoke(path: string, content: string, declared = content, kept = "") {
  const file = { path, format: findGrantFormat(path)!, isWhole: true };
  const parse = (text: string) => listStatements(file, Buffer.from(text, "latin1"));
  const result = revokeGrants({
    ...file,
    content: Buffer.from(content, "latin1"),
    declared: parse(declared),
    isKept: ({ id }) => parse(kept).some((other) => other.id === id),
    isAwaited: () => false,
  });
  return { text: result.content.toString("latin1"), notes: result.notes };
}

test.each([
  [rules, "# caf\xe9\r\nann ALL=ALL\r\n", "# caf\xe9\r\n"],
  [rules, "User_Alias OPS = ann\nOPS ALL=ALL\n@include more", "User_Alias OPS = ann\n@include more"],
  [rules, "ann ALL=(ALL) ALL, !/bin/su\n", "ann ALL = (ALL) !/bin/su\n"],
  [rules, "root ALL=(ALL) ALL\n%sudo ALL=(ALL:ALL) ALL\n", "root ALL=(ALL) ALL\n"],
  ["/etc/sudoers", "%sudo\tALL=(ALL:ALL) ALL\n%sudo ALL=(ALL) NOPASSWD: ALL\n", "%sudo\tALL=(ALL:ALL) ALL\n"],
  [doas, "permit nopass \\\n  ann # why \\\ndeny bob\n\n# permit eve", "deny bob\n\n# permit eve"],
  [doas, 'permit ann cmd echo args "#"\nnonsense\n', "nonsense\n"],
  [keys, `# ann\r\nrestrict ${key} ann\r\nnonsense`, "# ann\r\nnonsense"],
])("revokes the grants of %s in %j", (path, content, remainder) => {
  expect(revoke(path, content).text).toBe(remainder);
});

test.each([
  [rules, "ann ALL=ALL\nbob ALL=ALL\n", "ann  ALL = (root) ALL # why", "bob ALL=ALL\n"],
  [
    rules,
    "ann, bob ALL=(ALL) NOPASSWD: ALL\n",
    "ann ALL=(ALL) NOPASSWD:ALL",
    "bob ALL = (ALL) NOPASSWD: ALL\n",
  ],
  [
    rules,
    "ann ALL=CWD=/ NOEXEC: /bin/a, NOPASSWD: /bin/b\n",
    "ann ALL=CWD=/ NOEXEC: /bin/a",
    "ann ALL = CWD=/ NOEXEC: NOPASSWD: /bin/b\n",
  ],
  [rules, "ALL, !ann ALL=/bin/a, /bin/b\n", "ALL,!ann ALL=/bin/a", "ALL,!ann ALL = /bin/b\n"],
  [doas, "permit ann\npermit bob\n", "permit  ann # why", "permit bob\n"],
  [keys, `restrict ${key}\n${key} copy\n`, `restrict ${key}`, ""],
])("revokes only the declared grants of %s in %j", (path, content, declared, remainder) => {
  expect(revoke(path, content, declared).text).toBe(remainder);
});

test("names each statement that stays, without quoting it", () => {
  const declared = "Defaults:ann noexec\nann, bob ALL=ALL, \\\n !/bin/su\n";
  expect(revoke(rules, `${declared}eve ALL=ALL\n`, declared, "bob ALL=ALL").notes).toEqual([
    `keeps Defaults in ${rules} (line 1)`,
    `revokes a sudo rule in ${rules} (line 2)`,
    `keeps a sudo rule in ${rules} (line 2), which another step declares`,
    `keeps a negated command in ${rules} (line 2)`,
    `keeps a sudo rule in ${rules} (line 4), which this step did not declare`,
  ]);
});
