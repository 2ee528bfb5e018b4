import { expect, test } from "vitest";
import type { AccountDatabase } from "../../framework/accounts/account-database.ts";
import { findLockouts } from "./lockout.ts";

const database: AccountDatabase = {
  users: new Map([
    ["me", { name: "me", uid: 1000, gid: 100, comment: "", home: "/", shell: "", isLocal: true }],
  ]),
  groups: new Map([
    ["users", { name: "users", gid: 100, members: [], isLocal: true }],
    ["staff", { name: "staff", gid: 50, members: ["me"], isLocal: true }],
  ]),
  groupsOf: () => ["staff"],
  hasShadowUtils: true,
};
const login = { user: "me", port: 22, sudo: { hasPassword: false, user: "root" } };

test.each([
  ...["*", "me", "@users", "%staff", "1000:", ":1000", "@50:100", "@:50"].map(
    (domain) => [domain, 1] as const,
  ),
  ...["you", "@me", "1001:", ":2000", "@40:60", "@:51"].map((domain) => [domain, 0] as const),
])("with maxlogins = 0 for the domain %s, reports %d warnings", (domain, count) => {
  expect(findLockouts({ domain, hard: { maxlogins: "0" } }, database, login)).toHaveLength(count);
});

test("warns about nonewprivs only if the run uses sudo", () => {
  const planned = { domain: "*", soft: { nonewprivs: "1", maxlogins: "10" } };
  expect(findLockouts(planned, database, login)).toHaveLength(1);
  expect(findLockouts(planned, database, { user: "me", port: 22 })).toEqual([]);
});
