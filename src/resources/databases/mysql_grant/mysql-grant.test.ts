import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { withoutUndefined } from "../../framework/hook-requests.ts";
import { buildApplyOperations } from "../../framework/step-lifecycle.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { readRows, sqlText } from "../shared/sql.test-helper.ts";
import { mysqlGrantKind as kind } from "./mysql-grant.ts";

const grant = (settings: PlainObject) => testObject(kind, { user: "wiki", database: "wiki", ...settings });
/** SHOW PRIVILEGES prints a name, a context and a comment. */
const server = [
  "account\twiki@localhost",
  "Select\tTables\t",
  "Insert\tTables\t",
  "Execute\tFunctions\t",
  "Usage\tServer\t",
];
const holdsSelect = (settings: PlainObject) => readRows(kind, grant(settings), server, ["SELECT\tNO"]);

test.each<[string, PlainObject, string]>([
  [
    "expands ALL for a database",
    { privileges: ["ALL"] },
    "GRANT INSERT, EXECUTE ON `wiki`.* TO 'wiki'@'localhost';",
  ],
  ["expands ALL for a table", { privileges: ["ALL"], table: "page" }, "GRANT INSERT ON `wiki`.`page` TO"],
  ["revokes a privilege that is not listed", { privileges: [] }, "REVOKE SELECT ON `wiki`.* FROM"],
  [
    "refuses an account that GRANT would create",
    { user: "wikki", privileges: [] },
    "refused: referenced-object-not-found",
  ],
])("%s", (_, settings, expected) => {
  expect(
    sqlText(buildApplyOperations(kind, { object: grant(settings), found: holdsSelect(settings) })),
  ).toContain(expected);
});

test("does nothing if the account holds exactly the privileges", () => {
  expect(
    buildApplyOperations(kind, {
      object: grant({ privileges: ["select", "USAGE"] }),
      found: holdsSelect({}),
    }),
  ).toEqual([]);
});

test("imports an account whose host has a netmask", () => {
  expect(withoutUndefined(kind.import!.parse({ id: "/wiki@10.0.0.0/255.0.0.0/wiki/*" }))).toEqual({
    user: "wiki",
    host: "10.0.0.0/255.0.0.0",
    database: "wiki",
    table: "*",
  });
});

test.each<[PlainObject, readonly string[], string]>([
  [{ database: "a_b" }, [], "`a\\_b`.*"],
  [{ database: "a_b" }, ["partial_revokes\tON"], "`a_b`.*"],
  [{ database: "a_b", table: "t" }, [], "`a_b`.`t`"],
  [{ database: "a_%" }, [], "`a_%`.*"],
  [{ database: "a\\_b" }, [], "`a\\_b`.*"],
  [{ database: "a_".repeat(22) }, [], `\`${"a_".repeat(22)}\`.*`],
])("grants %j with the variables %j on %s", (settings, variables, target) => {
  const object = grant({ ...settings, privileges: ["SELECT"] });
  const facts = readRows(kind, object, [...server, ...variables], []);
  expect(sqlText(buildApplyOperations(kind, { object, found: facts }))).toContain(
    `GRANT SELECT ON ${target} TO`,
  );
});
