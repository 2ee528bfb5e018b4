import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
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
  expect(sqlText(kind.operate(grant({ privileges }), holdsSelect))).toContain(expected);
});

test("ignores the letter case of privileges", () => {
  expect(kind.operate(grant({ privileges: ["select"] }), holdsSelect)).toEqual([]);
});

test("does not revoke externally managed privileges", () => {
  const desired = grant({ drift: { mode: null, ignore: ["privileges"] } });
  expect(kind.operate(desired, holdsSelect, grant({ privileges: [] }))).toEqual([]);
});

test("revokes everything when the step is removed", () => {
  expect(sqlText(kind.remove(grant({ privileges: ["SELECT"] }), holdsSelect))).toContain("REVOKE SELECT ON");
});

test("reads the schema public by default, and rejects a schema for a grant on the database", () => {
  expect(kind.facts.buildScript([kind.facts.subject(grant({}))]).text).toContain("public");
  expect(kind.check!(grant({ on: "database" }))).toEqual([]);
  expect(kind.check!(grant({ on: "database", schema: "public" }))).toMatchObject([
    { code: "inapplicable-setting" },
  ]);
});
