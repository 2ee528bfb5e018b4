import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { buildApplyOperations, buildDeleteOperations } from "../../framework/step-lifecycle.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { postgresqlServer, readRows, sqlText } from "../shared/sql.test-helper.ts";
import { postgresqlRoleKind as kind } from "./postgresql-role.ts";

const role = (settings: PlainObject) => testObject(kind, { name: "shop", ...settings });
const existing = [
  '{"role": {"login": true, "superuser": false, "connection_limit": -1, "member_of": [], "settings": {}}}',
];
const apply = (settings: PlainObject, rows: readonly string[]) =>
  sqlText(
    buildApplyOperations(kind, {
      object: role(settings),
      found: readRows(kind, role(settings), postgresqlServer, rows),
    }),
  );

test.each<[string, PlainObject, readonly string[], string]>([
  ["creates a role", { login: true }, [], 'CREATE ROLE "shop" LOGIN;'],
  [
    "alters only the attributes that differ",
    { login: true, superuser: true },
    existing,
    'ALTER ROLE "shop" SUPERUSER;',
  ],
  ["grants a membership", { member_of: ["postgres"] }, existing, 'GRANT "postgres" TO "shop";'],
  [
    "revokes a membership that is not listed",
    { member_of: [] },
    [
      ...existing.map((row) => row.replace("[]", '["postgres"]')),
      '{"memberships": [{"group": "postgres", "grantor": null}]}',
    ],
    'REVOKE "postgres" FROM "shop"',
  ],
  ["drops an absent role", { state: "absent" }, existing, 'DROP ROLE "shop";'],
  [
    "refuses a membership in an unknown role",
    { member_of: ["nosuch"] },
    existing,
    "refused: referenced-object-not-found",
  ],
  [
    "refuses to drop its own login",
    { name: "postgres", state: "absent" },
    existing,
    "refused: database-lockout",
  ],
])("%s", (_, settings, rows, expected) => {
  expect(apply(settings, rows)).toContain(expected);
});

test("leaves attributes unchanged if they are not configured", () => {
  expect(apply({}, existing)).toBe("");
});

test("sends a hash instead of the password", () => {
  expect(apply({ password: "correct horse" }, [])).toMatch(/PASSWORD E'SCRAM-SHA-256\$/);
  expect(apply({ password: "correct horse" }, [])).not.toContain("correct horse");
});

test("removes the step of a dropped role even if the server is unreachable", () => {
  expect(
    buildDeleteOperations(kind, {
      prior: role({ state: "absent" }),
      found: { state: "unreadable", why: "is down" },
    }),
  ).toEqual([]);
  expect(
    sqlText(buildDeleteOperations(kind, { prior: role({}), found: { state: "unreadable", why: "is down" } })),
  ).toContain("refused");
});
