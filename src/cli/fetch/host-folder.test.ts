import {
  chmodSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { HostFolder } from "./host-folder.ts";
import { nameHostFolders, toLocalName } from "./local-names.ts";

let root: string;
let folder: HostFolder;
const at = (path: string): string => join(root, path);
const read = (path: string): string => readFileSync(at(path), "utf8");

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "conn3x-fetch-"));
  mkdirSync(at("outside"));
  writeFileSync(at("outside/a"), "mine");
  folder = new HostFolder(at("web1"));
  return () => rmSync(root, { recursive: true });
});

function begin(path: string, content: string): void {
  folder.beginFile(path.split("/").map((name) => Buffer.from(name)));
  folder.write(Buffer.from(content));
}

function receive(path: string, content: string): void {
  begin(path, content);
  folder.endFile(true);
}

test.each([
  ["web1", "a"],
  ["web1/etc", "etc/a"],
  ["web1/etc", "etc/new/a"],
])("does not follow the existing link %s to write %s", (link, path) => {
  mkdirSync(join(at(link), ".."), { recursive: true });
  symlinkSync(at("outside"), at(link));
  receive(path, "theirs");
  expect([readdirSync(at("outside")), read("outside/a")]).toEqual([["a"], "mine"]);
  expect(folder.failed).toEqual([
    { path: `/${path}`, reason: `the local path ${at(link)} is a symbolic link` },
  ]);
});

test.each([
  ["symbolic", symlinkSync],
  ["hard", linkSync],
])("replaces an existing %s link instead of writing through it", (_, createLink) => {
  mkdirSync(at("web1"));
  createLink(at("outside/a"), at("web1/a"));
  receive("a", "theirs");
  expect([read("web1/a"), read("outside/a")]).toEqual(["theirs", "mine"]);
});

test("refuses a directory that all users can write to", () => {
  mkdirSync(at("web1"));
  chmodSync(at("web1"), 0o777);
  receive("a", "secret");
  expect([readdirSync(at("web1")), folder.failed.length]).toEqual([[], 1]);
});

test.each([
  ["the same name", "a", "a"],
  ["a name with the same encoding", "a%0A", "a\n"],
  ["a path below it", "a", "a/b"],
  ["a name that is too long", "a", "b".repeat(300)],
  ["a path that is too deep", "a", `${"b/".repeat(101)}c`],
])("keeps a file and reports a failure if the host then sends %s", (_, first, second) => {
  receive(first, "first");
  receive(second, "second");
  expect([readdirSync(at("web1")), read(`web1/${first}`)]).toEqual([[first], "first"]);
  expect([folder.copied, folder.failed.length]).toEqual([[{ path: `/${first}`, size: 5 }], 1]);
});

test.each([
  ["the host fails to read it", () => folder.endFile(false)],
  ["the transfer ends", () => folder.discardPartialFile()],
])("keeps the earlier copy of a file and no temporary file if %s", (_, end) => {
  mkdirSync(at("web1"));
  writeFileSync(at("web1/a"), "earlier");
  begin("a", "half");
  expect(read("web1/a")).toBe("earlier");
  end();
  expect([readdirSync(at("web1")), read("web1/a"), folder.copied]).toEqual([["a"], "earlier", []]);
});

test.each([
  [Buffer.from("größe 100%.txt"), "größe 100%.txt"],
  [Buffer.from("a\n\t\x1b[2J\x7f"), "a%0A%09%1B[2J%7F"],
  [Buffer.from("\u202etxt\u009b"), "%E2%80%AEtxt%C2%9B"],
  [Buffer.from([0x61, 0xff, 0x9b]), "a%FF%9B"],
  [Buffer.from(".Git"), "%2EGit"],
  [Buffer.from("HEAD"), "%48EAD"],
  [Buffer.from(".g\u200cit"), ".g%E2%80%8Cit"],
])("gives the name in case %# a printable local name", (name, local) => {
  expect(toLocalName(name)).toBe(local);
});

test("gives every host its own folder directly in the output directory", () => {
  const names = ["..", ".", "a/../..", "%2E.", "db.example.org", "fd00::1", "twin"];
  const hosts = [...names.map((host) => ({ circuit: "a", host })), { circuit: "b", host: "twin" }];
  expect([...nameHostFolders(hosts).values()]).toEqual([
    "%2E.",
    "%2E",
    "a%2F..%2F..",
    "%252E.",
    "db.example.org",
    "fd00::1",
    "twin@a",
    "twin@b",
  ]);
});
