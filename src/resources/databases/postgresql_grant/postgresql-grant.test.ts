import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { validateConfig, withDefaults } from "../../framework/hook-requests.ts";
import { buildApplyOperations, buildDeleteOperations } from "../../framework/step-lifecycle.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { postgresqlServer, readRows, sqlText } from "../shared/sql.test-helper.ts";
import { postgresqlGrantKind as kind } from "./postgresql-grant.ts";

const grant = (settings: PlainObject) =>
  testObject(kind, { role: "shop", database: "shop", on: "all_tables", ...settings });
const holdsSelect = readRows(kind, grant({}), postgresqlServer, [
  '{"holdings": [{"held": ["SELECT"], "grantable": []}], "all": ["INSERT", "SELECT"], "schemas": ["public"]}',
]);

test.each([
  [["ALL"], "GRANT INSERT ON"],
  [[], "REVOKE SELECT ON"],
  [["EXECUTE"], "refused: unknown-privilege"],
])("changes the privileges from SELECT to %j", (privileges, expected) => {
  expect(
    sqlText(buildApplyOperations(kind, { object: grant({ privileges }), found: holdsSelect })),
  ).toContain(expected);
});

test("ignores the letter case of privileges", () => {
  expect(
    buildApplyOperations(kind, { object: grant({ privileges: ["select"] }), found: holdsSelect }),
  ).toEqual([]);
});

test("does not revoke externally managed privileges", () => {
  const desired = grant({ drift: { mode: null, ignore: ["privileges"] } });
  expect(
    buildApplyOperations(kind, { object: desired, found: holdsSelect, prior: grant({ privileges: [] }) }),
  ).toEqual([]);
});

test("revokes everything when the step is removed", () => {
  expect(
    sqlText(buildDeleteOperations(kind, { prior: grant({ privileges: ["SELECT"] }), found: holdsSelect })),
  ).toContain("REVOKE SELECT ON");
});

test("reads the schema public by default, and rejects a schema for a grant on the database", () => {
  expect(
    kind.read.query.buildScript([kind.read.query.subject(withDefaults(kind, grant({})))]).text,
  ).toContain("public");
  expect(validateConfig(kind, grant({ on: "database" }))).toEqual([]);
  expect(validateConfig(kind, grant({ on: "database", schema: "public" }))).toMatchObject([
    { code: "inapplicable-setting" },
  ]);
});
