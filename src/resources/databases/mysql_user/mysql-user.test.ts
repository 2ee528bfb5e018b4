import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { buildApplyOperations } from "../../framework/step-lifecycle.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { readRows, sqlText } from "../shared/sql.test-helper.ts";
import { mysqlUserKind as kind } from "./mysql-user.ts";

const account = (settings: PlainObject) => testObject(kind, { name: "wiki", ...settings });
const mariadb = ["dialect\tmariadb", "plugin\tmysql_native_password", "plugin\tunix_socket"];
/** The hash of "mypass", from the MySQL manual's section on password hashing. */
const hash = "*6C8989366EAF75BB670AD8EA7A7FC1176A95CEF4";
const existing = (isOwnLogin: 0 | 1) => [
  `account\tmysql_native_password\t${Buffer.from(hash).toString("hex")}\t0\t0\t0\t${isOwnLogin}\t0`,
];
const apply = (settings: PlainObject, rows: readonly string[]) =>
  sqlText(
    buildApplyOperations(kind, {
      object: account(settings),
      found: readRows(kind, account(settings), mariadb, rows),
    }),
  );

test.each<[string, PlainObject, readonly string[], string]>([
  ["creates an account with the hash of its password", { password: "mypass" }, [], `AS '${hash}'`],
  ["uses localhost as the default host", { plugin: "unix_socket" }, [], "CREATE USER 'wiki'@'localhost'"],
  ["refuses a new account without a password", {}, [], "refused: account-without-password"],
  ["locks an account", { locked: true }, existing(0), "ALTER USER 'wiki'@'localhost' ACCOUNT LOCK;"],
  ["refuses to lock its own login", { locked: true }, existing(1), "refused: database-lockout"],
  ["drops an absent account", { state: "absent" }, existing(0), "DROP USER 'wiki'@'localhost';"],
  ["refuses to drop its own login", { state: "absent" }, existing(1), "refused: database-lockout"],
])("%s", (_, settings, rows, expected) => {
  expect(apply(settings, rows)).toContain(expected);
});

test("does not set the password if the account already has its hash", () => {
  expect(apply({ password: "mypass" }, existing(0))).toBe("");
});

test("drops the locked accounts with the name of a new one, unless they are definers", () => {
  const sql = apply({ host: "%", password: "mypass" }, ["former\tlocalhost\t1", "former\tdb1\t0"]);
  expect(sql.match(/(?:CREATE|DROP) USER [^\s;]+/g)).toEqual([
    "CREATE USER 'wiki'@'%'",
    "DROP USER 'wiki'@'localhost'",
  ]);
});
