import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { journalPath } from "../../platform/files/state-paths.ts";
import { editState, pushState } from "./edit.ts";
import { headerLine, removeLine, settleLine } from "./journal/journal.ts";
import { joinLines } from "./journal/journal-storage.ts";
import { openStore } from "./open-store.ts";
import { peekState } from "./read-without-lock.ts";
import type { StateInstance } from "./state.ts";

let folder: string;
let path: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "conn3x-peek-"));
  path = join(folder, "terraform.tfstate");
});
afterEach(() => rmSync(folder, { recursive: true }));

const edit = () => ({ path, operation: "test", lockTimeout: 0 });
const instance: StateInstance = {
  key: "h1",
  tainted: false,
  schemaVersion: 0,
  attributes: '{"path":"/a"}',
  sensitivePaths: "[]",
  private: new Uint8Array(),
  dependencies: [],
  createBeforeDestroy: false,
};
const put = () =>
  editState(edit(), (store) => {
    store.put("conn3x_file", "a", instance);
    return [];
  });
const files = () => readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), "utf8")]);

test("treats a missing file as an empty state", async () => {
  expect((await peekState(path)).file?.resources.size).toBe(0);
  expect(files()).toEqual([]);
});

test("rejects an empty state file only if a backup exists", async () => {
  await put();
  await editState(edit(), (store) => {
    store.remove("conn3x_file.a", "h1");
    return [];
  });
  for (const rest of ["", " \n"]) {
    writeFileSync(path, rest);
    const before = files();
    const { problem } = await peekState(path);
    expect(problem?.summary).toBe("State file is empty");
    expect(problem?.detail).toContain(`cp ${path}.backup ${path}`);
    expect((await openStore(path)).problem).toEqual(problem);
    expect((await put())[0]).toEqual(problem);
    expect(files()).toEqual(before);
  }
  rmSync(`${path}.backup`);
  expect((await peekState(path)).file?.resources.size).toBe(0);
  expect((await openStore(path)).problem).toBe(undefined);
});

test("includes the journal of an interrupted run without writing any file", async () => {
  expect(await put()).toEqual([]);
  const { store } = await openStore(path);
  store!.put("conn3x_file", "b", instance);
  const before = files();
  expect(before.map(([name]) => name)).toContain(".terraform.tfstate.journal");
  const { file } = await peekState(path);
  expect([...file!.resources.keys()].sort()).toEqual(["conn3x_file.a", "conn3x_file.b"]);
  expect(files()).toEqual(before);
  await store!.close();
});

test("rejects a journal that does not match the state", async () => {
  await put();
  writeFileSync(journalPath(path), joinLines([header, settled, removed]).join(""));
  expect((await peekState(path)).problem?.summary).toBe("Failed to read state journal");
});

const header = headerLine({ lineage: "x", serial: 7, hash: "y" });
const settled = settleLine("conn3x_file.a", "x");
const removed = removeLine("conn3x_file.a", "x");

test.each([
  ["in its header", "nonsense\n", ["mv ", ".journal.damaged"], "head -n"],
  [
    "in a later line",
    joinLines([header, settled, "nonsense", removed]).join(""),
    ["line 3", "head -n 2 "],
    "nonsense",
  ],
])("rejects a journal that is corrupt %s and explains how to recover", async (_, text, parts, not) => {
  await put();
  writeFileSync(journalPath(path), text);
  const before = files();
  for (const { problem } of [await peekState(path), await openStore(path)]) {
    expect(problem?.summary).toBe("State journal is corrupt");
    for (const part of parts) expect(problem?.detail).toContain(part);
    expect(problem?.detail).not.toContain(not);
  }
  expect(files()).toEqual(before);
});

test("backs up and replaces the state on push, but requires force for a serial that is not newer or another lineage", async () => {
  const push = (text: string, force: boolean) => pushState(edit(), Buffer.from(text), force);
  await put();
  const old = readFileSync(path, "utf8");
  const newer = old.replace(/"serial": \d+/, '"serial": 7').replace('"/a"', '"/b"');
  expect(await push(newer, false)).toEqual([]);
  const withSerial = (text: string, serial: number) => text.replace(/"serial": \d+/, `"serial": ${serial}`);
  expect(readFileSync(path, "utf8")).toBe(withSerial(newer, 8));
  expect(readFileSync(`${path}.backup`, "utf8")).toBe(old);
  // OpenTofu 1.12 accepts the same serial only with the same content, and then keeps that serial.
  expect(await push(withSerial(newer, 8), false)).toEqual([]);
  expect(await push(withSerial(old, 8), false)).toMatchObject([{ code: "state-serial-conflict" }]);
  expect(await push(old, false)).toMatchObject([{ summary: "Pushed state is older than the stored state" }]);
  expect(await push(newer.replace(/"lineage": "[^"]+"/, '"lineage": "x"'), false)).toMatchObject([
    { summary: "State lineage does not match" },
  ]);
  expect(readFileSync(path, "utf8")).toBe(withSerial(newer, 8));
  expect(await push(old, true)).toEqual([]);
  expect(readFileSync(path, "utf8")).toBe(withSerial(old, 9));
  expect(readdirSync(folder).sort()).toEqual(["terraform.tfstate", "terraform.tfstate.backup"]);
});
