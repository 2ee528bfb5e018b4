/** Tests that a plan reports an error unless an earlier change can resolve it (rule P6). */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { startDemoHost } from "../../src/host/demo/demo-host.ts";
import { isIdle } from "../../src/revision/forecast.ts";
import { createEmbeddedFixture, type EmbeddedFixture } from "./embedded-fixture.ts";

let embedded: EmbeddedFixture;
const inRoot = (name: string) => join(embedded.host.root, name);
beforeEach(async () => {
  embedded = await createEmbeddedFixture();
  mkdirSync(inRoot("dir"));
  writeFileSync(inRoot("dir/conf"), "{");
  symlinkSync("dir", inRoot("alias"));
});
afterEach(() => embedded.remove());

const toCircuit = (...steps: readonly string[]): string =>
  steps
    .map((body, i) => `step "s${i}" {\n${body}\n}`)
    .join("\n")
    .replaceAll("ROOT", embedded.host.root);

const step = (kind: string, path: string, ...settings: readonly string[]): string =>
  `${kind} {\npath = "ROOT/${path}"\n${settings.join("\n")}\n}`;
const file = (path: string) => step("file", path, 'content = "x"');
const permissions = (path: string) => step("permissions", path, 'mode = "0750"');
const command = (run: string) => `command { run = "${run}" }`;

test.each([
  ["permissions of a missing file", permissions("missing"), "File not found"],
  ["a line in a missing file", step("line", "missing", 'line = "x"'), "File not found"],
  ["a block in a missing file", step("block", "missing", 'name = "b"', 'content = "x"'), "File not found"],
  [
    "a replacement in a missing file",
    step("replace", "missing", 'regexp = "a"', 'replacement = "b"'),
    "does not exist",
  ],
  [
    "a value in a malformed file",
    step("json_value", "dir/conf", 'key = ["k"]', "value = 1"),
    "Cannot edit the file",
  ],
  ["a line in a directory", step("line", "dir", 'line = "x"'), "not a regular file"],
  ["a file in place of a directory", file("dir"), "is a directory"],
  ["a directory in place of a file", step("directory", "dir/conf"), "not a directory"],
  ["a link in place of a directory", step("link", "dir", 'target = "x"'), "directory"],
  ["the deletion of a full directory", step("absent", "dir"), "Directory is not empty"],
  ["an unknown owner", step("file", "new", 'content = "x"', 'owner = "qqqqqqq"'), "Unknown user"],
])("rejects %s despite an unrelated earlier step and a later command", async (_, failing, message) => {
  await expect(embedded.plan(toCircuit(file("other"), failing, command("true")))).rejects.toThrow(message);
});

test("rejects a step whose file is created too late", async () => {
  await expect(embedded.plan(toCircuit(permissions("new"), file("new")))).rejects.toThrow("File not found");
});

test.each([
  ["the file itself", file("new"), permissions("new")],
  ["a file below the path", file("new/inner"), permissions("new")],
  ["the file under another name", file("alias/new"), permissions("dir/new")],
  ["anything", command("touch ROOT/new"), permissions("new")],
])("accepts a missing path if an earlier step creates %s", async (_, earlier, later) => {
  expect((await embedded.apply(toCircuit(earlier, later))).failed).toEqual([]);
});

test("accepts a path whose current object the plan deletes", async () => {
  await embedded.apply(toCircuit(file("new")));
  expect((await embedded.apply(toCircuit(step("directory", "new")))).failed).toEqual([]);
});

test("leaves the failure of a step with ignore_errors to the apply", async () => {
  const circuit = toCircuit(file("other"), `${permissions("missing")}\nignore_errors = true`);
  expect((await embedded.apply(circuit)).failed).toEqual([]);
});

test.each([
  ["line", ['line = "k=1"']],
  ["block", ['name = "b"', 'content = "k=1"']],
  ["ini", ['key = "k"', 'value = "1"']],
  ["json_value", ['key = ["k"]', "value = 1"]],
])("creates the missing directory of a %s step with create", async (kind, settings) => {
  const { failed } = await embedded.apply(toCircuit(step(kind, "a/b/new", "create = true", ...settings)));
  expect(failed).toEqual([]);
  expect(readFileSync(inRoot("a/b/new"), "utf8")).toMatch(/k.*1/);
});

/** Returns a circuit for a second host, which shares its files with the first one like an NFS server. */
async function toServerCircuit(body: string): Promise<string> {
  const server = await startDemoHost();
  onTestFinished(() => server.close());
  const key = join(embedded.directory, "server-key");
  writeFileSync(key, server.privateKey, { mode: 0o600 });
  return `circuit "server" {
    hosts = { h2 = { address = "${server.address}", port = ${server.port}, host_key = "${server.hostKey}" } }
    ssh {
      user             = "${server.user}"
      private_key_file = "${key}"
      agent            = false
    }
    ${toCircuit(body)}
  }`;
}

test.each([
  ["a command", command("touch ROOT/new")],
  ["a file", file("new")],
])("accepts a missing path that %s on another host creates first", async (_, earlier) => {
  const before = await toServerCircuit(earlier);
  const later = toCircuit(step("line", "new", 'line = "k=1"'));
  await expect(embedded.plan(later, { before })).rejects.toThrow("File not found");
  expect((await embedded.apply(`depends_on = [circuit.server]\n${later}`, { before })).failed).toEqual([]);
});

test("accepts an unknown owner that a command on another host may create first", async () => {
  const before = await toServerCircuit(command("true"));
  const later = toCircuit(step("file", "new", 'content = "x"', 'owner = "qqqqqqq"'));
  await expect(embedded.plan(`depends_on = [circuit.server]\n${later}`, { before })).resolves.toBeDefined();
});

test("does not plan a step as idle if a command on another host may give it work", async () => {
  const before = await toServerCircuit(command("touch ROOT/new"));
  const later = toCircuit(step("absent", "new"));
  const { changes } = await embedded.plan(`depends_on = [circuit.server]\n${later}`, { before });
  expect(changes.filter(({ decision }) => isIdle(decision))).toEqual([]);
});
