import {
  chmodSync,
  chownSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { PluginLoadContext } from "../plugin-opt-in.ts";
import { findProgram } from "./discovery.ts";
import { platform, writePins } from "./lock-file.ts";
import { pinPrograms, resolvePinnedProgram } from "./pin-checksums.ts";
import { fakeProgram, writeProgram } from "./testing/fake-program.ts";
import { isPrivateGroup } from "./user-private-group.ts";

vi.setConfig({ testTimeout: 60_000 });
const name = "conn3x-resource-x";
/** The SHA-256 checksum of "abc", from FIPS 180-2, appendix B.1. */
const abcChecksum = "sha256:ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
let directory: string;
let context: PluginLoadContext;
const at = (path: string) => join(directory, path);
const install = (text: string, where = ".conn3x/plugins") => writeProgram(at(`${where}/${name}`), text);
const pinOnOtherPlatform = () =>
  writePins(directory, { [name]: { version: "1.0.0", checksums: { aix_ppc64: abcChecksum } } });

beforeEach(() => {
  directory = realpathSync(mkdtempSync(join(tmpdir(), "conn3x-pins-")));
  const path = `${relative(".", at("relative"))}:${at("bin")}`;
  context = {
    directory,
    environment: { CONN3X_PLUGINS: "allow", HOME: at("home"), XDG_DATA_DIRS: at("share"), PATH: path },
  };
});
afterEach(() => rmSync(directory, { recursive: true }));

test("prefers the most specific plug-in directory and ignores relative PATH entries", async () => {
  install("abc", "relative");
  await expect(findProgram(name, context)).rejects.toThrow(`${name} is not installed`);
  for (const where of [
    "bin",
    "share/conn3x/plugins",
    "home/.local/share/conn3x/plugins",
    ".conn3x/plugins",
  ]) {
    const path = install("abc", where);
    expect(await findProgram(name, context)).toEqual({ path, checksum: abcChecksum });
  }
});

test.each([".conn3x", `.conn3x/plugins/${name}`])(
  "rejects a plug-in if %s is world-writable",
  async (path) => {
    install("abc");
    chmodSync(at(path), 0o777);
    await expect(findProgram(name, context)).rejects.toThrow(`${at(path)} is world-writable`);
  },
);

test.skipIf(process.getuid?.() !== 0)(
  "rejects a plug-in directory that a shared group can write to",
  async () => {
    install("abc");
    chmodSync(at(".conn3x"), 0o775);
    chownSync(at(".conn3x"), 0, 0);
    await findProgram(name, context);
    chownSync(at(".conn3x"), 0, 100);
    await expect(findProgram(name, context)).rejects.toThrow(".conn3x is writable by group 100");
  },
);

test.each([
  ["ann:x:7:8:", "ann:x:8:", true],
  ["ann:x:7:8:", "ann:x:8:ann", true],
  ["ann:x:7:8:", "ann:x:8:ann,bob", false],
  ["ann:x:7:8:\nbob:x:9:8:", "ann:x:8:", false],
  ["ann:x:7:8:", "users:x:8:", false],
  ["bob:x:9:8:", "bob:x:8:", false],
  ["ann:x:7:8:", "", false],
])("given passwd %j and group %j, isPrivateGroup returns %s", (passwd, group, isPrivate) => {
  writeFileSync(at("passwd"), passwd);
  writeFileSync(at("group"), group);
  expect(isPrivateGroup({ uid: 7, gid: 8 }, directory)).toBe(isPrivate);
});

test("pins an executable once, and does not start a modified one until it is upgraded", async () => {
  install(fakeProgram(""));
  await expect(resolvePinnedProgram(name, context)).rejects.toThrow("is not pinned");
  await pinPrograms([name], context, false);
  const { ino } = statSync(at("conn3x.lock.json"));
  await pinPrograms([name], context, false);
  expect(statSync(at("conn3x.lock.json")).ino).toBe(ino);

  install(`${fakeProgram("", { version: "2.0.0" })}require("fs").writeFileSync("${at("ran")}", "")`);
  await expect(resolvePinnedProgram(name, context)).rejects.toThrow("does not match conn3x.lock.json");
  await expect(pinPrograms([name], context, false)).rejects.toThrow('run "conn3x init -upgrade"');
  expect(existsSync(at("ran"))).toBe(false);
  await pinPrograms([name], context, true);
  expect(existsSync(at("ran"))).toBe(true);
  expect(await resolvePinnedProgram(name, context)).toMatchObject({ version: "2.0.0" });

  await pinPrograms([], context, false);
  expect(readFileSync(at("conn3x.lock.json"), "utf8")).not.toContain(name);
});

test("passes only the environment variables that the plug-in has declared and the user allows", async () => {
  const declaring = fakeProgram("").replace("|unix|s", "|unix|s|BOTH,DECLARED");
  install(`${declaring}if (process.env.ALLOWED || process.env.BOTH) process.exit(1)`);
  writeFileSync(
    at("conn3x.json"),
    JSON.stringify({ programs: { [name]: { environment: ["ALLOWED", "BOTH"] } } }),
  );
  const environment = { CONN3X_PLUGINS: "allow", PATH: "/bin", ALLOWED: "a", BOTH: "b", DECLARED: "d" };
  expect(await pinPrograms([name], { directory, environment }, false)).toMatchObject({
    [name]: { environment: ["BOTH", "DECLARED"] },
  });
  expect((await resolvePinnedProgram(name, { directory, environment })).environment).toEqual({
    PATH: "/bin",
    BOTH: "b",
  });
});

test("accepts an identical file that was pinned on another platform", async () => {
  await pinOnOtherPlatform();
  install("abc");
  expect(await resolvePinnedProgram(name, context)).toMatchObject({ version: "1.0.0" });
  install("abd");
  await expect(resolvePinnedProgram(name, context)).rejects.toThrow(
    `no checksum for ${platform}, only for aix_ppc64`,
  );
});

test.each([
  ["1.0.0", ["aix_ppc64", platform]],
  ["1.1.0", [platform]],
])("after an upgrade to %s, keeps the checksums for %j", async (version, platforms) => {
  await pinOnOtherPlatform();
  install(fakeProgram("", { version }));
  expect(Object.keys((await pinPrograms([name], context, true))[name]!.checksums)).toEqual(platforms);
});

test("refuses to pin or run an executable unless plug-ins are allowed", async () => {
  await expect(pinPrograms([name], { directory, environment: {} }, true)).rejects.toThrow(
    "CONN3X_PLUGINS=allow",
  );
  await expect(resolvePinnedProgram(name, { ...context, refused: "-no-exec is set" })).rejects.toThrow(
    "-no-exec",
  );
});

test.each([
  ["conn3x.lock.json", "<<<<<<< HEAD", "does not contain valid JSON. Restore the file"],
  ["conn3x.lock.json", '{"format":2,"programs":{}}', "a newer version of Conn3x"],
  ["conn3x.lock.json", '{"format":1,"programs":{"a":null}}', "corrupt"],
  ["conn3x.json", '{"programs":[]}', "must be an object"],
  ["conn3x.json", '{"programs":{"../sh":{}}}', "without a directory"],
  ["conn3x.json", `{"programs":{"${name}":{"timeot":1}}}`, 'Did you mean "timeout"'],
  ["conn3x.json", `{"programs":{"${name}":{"timeout":0}}}`, "number of seconds"],
  [
    "conn3x.json",
    `{"programs":{"${name}":{"environment":["SSH_AUTH_SOCK"]}}}`,
    "cannot be passed to a plug-in",
  ],
])("rejects a %s that contains %s", async (file, text, error) => {
  install("abc");
  writeFileSync(at(file), text);
  await expect(resolvePinnedProgram(name, context)).rejects.toThrow(error);
});

test("keeps the module pins when it writes the lock file, and fails instead if the file is read-only", async () => {
  const modules = { "https://example.com/a.zip": { name: "a", checksum: abcChecksum } };
  writeFileSync(at("conn3x.lock.json"), JSON.stringify({ format: 1, modules, programs: {} }));
  await pinOnOtherPlatform();
  await expect(pinPrograms([], context, false, true)).rejects.toThrow("conn3x.lock.json is out of date");
  expect(JSON.parse(readFileSync(at("conn3x.lock.json"), "utf8"))).toMatchObject({
    modules,
    programs: { [name]: {} },
  });
});
