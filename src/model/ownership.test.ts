import { expect, test, vi } from "vitest";
import type { Claim } from "./claim.ts";
import { CreatedKeys, directoryKey, handedOverKey, ownObject, selectParts } from "./created-keys.ts";
import type { Step } from "./host-model.ts";
import { HostModel } from "./host-model.ts";
import type { Key } from "./key.ts";
import { pathKey, propertyKey } from "./key.ts";
import { findDirectoryUsers, release } from "./ownership.ts";

const claim = (key: Key | string, more: Partial<Claim> = {}): Claim => ({
  key: typeof key === "string" ? pathKey(key) : key,
  role: "sets",
  setting: "path",
  ...more,
});
const named = (name: string) => claim([name], { identifies: true, setting: "id" });
const step = (claims: readonly Claim[]): Step => ({ claims, isCertain: true, isChanging: false });
const entry = (name: string, text: string, more?: Partial<Claim>) =>
  claim([...pathKey("/f"), name], {
    edit: (content) => (content.includes(text) ? content : Buffer.from(`${content}${text}\n`)),
    ...more,
  });
const ofType = (path: string, value: string) => claim(propertyKey(pathKey(path), "type"), { value });

const list = [claim("/f", { owns: "parts" }), entry("key:a", "a"), entry("key:b", "b")];
const [tree, data] = [claim("/d", { owns: "parts" }), claim("/d", { owns: "data" })];
const allTables = claim(["grants:"], { scope: "recursive", owns: "parts", value: "read" });
const table = (value: string) => claim(["grants:", "table:t"], { identifies: true, value });

test.each<[string, Claim[], Claim[], string | undefined, string[]]>([
  ["the same object", [named("user:a")], [named("user:a")], "object", []],
  ["another object", [named("user:a")], [named("user:b")], undefined, []],
  ["only the use of the object", [named("user:a")], [claim(["user:a"], { role: "needs" })], undefined, []],
  ["the object recursively", [table("read")], [allTables], "object", []],
  ["another value recursively", [table("write")], [allTables], undefined, []],
  ["a part of a recursive claim", [allTables], [table("read")], undefined, ["table:t"]],
  ["a path among the data", [data], [claim("/d/f", { role: "needs" })], "contents", ["path:f"]],
  ["a path beside the data", [data], [claim("/d2")], undefined, []],
  ["the absence of a path among the data", [data], [claim("/d/f", { role: "forbids" })], undefined, []],
  [
    "data that is not the object",
    [{ ...data, role: "creates-if-missing" }],
    [claim("/d/f")],
    undefined,
    ["path:f"],
  ],
  ["a delivered file", [tree], [claim("/d/f")], undefined, ["path:f"]],
  ["only the use of a delivered file", [tree], [claim("/d/f", { role: "needs" })], undefined, []],
  ["the same entry by another name", [entry("key:a", "a")], [entry("line:1", "a")], "entry", ["key:a"]],
  ["another entry", [entry("key:a", "a")], [entry("line:1", "b")], undefined, []],
  ["one entry of a list", list, [entry("key:a", "a")], undefined, ["key:a"]],
  ["all entries of a list", list, list, "entry", ["key:a", "key:b"]],
])("releases a step while another one claims %s", (_, released, other, shares, parts) => {
  const { successor, kept } = release(new HostModel([step(other)]), released, { deletesData: true });
  expect([successor?.shares, [...new Set(kept.map(({ key }) => key.at(-1)))]]).toEqual([shares, parts]);
});

test("keeps nothing for a step that does not count, or among data that stays", () => {
  const model = new HostModel([step([named("user:a"), claim("/d/f")])]);
  expect(release(model, [named("user:a"), tree], { counts: () => false })).toEqual({ kept: [] });
  expect(release(model, [data])).toEqual({ kept: [] });
});

test("does not run the edits of the other items of a list", () => {
  const edit = vi.fn();
  release(new HostModel([step([entry("key:c", "c", { edit })])]), list);
  expect(edit).not.toHaveBeenCalled();
});

test("spells a kept path as the released step does", () => {
  const { kept } = release(new HostModel([step([claim("/d/f")])]), [
    { ...tree, configuredKey: pathKey("/a/link") },
  ]);
  expect(kept.map(({ key }) => key)).toEqual([pathKey("/a/link/f")]);
});

test.each([
  ["directory", 1],
  ["file", 0],
  ["link", 0],
])("counts a step that needs a %s as %i users of a directory", (type, count) => {
  expect(findDirectoryUsers(new HostModel([step([ofType("/d", type)])]), pathKey("/d"))).toHaveLength(count);
});

const existingTable = (name: string) => claim(["grants:", `table:${name}`], { role: "needs", exists: true });

test.each<[string, Claim[], Key[], Claim[], boolean]>([
  ["it created", [named("user:a")], [ownObject], [named("user:a")], true],
  ["it adopted", [named("user:a")], [], [named("user:a")], false],
  ["it created as a parent", [], [directoryKey("/d")], [named("directory:/d")], true],
  ["it created under another name", [entry("key:a", "a")], [ownObject], [entry("line:1", "a")], true],
  ["it added to a list", list, [list[1]!.key], [entry("line:1", "a")], true],
  ["it found in a created list", list, [ownObject, list[1]!.key], [entry("line:1", "b")], false],
  ["it created recursively", [allTables], [ownObject], [table("read")], true],
  ["it created all parts of", [table("read")], [ownObject], [allTables, existingTable("t")], true],
  [
    "it created one part of",
    [table("read")],
    [ownObject],
    [allTables, existingTable("t"), existingTable("u")],
    false,
  ],
])("decides whether a step passes on an object that %s", (_, claims, keys, heir, isInherited) => {
  const created = new CreatedKeys();
  created.add(claims, keys);
  expect(created.hasObject(heir)).toBe(isInherited);
});

test("does not pass on a deleted object", () => {
  const created = new CreatedKeys();
  created.add([named("user:a")], [ownObject]);
  created.delete([named("user:a")]);
  expect(created.hasObject([named("user:a")])).toBe(false);
});

test("passes on a part that was handed over, which its former step no longer deletes", () => {
  const [created, keys] = [new CreatedKeys(), [handedOverKey(list[1]!.key)]];
  created.add([], keys);
  expect([created.has(list[1]!), selectParts(list, keys)]).toEqual([true, []]);
});
