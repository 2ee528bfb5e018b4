import { expect, test } from "vitest";
import { kinds } from "../../resources/index.ts";
import { schemaType } from "../../schema/schema.ts";
import { fromPlain, type PlainObject } from "../../values/plain.ts";
import { findRetentions, type ManagedObject } from "./object-claims.ts";

/** @param server the server's identity, if the host was read for this object */
function managed(kind: string, address: string, settings: PlainObject, server?: string): ManagedObject {
  const { schema, type, id: identifier } = kinds.get(`conn3x_${kind}`)!;
  const object = { ssh: { address: "10.0.0.1" }, name: "shop", on_remove: "delete", ...settings };
  const id = identifier!.of(object);
  const planned = fromPlain({ ...object, id }, schemaType(schema));
  return { type: { name: type, schema }, address, planned, ...(server && { realNames: { [id]: server } }) };
}

test.each<[string, PlainObject, string | undefined, string | undefined, boolean]>([
  ["postgresql_database", { login_port: 5432 }, undefined, "one", true],
  ["postgresql_database", { login_host: "127.0.0.1" }, "one", undefined, true],
  ["mysql_database", { login_host: "/run/mysqld/mysqld.sock" }, undefined, undefined, true],
  ["mysql_database", { login_host: "/run/other.sock" }, "one", "two", false],
  ["postgresql_database", { login_port: 5433 }, "one", undefined, false],
  ["postgresql_database", { login_host: "db2.example.com" }, "one", undefined, false],
  ["postgresql_database", { login_port: 5432, name: "other" }, "one", undefined, false],
])(
  "a %s that is declared again with %j, read as %s and %s, is kept: %s",
  (kind, edit, before, after, isKept) => {
    expect(findRetentions([managed(kind, "old", {}, before)], [managed(kind, "new", edit, after)])).toEqual([
      isKept ? { holder: "new", keeps: "shared" } : undefined,
    ]);
  },
);
