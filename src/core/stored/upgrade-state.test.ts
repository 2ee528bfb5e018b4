/** Tests how stored objects are decoded, upgraded and refused. */

import { expect, test } from "vitest";
import { isFromPlugin, kinds } from "../../resources/index.ts";
import { getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { createStateUpgrader } from "./state-upgrader.ts";
import { upgradeState } from "./upgrade-state.ts";

const upgraded = (type: string, stored: object) => {
  const { schema } = kinds.get(type)!;
  const { value } = upgradeState(type, schema, schema.version, JSON.stringify(stored));
  return (name: string) => getPath(value!, at(name))?.data;
};

test.each([0, 1])("refuses schema version %i of every built-in kind", (version) => {
  for (const kind of [...kinds.values()].filter((one) => !isFromPlugin(one)))
    expect(upgradeState(kind.type, kind.schema, version, "{}")).toEqual({
      diagnostics: [expect.objectContaining({ code: "outdated-state" })],
    });
});

test.each<[string, object, string]>([
  ["a required setting is null", { path: null }, "path is required, but its value is null."],
  ["a required setting is missing", { path: undefined }, "path is required, but its value is null."],
  [
    "a string contains a NUL character",
    { path: "/a\0b" },
    "path must not contain a NUL character (\\u0000).",
  ],
  ["a number is too large", { ssh: { port: 1e300 } }, "ssh.port is too large to be represented as a number."],
  [
    "a bastion has no address",
    { ssh: { bastion: [{}] } },
    "ssh.bastion[0].address is required, but its value is null.",
  ],
])("rejects a stored object if %s", (_, changes, why) => {
  const { schema } = kinds.get("conn3x_file")!;
  const stored = JSON.stringify({ path: "/a", content: "a\0b", sha256: "\0", ...changes });
  const { value, diagnostics } = upgradeState("conn3x_file", schema, schema.version, stored);
  expect(value).toBeUndefined();
  expect(diagnostics.map(({ detail }) => detail)).toEqual([
    `The state contains a conn3x_file resource that cannot be loaded. ${why} Restore the state from a backup.`,
  ]);
});

test("accepts NUL characters in file content and in output from the host", () => {
  expect(upgraded("conn3x_file", { path: "/a", content: "a\0b", sha256: "\0" })("content")).toBe("a\0b");
  expect(upgraded("conn3x_command", { run: "x", stdout: "\0" })("stdout")).toBe("\0");
});

test("shares a login that was parsed before, and returns the same results as without caching", () => {
  const { schema } = kinds.get("conn3x_file")!;
  const upgrade = createStateUpgrader();
  const texts = [
    '{"path":"/a","ssh":{"address":"one"}}',
    '{"ssh":{"address":"one"},"path":"/b"}',
    '{"path":"/a","ssh":{"address":"two"}}',
    '{"path":null,"ssh":{"address":"one"}}',
    '{"path":"/a","ssh":{"address":"one"}} more',
    '{"path":"/a","ssh":{"port":1e300}}',
    '{"path":"/a","ssh":{address}}',
    '{"path":"/a"}',
    "[]",
  ];
  const answers = (by: typeof upgradeState) =>
    [...texts, ...texts].map((text) => by("conn3x_file", schema, schema.version, text));
  expect(answers(upgrade)).toEqual(answers(upgradeState));
  const [first, second] = answers(upgrade).map(({ value }) => value && getPath(value, at("ssh")));
  expect(first).toBeDefined();
  expect(second).toBe(first);
});

test("shares a large attribute between hosts, and still validates each login", () => {
  const { schema } = kinds.get("conn3x_tree")!;
  const files = Object.fromEntries(Array.from({ length: 1000 }, (_, i) => [`d${i}`, "directory"]));
  const texts = [{ address: "one" }, { address: "two" }, { port: 1e300 }].map((ssh) =>
    JSON.stringify({ path: "/a", source: "a", files, ssh }),
  );
  const upgradeAll = (upgrade: typeof upgradeState) =>
    texts.map((text) => upgrade("conn3x_tree", schema, schema.version, text));
  const results = upgradeAll(createStateUpgrader());
  expect(results).toEqual(upgradeAll(upgradeState));
  const [first, second] = results.map(({ value }) => value && getPath(value, at("files")));
  expect(first).toBeDefined();
  expect(second).toBe(first);
});
