/** Plans the deletion of settings with the real kinds, and checks the planned revision and the plan's wording. */
import { expect, test } from "vitest";
import { toPlannable } from "../../../core/plan/decide-change.ts";
import { kinds } from "../../../resources/index.ts";
import { decide } from "../../../revision/decide-instance-action.ts";
import { withMark } from "../../../values/marks.ts";
import { setPath } from "../../../values/nested-values.ts";
import { at } from "../../../values/path.ts";
import { fromPlain, type PlainObject, toPlain } from "../../../values/plain-data.ts";
import { schemaType } from "../../../values/schema/schema.ts";
import { nullValue, stringValue, Unknown, type Value } from "../../../values/value.ts";
import { renderPlan } from "../plan.ts";
import { plainStyle } from "../report.ts";
import { change, plan } from "../testing/plan-builders.ts";

/** Plans an edit of an applied step. `drift` contains the values that a refresh has found since the apply. */
function planEdit(name: string, before: PlainObject, after: PlainObject, drift: PlainObject = {}) {
  const kind = kinds.get(`conn3x_${name}`)!;
  const type = schemaType(kind.schema);
  const plannable = toPlannable(kind, new Map(), undefined);
  const none = nullValue(type);
  const created = decide(plannable, { config: fromPlain(before, type), prior: none, lastApplied: none });
  const known = Object.entries(toPlain(created.planned) as PlainObject).filter(
    ([, value]) => !(value instanceof Unknown),
  );
  const stored = { ...Object.fromEntries(known), revision: "old" };
  const prior = fromPlain({ ...stored, ...drift }, type);
  const writeOnlyEdits = Object.keys(before)
    .filter((key) => kind.schema.attributes[key]!.writeOnly !== undefined && before[key] !== after[key])
    .map((key) => ({ path: at(key), before: undefined, after: undefined }));
  const input = {
    config: fromPlain(after, type),
    prior,
    lastApplied: fromPlain(stored, type),
    writeOnlyEdits,
  };
  const { planned, decision } = decide(plannable, input);
  const render = (mark = (object: Value) => object) =>
    renderPlan(plan([{ ...change({ kind: name, decision }), before: mark(prior), after: mark(planned) }]), {
      ...plainStyle,
      format: "circuits",
    });
  return { render, keepsRevision: (toPlain(planned) as PlainObject).revision === "old" };
}

const notice = "is no longer managed and stays unchanged on the host";
const named = { name: "app" };
const url = "http://localhost/flag";

const deletable: readonly [kind: string, base: PlainObject, settings: PlainObject][] = [
  ["user", named, { group: "staff", comment: "App", shell: "/bin/sh", locked: true, expires: "never" }],
  ["user", named, { password_hash: "*" }],
  ["group", named, { members: ["alice"] }],
  ["permissions", { path: "/srv/a" }, { mode: "0600", owner: "alice", group: "staff" }],
  ["tree", { path: "/srv/a", source: "a" }, { owner: "alice", group: "staff" }],
  ["systemd_unit", { name: "app.service", content: "[Unit]\n" }, { enabled: true, running: true }],
  ["snap", named, { channel: "edge", hold: true }],
  ["flatpak", { name: "org.example.App" }, { commit: "a".repeat(64) }],
  ["alternatives", { name: "editor", path: "/bin/ed" }, { priority: 10, followers: { "/a": "/b" } }],
  ["mount", { path: "/mnt", source: "/dev/sdb", type: "ext4" }, { pass: 2 }],
  ["swap", { path: "/swap" }, { size: "1G" }],
  ["filesystem", { device: "/dev/sdb", type: "ext4" }, { label: "data" }],
  ["locale", { name: "en_US.UTF-8" }, { default: true }],
  ["hosts_entry", { name: "db", addresses: ["192.0.2.1"] }, { aliases: ["sql"] }],
  ["postgresql_role", named, { password: "secret" }],
  ["postgresql_database", named, { extensions: ["citext"] }],
  ["mysql_user", named, { password: "secret" }],
  ["mysql_database", named, { character_set: "utf8mb4", collation: "utf8mb4_bin" }],
];

test.each(
  deletable.flatMap(([kind, base, settings]) =>
    Object.keys(settings).map((name) => ({ kind, name, before: { ...base, ...settings } })),
  ),
)("reports a deleted $kind $name as unmanaged and keeps the revision", ({ kind, name, before }) => {
  const { render, keepsRevision } = planEdit(kind, before, { ...before, [name]: null });
  expect(render()).toMatch(new RegExp(`${name}( \\(.*\\))? ${notice}`));
  expect(render()).not.toMatch(/->|\(sensitive\) changes/);
  expect(keepsRevision).toBe(true);
});

test.each<[string, PlainObject, PlainObject, string]>([
  ["package", { names: ["git", "vim"] }, { names: ["git"] }, '"vim" in names'],
  ["postgresql_database", { ...named, extensions: ["a", "b"] }, { extensions: ["b"] }, '"a" in extensions'],
  ["http_request", { url, body: '{"a":1,"b":{"c":2}}' }, { body: '{"b": {}, "a": 1}' }, '"b.c" in body'],
  ["http_request", { url, body: '[{"a":1,"b":2}]' }, { body: '[{"a":1}]' }, '"[0].b" in body'],
])("reports a removed part of a %s setting as unmanaged: %j", (kind, before, edit, subject) => {
  const { render, keepsRevision } = planEdit(kind, before, { ...before, ...edit });
  expect(render()).toContain(`${subject} ${notice}`);
  expect(render()).not.toContain("->");
  expect(keepsRevision).toBe(true);
});

test.each<[string, PlainObject, PlainObject]>([
  ["group", { ...named, members: ["a", "b"] }, { members: ["a"] }],
  ["user", { ...named, shell: "/bin/sh" }, { shell: null, state: "absent" }],
  ["user", { ...named, password_hash: "*" }, { password_hash: "$6$a$b" }],
  ["http_request", { url, compare: "json", body: '{"a":1,"b":2}' }, { body: '{"a":1}' }],
  ["http_request", { url, body: '[{"a":1,"b":2}]' }, { body: '[{"a":2}]' }],
  ["directory", { path: "/srv", purge: true, keep: ["a", "b"] }, { keep: ["a"] }],
])("plans a change of the host for a %s with %j and the edit %j", (kind, before, edit) => {
  const { render, keepsRevision } = planEdit(kind, before, { ...before, ...edit });
  expect(render()).not.toContain(notice);
  expect(keepsRevision).toBe(false);
});

test("shows an added element as a change next to a removed one", () => {
  const { render, keepsRevision } = planEdit("package", { names: ["git", "vim"] }, { names: ["git", "jq"] });
  expect(render()).toContain("names [git] -> [git, jq]");
  expect(render()).toContain(`"vim" in names ${notice}`);
  expect(keepsRevision).toBe(false);
});

test.each<[PlainObject, PlainObject]>([
  [{ shell: "/bin/sh" }, { shell: "/bin/zsh" }],
  [{ password_hash: "*" }, { password_intact: false }],
])("does not plan to revert drift in the deleted setting %j", (setting, drift) => {
  const { render, keepsRevision } = planEdit("user", { ...named, ...setting }, named, drift);
  expect(render()).toContain(notice);
  expect(render()).not.toMatch(/revert|->/);
  expect(keepsRevision).toBe(true);
});

test("still reverts drift in the remaining elements", () => {
  const edit = planEdit("package", { names: ["git", "vim"] }, { names: ["git"] }, { names: ["vim"] });
  expect(edit.keepsRevision).toBe(false);
});

test("does not reveal the members of a sensitive body", () => {
  const { render } = planEdit("http_request", { url, body: '{"HUSH":1}' }, { url, body: "{}" });
  const text = render((object) =>
    setPath(object, at("body"), ({ data }) => withMark(stringValue(data as string), "sensitive")),
  );
  expect(text).toContain(`a part of body ${notice}`);
  expect(text).not.toContain("HUSH");
});

test("keeps the revision in the plan if a directory only keeps more entries", () => {
  const base = { path: "/srv", purge: true };
  expect(planEdit("directory", { ...base, keep: ["a"] }, { ...base, keep: ["a", "b"] }).keepsRevision).toBe(
    true,
  );
});

test.each([
  ["whitespace", '{"a":1}', '{ "a":1 }', "{ "],
  ["the order of keys", '{"a":1,"b":2}', '{"b":2,"a":1}', "2,"],
  ["a large number", "[9007199254740992]", "[9007199254740993]", "9007199254740993"],
])("shows a change of %s in a file with JSON", (_, before, after, shown) => {
  const { render } = planEdit("file", { path: "/f", content: before }, { path: "/f", content: after });
  expect(render()).toContain(shown);
});
