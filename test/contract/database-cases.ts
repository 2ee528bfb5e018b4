/** @module Scripts and test cases that the contracts of the database kinds share. */
import { quote } from "../../src/host/shell/script.ts";
import type { PlainObject } from "../../src/values/plain-data.ts";

export const psql = (sql: string, database = "postgres"): string =>
  `cd / && runuser -u postgres -- psql -XqAt -d ${database} -c ${quote(sql)}`;

export const mysql = (sql: string): string => `mysql -NBe ${quote(sql)}`;

/** Returns a script that succeeds if the command prints exactly `output`. */
export const prints = (command: string, output: string): string => `[ "$(${command})" = ${quote(output)} ]`;

/**
 * Returns the invalid settings that all database kinds reject.
 * @param names additional settings that must not be empty
 */
export const invalidDatabaseSettings = (
  ...names: readonly string[]
): readonly (readonly [PlainObject, string])[] => [
  ...[...names, "login_host", "login_user", "on_remove"].map((name) => [{ [name]: "" }, name] as const),
  [{ login_port: 0 }, "login_port"],
  [{ drift: { mode: "x" } }, "drift.mode"],
];

/** Returns the ownership case for `state`: the object `unwanted` is declared absent and then created externally. */
export const stateOwnershipCase = (create: string, exists: string) => ({
  setting: "state",
  lab: true,
  settings: () => ({ name: "unwanted", state: "absent" }),
  byHand: () => create,
  theirs: () => exists,
  beside: { on_remove: "keep" },
});
