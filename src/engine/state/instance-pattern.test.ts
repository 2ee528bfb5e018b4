import { expect, test } from "vitest";
import { JsonScanner } from "../../values/json/json-scanner.ts";
import { createInstancePattern, readMatchingInstance } from "./instance-pattern.ts";
import { createSharedFieldReaders } from "./json-type-checks.ts";
import { readInstance } from "./read-state.ts";

const address = "conn3x_file.web__motd";

const createInstance = (i: number, changes: object = {}) => ({
  index_key: `web${i}`,
  schema_version: 0,
  attributes: { "a.b(": null, content: `"${i}": \\ é\n`, on: true, ssh: { bastion: [], port: -1.5e30 * i } },
  sensitive_attributes: [[{ type: "get_attr", value: "content" }]],
  private: Buffer.from(`machine ${i}`).toString("base64"),
  dependencies: ["conn3x_file.web__other"],
  ...changes,
});

function readWithPattern(model: string, text: string) {
  const pattern = createInstancePattern(model, readInstance(new JsonScanner(model), address));
  const scanner = new JsonScanner(text);
  const instance = pattern && readMatchingInstance(scanner, pattern, createSharedFieldReaders(address));
  return { instance, position: scanner.position };
}

test.for([
  ["on one line", undefined, {}],
  ["with indentation", 2, {}],
  ["without private data", undefined, { private: undefined }],
] as const)("matches an instance with other strings and numbers %s", ([, indent, changes]) => {
  const [model, other] = [1, 2].map((i) => JSON.stringify(createInstance(i, changes), null, indent));
  const { instance, position } = readWithPattern(model!, other!);
  expect(position).toBe(other!.length);
  expect(instance!.key).toBe("web2");
  expect(JSON.parse(instance!.attributes)).toEqual(createInstance(2).attributes);
  expect(Buffer.from(instance!.private).toString()).toBe("private" in changes ? "" : "machine 2");
});

const variations: readonly (readonly [string, object])[] = [
  ["a status", { status: "tainted" }],
  ["a deposed key", { deposed: "0123abcd" }],
  ["another schema version", { schema_version: 1 }],
  ["other attributes", { attributes: { content: null } }],
  ["other sensitive paths", { sensitive_attributes: [] }],
  ["no private data", { private: undefined }],
  ["other dependencies", { dependencies: [] }],
  ["create_before_destroy", { create_before_destroy: true }],
];

test.for(variations)("consumes nothing if an instance has %s", ([, changes]) => {
  const [model, other] = [createInstance(1), createInstance(2, changes)].map((one) => JSON.stringify(one));
  expect(readWithPattern(model!, other!)).toEqual({ instance: undefined, position: 0 });
});
