import { describe, expect, test } from "vitest";
import { formatId, getIdHooks } from "../../resources/framework/instance-id.ts";
import { kinds } from "../../resources/index.ts";
import { fromPlain, type PlainObject } from "../../values/plain-data.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { withHostIds } from "../read/canonical-names.ts";
import { findRetentions, type ManagedObject } from "./object-claims.ts";

/** Creates a managed object. `server` is the identity of the database server, if the host was read for this object. */
function managed(kind: string, address: string, settings: PlainObject, server?: string): ManagedObject {
  const { schema, type } = kinds.get(`conn3x_${kind}`)!;
  const name = "name" in schema.attributes && { name: "shop" };
  const object = { ssh: { address: "10.0.0.1" }, ...name, on_remove: "delete", ...settings };
  const id = formatId(kinds.get(type)!, object);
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
  "decides whether to keep a %s that is declared again with %j and read as %s and %s: %s",
  (kind, edit, before, after, isKept) => {
    expect(findRetentions([managed(kind, "old", {}, before)], [managed(kind, "new", edit, after)])).toEqual([
      isKept ? { retainedBy: "new", keeps: "shared" } : undefined,
    ]);
  },
);

test.each<[PlainObject, PlainObject, boolean]>([
  [{}, { regexp: "^x=" }, true],
  [{ regexp: "^x=" }, {}, true],
  [{ regexp: "^x=" }, { regexp: "^#?x=" }, true],
  [{}, { regexp: "^x=", line: "x=2" }, false],
  [{}, { regexp: "^x=", path: "/etc/other" }, false],
  [{}, { regexp: "^x=", state: "absent" }, false],
])("decides whether to keep a line with %j that is declared again with %j: %s", (before, after, isKept) => {
  const line = (address: string, settings: PlainObject) =>
    managed("line", address, { path: "/etc/app", line: "x=1", regexp: null, ...settings });
  expect(findRetentions([line("old", before)], [line("new", after)])).toEqual([
    isKept ? { retainedBy: "new", keeps: "shared" } : undefined,
  ]);
});

test.each<[string, PlainObject, string, boolean]>([
  ["known_host", { user: "kim" }, "/home/kim/.ssh/known_hosts", true],
  ["known_host", { user: "root" }, "/root/.ssh/known_hosts", true],
  ["known_host", { user: "kim" }, "/root/.ssh/known_hosts", false],
  ["ssh_config_option", { user: "kim", host: "*" }, "/home/kim/.ssh/config", true],
])(
  "decides whether to keep a %s with %j that is declared again in %s: %s",
  (kind, settings, path, isKept) => {
    const declared = managed(kind, "new", { ...settings, user: null, path });
    expect(findRetentions([managed(kind, "old", settings)], [declared])).toEqual([
      isKept ? { retainedBy: "new", keeps: "shared" } : undefined,
    ]);
  },
);

test.each([
  ["user:1001", true],
  ["user:1002", false],
])(
  "decides whether to keep an ACL entry for the name of user 1001 if a step declares %s: %s",
  (other, isKept) => {
    const read = (address: string, entry: string, numeric: string): ManagedObject => {
      const [path, identifier] = ["/srv/f", { settings: {}, id: getIdHooks(kinds.get("conn3x_acl")!) }];
      const found = withHostIds(
        identifier,
        { id: `${path}:${entry}`, path },
        { state: "present", facts: { numeric } },
      );
      return { ...managed("acl", address, { path, entry }), realNames: found.realNames ?? {} };
    };
    expect(findRetentions([read("old", "user:kim", "user:1001")], [read("new", other, other)])).toEqual([
      isKept ? { retainedBy: "new", keeps: "shared" } : undefined,
    ]);
  },
);

describe("a list of authorized keys", () => {
  const [first, second] = ["h", "i"].map(
    (last) => `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGV4YW1wbGUgZXhhbXBsZSBleGFtcGxlIGV4YW1wbGU${last}`,
  ) as [string, string];
  const list = (address: string, ...keys: string[]) =>
    managed("authorized_key", address, { user: "kim", path: null, key: keys.join("\n") });
  const line = (address: string, key: string) =>
    managed("line", address, { path: "/home/kim/.ssh/authorized_keys", line: key, regexp: null });

  test.each<[string, ManagedObject, readonly ManagedObject[], string | undefined]>([
    ["stays if a longer list has its key", list("old", first), [list("a", first, second)], "a"],
    [
      "stays if two steps have its keys",
      list("old", first, second),
      [line("a", first), list("b", second)],
      "a",
    ],
    ["is removed if one key is not shared", list("old", first, second), [line("a", first)], undefined],
    ["keeps the key of a removed line", line("old", second), [list("a", first, second)], "a"],
  ])("%s", (_, removed, declared, holder) => {
    expect(findRetentions([removed], declared)[0]?.retainedBy).toBe(holder);
  });
});
