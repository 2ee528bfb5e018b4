import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { toConfigRequest } from "../../framework/hook-requests.ts";
import { buildApplyOperations, buildDeleteOperations } from "../../framework/step-lifecycle.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { postgresqlServer, readRows, sqlText } from "../shared/sql.test-helper.ts";
import { postgresqlDatabaseKind as kind } from "./postgresql-database.ts";

const database = (settings: PlainObject) => testObject(kind, { name: "shop", ...settings });
const existing = [
  '{"database": {"owner": "postgres", "connection_limit": -1}, "fixed": {"encoding": "UTF8", "locale": "C"}}',
];
const read = (settings: PlainObject, rows: readonly string[]) =>
  readRows(kind, database(settings), postgresqlServer, rows);

test.each<[string, PlainObject, readonly string[], string]>([
  // CREATE DATABASE allows a different encoding only when it copies template0.
  [
    "uses template0 if an encoding is set",
    { encoding: "LATIN1" },
    [],
    'CREATE DATABASE "shop" TEMPLATE "template0"',
  ],
  ["changes the owner in place", { owner: "shop" }, existing, 'ALTER DATABASE "shop" OWNER TO "shop";'],
  [
    "refuses to change the encoding",
    { encoding: "LATIN1" },
    existing,
    "refused: in-place-update-unsupported",
  ],
  ["drops an absent database", { state: "absent" }, existing, 'DROP DATABASE "shop";'],
  [
    "refuses to drop a system database",
    { name: "template1", state: "absent" },
    existing,
    "refused: system-database",
  ],
])("%s", (_, settings, rows, expected) => {
  expect(
    sqlText(buildApplyOperations(kind, { object: database(settings), found: read(settings, rows) })),
  ).toContain(expected);
});

test("accepts an equivalent spelling of the encoding", () => {
  expect(
    buildApplyOperations(kind, { object: database({ encoding: "utf-8" }), found: read({}, existing) }),
  ).toEqual([]);
});

test("refuses to delete a system database when its step is removed", () => {
  expect(
    sqlText(
      buildDeleteOperations(kind, { prior: database({ name: "postgres" }), found: read({}, existing) }),
    ),
  ).toBe("refused: system-database");
});

test("reports data loss if a database that is declared absent exists or could not be read", () => {
  const absent = database({ state: "absent" });
  expect(
    [{ database: {} }, undefined, {}].map((facts) =>
      kind.removal!.dataLoss!.onApply!({ ...toConfigRequest(kind, absent), facts }),
    ),
  ).toEqual([true, true, false]);
});
