import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { toReadRequest } from "../../framework/hook-requests.ts";
import { buildApplyOperations } from "../../framework/step-lifecycle.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { readRows, sqlText } from "../shared/sql.test-helper.ts";
import { mysqlDatabaseKind as kind } from "./mysql-database.ts";

const database = (settings: PlainObject) => testObject(kind, { name: "wiki", ...settings });
const server = ["set\tutf8mb3", "set\tutf8mb4", "collation\tutf8mb3_general_ci", "case\t1"];
const existing = ["utf8mb3\tutf8mb3_general_ci"];
const read = (rows: readonly string[]) => readRows(kind, database({}), server, rows);

test.each<[string, PlainObject, readonly string[], string]>([
  ["creates a database", {}, [], "CREATE DATABASE `wiki`"],
  [
    "changes the character set in place",
    { character_set: "utf8mb4" },
    existing,
    "ALTER DATABASE `wiki` CHARACTER SET 'utf8mb4';",
  ],
  ["refuses an unknown collation", { collation: "nosuch" }, existing, "refused: referenced-object-not-found"],
  ["drops an absent database", { state: "absent" }, existing, "DROP DATABASE `wiki`;"],
  [
    "refuses to drop a system database",
    { name: "mysql", state: "absent" },
    existing,
    "refused: system-database",
  ],
])("%s", (_, settings, rows, expected) => {
  expect(sqlText(buildApplyOperations(kind, { object: database(settings), found: read(rows) }))).toContain(
    expected,
  );
});

test("treats utf8 as an alias of utf8mb3", () => {
  expect(
    buildApplyOperations(kind, { object: database({ character_set: "utf8" }), found: read(existing) }),
  ).toEqual([]);
});

test("compares database names case-insensitively if lower_case_table_names is set", () => {
  const found = read(existing);
  const ids = ["wiki", "Wiki"].map(
    (name) =>
      found.state === "present" &&
      kind.occupies.id.canonical!(toReadRequest(kind, database({ name }), found.facts)),
  );
  expect(ids).toEqual(["wiki on server server", "wiki on server server"]);
});
