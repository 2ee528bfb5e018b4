import { describe, expect, test } from "vitest";
import { formatId, getIdHooks } from "../../resources/framework/instance-id.ts";
import { kinds } from "../../resources/index.ts";
import { noChangeDecision } from "../../revision/decide-instance-action.ts";
import { fromPlain, type PlainObject } from "../../values/plain-data.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { nullValue } from "../../values/value.ts";
import { describeDataLoss } from "../objects/data-loss-warning.ts";
import { findReleasedObject } from "../ownership/declared-objects.ts";
import { withHostIds } from "../read/canonical-names.ts";
import { encodePrivate, noPrivateData } from "../stored/private-data.ts";
import type { Change } from "./change.ts";
import { retainShared } from "./retain-shared.ts";

function planned(kind: string, address: string, settings: PlainObject): Change {
  const { schema } = kinds.get(`conn3x_${kind}`)!;
  const object = fromPlain({ ssh: { address: "10.0.0.1" }, ...settings }, schemaType(schema));
  const decision = noChangeDecision;
  return {
    type: `conn3x_${kind}`,
    subject: { address },
    resource: address,
    before: object,
    after: object,
    marks: [],
    decision,
  };
}

function findSharedObjects(ending: readonly Change[], staying: readonly Change[]) {
  const decision = { ...noChangeDecision, action: "delete" } as const;
  const deletions = ending.map((one) => ({ ...one, decision, after: nullValue(one.after.type) }));
  const verdicts = [...retainShared([...deletions, ...staying])];
  return new Map(
    verdicts.flatMap(([{ resource }, { retention, retainedBy }]) =>
      retention ? [[resource, { retainedBy, keeps: retention }]] : [],
    ),
  );
}

const line = (address: string, text: string) =>
  planned("line", address, { id: `/etc/hosts:${text}`, path: "/etc/hosts", line: text });
const file = (address: string, content: string, more: PlainObject = {}) =>
  planned("file", address, { id: "/a", path: "/a", content, ...more });

test("keeps a removed line only if another step manages the same line of the file", () => {
  expect(findSharedObjects([line("old", "10.0.0.2 db")], [line("other", "10.0.0.3 cache")])).toEqual(
    new Map(),
  );
  expect(findSharedObjects([line("old", "10.0.0.2 db")], [line("new", "10.0.0.2 db")])).toEqual(
    new Map([["old", { retainedBy: "new", keeps: "shared" }]]),
  );
});

test("treats hosts behind different bastions as different machines unless their names match", () => {
  const behind = (address: string, gate: string, host: string): Change => {
    const one = file(address, "x", { ssh: { address: "10.0.0.1", bastion: [{ address: gate }] } });
    return { ...one, subject: { ...one.subject, host } };
  };
  const ending = [behind("old", "gate1", "web1")];
  expect(findSharedObjects(ending, [behind("new", "gate2", "web2")]).size).toBe(0);
  expect(findSharedObjects(ending, [behind("new", "gate1", "web2")]).size).toBe(1);
  expect(findSharedObjects(ending, [behind("new", "gate2", "web1")]).size).toBe(1);
});

test.each<[kind: string, settings: PlainObject, path: string]>([
  ["sudoers", { name: "ops" }, "/etc/sudoers.d/ops"],
  ["sshd", { name: "ops" }, "/etc/ssh/sshd_config.d/00-ops.conf"],
  ["cron", { name: "ops" }, "/etc/cron.d/ops"],
  ["limits", { name: "ops" }, "/etc/security/limits.d/ops.conf"],
  ["systemd_unit", { name: "ops.service" }, "/etc/systemd/system/ops.service"],
  ["systemd_unit", { name: "ops.service", drop_in: "a" }, "/etc/systemd/system/ops.service.d/a.conf"],
])("keeps the file of a %s step %j that becomes a file step, and the reverse", (kind, settings, path) => {
  const named = planned(kind, "named", { id: "ops", ...settings });
  const plain = file("plain", "x", { id: path, path });
  expect(findSharedObjects([named], [plain]).get("named")).toEqual({ retainedBy: "plain", keeps: "shared" });
  expect(findSharedObjects([plain], [named]).get("plain")).toEqual({ retainedBy: "named", keeps: "shared" });
  expect(findSharedObjects([named], [file("other", "x")]).size).toBe(0);
});

/** Returns an unchanged instance. `server` is the identity of the database server, if the host was read for it. */
function managed(name: string, address: string, settings: PlainObject, server?: string): Change {
  const kind = kinds.get(`conn3x_${name}`)!;
  const object = {
    ...("name" in kind.schema.attributes && { name: "shop" }),
    on_remove: "delete",
    ...settings,
  };
  const id = formatId(kind, object);
  const realNames = server === undefined ? undefined : { [id]: server };
  return { ...planned(name, address, { ...object, id }), realNames, priorRealNames: realNames };
}

const findRetentions = (removed: readonly Change[], declared: readonly Change[]) =>
  removed.map(({ resource }) => findSharedObjects(removed, declared).get(resource));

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
    const read = (address: string, entry: string, numeric: string): Change => {
      const [path, identifier] = ["/srv/f", { settings: {}, id: getIdHooks(kinds.get("conn3x_acl")!) }];
      const found = withHostIds(
        identifier,
        { id: `${path}:${entry}`, path },
        { state: "present", facts: { numeric } },
      );
      return {
        ...managed("acl", address, { path, entry }),
        realNames: found.realNames,
        priorRealNames: found.realNames,
      };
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

  test.each<[string, Change, readonly Change[], string | undefined]>([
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

test.each<[string, PlainObject, PlainObject, string]>([
  ["hosts_entry", { name: "web" }, { name: "www" }, "host name:www"],
  ["certificate", { path: "/a.crt", key_path: "/k" }, { path: "/b.crt", key_path: "/k" }, "private key:/k"],
  [
    "certificate",
    { path: "/a.crt", key_path: "/k" },
    { path: "/b.crt", ca_key_path: "/k" },
    "private key:/k",
  ],
  ["user", { name: "a", home: "/srv", remove_home: true }, { name: "b", home: "/srv/b" }, "path:b"],
])("removes a %s with %j, but leaves a part to a step with %j", (kind, own, other, part) => {
  const stored = managed(kind, "old", own);
  const removal: Change = {
    ...stored,
    decision: { ...noChangeDecision, action: "delete" },
    after: nullValue(stored.after.type),
  };
  const { retention, kept } = retainShared([removal, managed(kind, "other", other)]).get(removal)!;
  expect([retention, kept!.map((key) => key.at(-1))]).toEqual([undefined, [part]]);
});

test("announces the loss of data if a deleted directory contains a home directory", () => {
  const stored = managed("directory", "old", { path: "/srv" });
  const removal: Change = {
    ...stored,
    decision: { ...noChangeDecision, action: "delete" },
    after: nullValue(stored.after.type),
  };
  const verdict = retainShared([removal, managed("user", "other", { home: "/srv/shop" })]).get(removal);
  expect(verdict?.retention).toBeUndefined();
  expect(describeDataLoss({ ...removal, ...verdict })).toBe("all data in the directory is deleted");
});

test("does not compare the entry that an update keeps with the other entries of its file", () => {
  const update: Change = {
    ...managed("hosts_entry", "web", {}),
    decision: { ...noChangeDecision, action: "update" },
  };
  expect(findReleasedObject(update)!.claims.filter(({ edit }) => edit)).toEqual([]);
});

test.each([
  [true, ["keeps the group sudo, which Conn3x added and no other step declares"]],
  [false, undefined],
])("names the added memberships that stay if the other step for a user has append = %s", (append, notes) => {
  const stored = managed("user", "old", { state: "present", append: true, groups: ["adm", "audio", "sudo"] });
  const created = ["adm", "sudo"].map((group) => ["user:shop", `group:${group}`]);
  const removal: Change = {
    ...stored,
    decision: { ...noChangeDecision, action: "delete" },
    after: nullValue(stored.after.type),
    priorPrivate: encodePrivate(kinds.get(stored.type)!.schema, { ...noPrivateData, created }),
  };
  const other = managed("user", "other", { state: "present", append, groups: ["adm"] });
  expect(retainShared([removal, other]).get(removal)!.decision.besides).toEqual(notes);
  const marked: Change = {
    ...removal,
    priorMarks: [{ path: [{ attribute: "groups" }], marks: new Set(["sensitive"]) }],
  };
  expect(retainShared([marked, other]).get(marked)!.decision.besides).toEqual(
    notes?.map((note) => note.replace("sudo", "(sensitive)")),
  );
});
