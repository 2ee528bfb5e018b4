import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { InstanceKey } from "../../values/address.ts";
import { fromJson, parseJson } from "../../values/json/json.ts";
import { dynamicType, numberType, objectOf, stringType } from "../../values/type.ts";
import { numberValue, unknownValue } from "../../values/value.ts";
import { encodeText } from "./encode-text.ts";
import { escapeLikeGo, indentJson } from "./json-layout.ts";
import { readState } from "./read-state.ts";
import { serializeValue } from "./serialize-value.ts";
import { MutableState, type StateFile, type StateInstance } from "./state.ts";
import { compareKeys, formatState, serializeState } from "./write-state.ts";

/** Reads a state that OpenTofu or Terraform wrote for `capture.tf`. */
const fixture = (name: string): string =>
  readFileSync(new URL(`../testing/fixtures/${name}`, import.meta.url), "utf8");
const withConn3xProvider = (text: string): string =>
  text.replaceAll(
    JSON.stringify('provider["terraform.io/builtin/terraform"]'),
    JSON.stringify('provider["registry.opentofu.org/conn3x/conn3x"]'),
  );

const format = (state: StateFile): string => [...formatState(state)].join("");

function read(text: string): StateFile {
  const { state, problem } = readState(text, "terraform.tfstate");
  if (problem !== undefined) throw new Error(`${problem.summary}: ${problem.detail}`);
  return state;
}

describe("a state that another engine wrote", () => {
  for (const name of [
    "terraform-1.11.tfstate",
    "opentofu-1.12.tfstate",
    "opentofu-1.12-deposed.tfstate",
    "opentofu-empty.tfstate",
  ]) {
    test(`${name} round-trips byte for byte, with Conn3x resources and with foreign resources`, () => {
      const text = fixture(name).trimEnd();
      expect(format(read(text)).trimEnd()).toBe(text);
      expect(format(read(withConn3xProvider(text))).trimEnd()).toBe(withConn3xProvider(text));
    });
  }

  test("is parsed into resources, outputs and check results", () => {
    const state = read(withConn3xProvider(fixture("opentofu-1.12.tfstate")));
    expect(state.toolVersion).toBe("1.12.6");
    expect([...state.resources.keys()]).toEqual([
      "terraform_data.a",
      "terraform_data.bad",
      "terraform_data.c",
      "terraform_data.cbd",
    ]);
    expect([...state.resources.get("terraform_data.c")!.instances.keys()]).toEqual([0, 1]);
    expect([...state.resources.get("terraform_data.a")!.instances.keys()]).toEqual(["a", "h/k", "x<y"]);
    const bad = state.resources.get("terraform_data.bad")!.instances.get(undefined)!;
    expect(bad.tainted).toBe(true);
    expect(bad.dependencies).toEqual(["terraform_data.a", "terraform_data.c", "terraform_data.cbd"]);
    expect(state.outputs.get("plain")).toEqual({
      value: "9007199254740993",
      type: '"number"',
      sensitive: false,
    });
    expect(state.outputs.get("sec")!.sensitive).toBe(true);
    expect(state.checkResults).toContain('"check.x"');
  });

  test("keeps deposed objects separate from the current instances", () => {
    const state = read(withConn3xProvider(fixture("opentofu-1.12-deposed.tfstate")));
    const { instances, deposed } = state.resources.get("terraform_data.a")!;
    expect([...instances.keys()]).toEqual(["x", "y"]);
    expect([...deposed!.values()].map(({ key, deposed }) => [key, deposed])).toEqual([
      ["x", "e6eed53b"],
      ["y", "d04f75eb"],
    ]);
  });
});

test("serialises objects exactly as the other engine wrote them", () => {
  // This is the schema of `terraform_data`, whose attributes accept values of any type.
  const dynamic = dynamicType;
  const type = objectOf({ id: stringType, input: dynamic, output: dynamic, triggers_replace: dynamic });
  let objects = 0;
  for (const { instances } of read(
    withConn3xProvider(fixture("terraform-1.11.tfstate")),
  ).resources.values()) {
    for (const { attributes } of instances.values()) {
      const object = fromJson(parseJson(attributes), type);
      if (!("value" in object)) throw new Error(object.error);
      expect(indentJson(escapeLikeGo(serializeValue(object.value, type)), 5)).toBe(indentJson(attributes, 5));
      objects++;
    }
  }
  expect(objects).toBe(7);
});

test("refuses to serialise unknown values and infinite numbers", () => {
  expect(() => serializeValue(unknownValue(stringType), stringType)).toThrow(RangeError);
  expect(() => serializeValue(numberValue(Number.POSITIVE_INFINITY), numberType)).toThrow(RangeError);
});

describe("invalid state files", () => {
  const good = fixture("opentofu-empty.tfstate");
  for (const [label, text, summary] of [
    ["rejects a truncated file", fixture("opentofu-1.12.tfstate").slice(0, 2000), "State file is corrupt"],
    ["rejects an unrelated JSON object", '{"a": 1}', "Invalid state file"],
    ["rejects a JSON array", "[]", "Invalid state file"],
    [
      "rejects a newer format version",
      good.replace('"version": 4', '"version": 5'),
      "State file format is too new",
    ],
    [
      "rejects an older format version",
      good.replace('"version": 4', '"version": 3'),
      "State file format is too old",
    ],
    [
      "rejects a format version that is not a number",
      good.replace('"version": 4', '"version": "4"'),
      "State file is corrupt",
    ],
    [
      "rejects an encrypted state",
      '{"meta":{},"encrypted_data":"YQ==","encryption_version":"v0"}',
      "State file is encrypted",
    ],
    ["rejects a missing lineage", good.replace("lineage", "x"), "State file is corrupt"],
    ["rejects a negative serial", good.replace(/"serial": \d+/, '"serial": -1'), "State file is corrupt"],
    [
      "rejects an invalid module address",
      withConn3xProvider(fixture("opentofu-1.12.tfstate")).replace(
        '"mode": "managed"',
        '"module": "module.a[", "mode": "managed"',
      ),
      "State file is corrupt",
    ],
    [
      "rejects attributes with balanced brackets that are not valid JSON",
      withConn3xProvider(fixture("opentofu-1.12.tfstate")).replace('"id": "', '"id" "'),
      "State file is corrupt",
    ],
    [
      "rejects a duplicate instance",
      withConn3xProvider(fixture("opentofu-1.12.tfstate")).replace('"index_key": 1', '"index_key": 0'),
      "State file is corrupt",
    ],
    [
      "rejects a duplicate deposed object",
      withConn3xProvider(fixture("opentofu-1.12-deposed.tfstate")).replace("d04f75eb", "e6eed53b"),
      "State file is corrupt",
    ],
  ] as const) {
    test(label, () => expect(readState(text, "terraform.tfstate").problem?.summary).toBe(summary));
  }

  test("treats an empty file as an empty state", () => expect(read("").serial).toBe(0));
});

const instance = (key: InstanceKey, attributes = "{}"): StateInstance => ({
  key,
  tainted: false,
  schemaVersion: 0,
  attributes,
  sensitivePaths: "[]",
  private: new Uint8Array(),
  dependencies: [],
  createBeforeDestroy: false,
});

test("adds, replaces and removes instances, and removes a resource with its last instance", () => {
  const state = new MutableState(read(""));
  state.put("conn3x_file", "a", instance("h1"));
  state.put("conn3x_file", "a", instance("h2"));
  state.put("conn3x_file", "a", instance("h1", '{"x":1}'));
  expect(state.get("conn3x_file.a", "h1")!.attributes).toBe('{"x":1}');
  state.remove("conn3x_file.a", "h1");
  expect([...state.resources.get("conn3x_file.a")!.instances.keys()]).toEqual(["h2"]);
  state.remove("conn3x_file.a", "h2");
  expect(state.resources.size).toBe(0);
});

test("writes a consistent snapshot even if the state changes during the write", () => {
  const text = withConn3xProvider(fixture("opentofu-1.12.tfstate"));
  const file = read(text);
  const state = new MutableState(file);
  const { bytes } = encodeText(serializeState(state.toFile(file)));
  state.remove("terraform_data.c", 0);
  state.put("terraform_data", "a", instance("a"));
  expect(indentJson(Buffer.concat([...bytes]).toString(), 0)).toBe(text.trimEnd());
});

test("round-trips arbitrary instances", async () => {
  const key = fc.oneof(fc.constant(undefined), fc.nat(), fc.string());
  const stored = fc.record({
    key,
    tainted: fc.boolean(),
    schemaVersion: fc.nat(),
    attributes: fc.dictionary(fc.string(), fc.jsonValue()).map((object) => JSON.stringify(object)),
    private: fc.uint8Array(),
    dependencies: fc.array(fc.string()),
    createBeforeDestroy: fc.boolean(),
  });
  await fc.assert(
    fc.property(fc.uniqueArray(stored, { selector: ({ key }) => key }), (instances) => {
      const state = new MutableState(read(""));
      for (const one of instances) state.put("conn3x_file", "a", { ...one, sensitivePaths: "[]" });
      const text = format(state.toFile({ serial: 1, lineage: "l" }));
      const back = [...(read(text).resources.get("conn3x_file.a")?.instances.values() ?? [])];
      const plain = (list: readonly { key: InstanceKey; attributes: string; private: Uint8Array }[]) =>
        list
          .map((one) => ({ ...one, attributes: JSON.parse(one.attributes), private: [...one.private] }))
          .sort((a, b) => compareKeys(a.key, b.key));
      expect(plain(back)).toEqual(plain(instances.map((one) => ({ ...one, sensitivePaths: "[]" }))));
    }),
  );
});

test("reads each instance as JSON.parse does, if neighbours have equal or similar fields", async () => {
  const fields = fc.record(
    {
      sensitive_attributes: fc.constantFrom(null, [], [[]], [[], []]),
      private: fc.constantFrom("", "YWJj", "YWJjZA=="),
      dependencies: fc.constantFrom([], ["a.b"], ["a.b", "a.c"], ["a.bc"]),
    },
    { requiredKeys: [] },
  );
  await fc.assert(
    fc.property(fc.array(fields, { minLength: 1 }), fc.constantFrom(undefined, 2), (all, indent) => {
      const instances = all.map((one, i) => ({ index_key: i, attributes: { i }, ...one }));
      const provider = 'provider["registry.opentofu.org/conn3x/conn3x"]';
      const resources = [{ mode: "managed", type: "conn3x_file", name: "a", provider, instances }];
      const file = { version: 4, terraform_version: "1.12.0", serial: 1, lineage: "l", resources };
      const found = read(JSON.stringify(file, null, indent)).resources.get("conn3x_file.a")!.instances;
      expect(
        [...found.values()].map((one) => [
          JSON.parse(one.attributes),
          JSON.parse(one.sensitivePaths),
          Buffer.from(one.private).toString("base64"),
          one.dependencies,
        ]),
      ).toEqual(
        instances.map((one) => [
          one.attributes,
          one.sensitive_attributes ?? [],
          one.private ?? "",
          one.dependencies ?? [],
        ]),
      );
    }),
  );
});

test("indents any JSON like JSON.stringify with two spaces", async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), (json) => {
      expect(indentJson(JSON.stringify(json), 0)).toBe(JSON.stringify(json, null, 2));
      expect(indentJson(JSON.stringify(json, null, 4), 0)).toBe(JSON.stringify(json, null, 2));
    }),
  );
});
