import fc from "fast-check";
import { expect, test } from "vitest";
import { JsonScanner } from "../../values/json/json-scanner.ts";
import { withoutSharing } from "../../values/sharing/sharing-switch.ts";
import { createInstancePattern, readMatchingInstance } from "./instance-pattern.ts";
import { createSharedFieldReaders } from "./json-type-checks.ts";
import { readInstance, readState } from "./read-state.ts";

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

const formatState = (instances: readonly object[], indent?: number): string =>
  JSON.stringify(
    {
      version: 4,
      terraform_version: "1.12.0",
      serial: 1,
      lineage: "a",
      resources: [
        {
          mode: "managed",
          type: "conn3x_file",
          name: "web__motd",
          provider: 'provider["registry.opentofu.org/conn3x/conn3x"]',
          instances,
        },
      ],
    },
    null,
    indent,
  );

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

test("reads valid and damaged states exactly as it does without patterns", async () => {
  const changes = fc.oneof(
    { weight: 5, arbitrary: fc.constant({}) },
    fc.constantFrom(...variations.map(([, one]) => one)),
  );
  const damage = fc.record({
    permille: fc.integer({ min: 300, max: 1000 }),
    removed: fc.nat(2),
    inserted: fc.constantFrom("", '"', "\\", ",", "}", "]", "0", "\n", " ", "\u0001", ',"index_key":"x"'),
  });
  await fc.assert(
    fc.asyncProperty(
      changes,
      fc.array(changes, { minLength: 20, maxLength: 40 }),
      fc.constantFrom(undefined, 2),
      fc.option(damage, { freq: 3 }),
      async (common, own, indent, edit) => {
        const instances = own.map((one, i) => createInstance(i, { ...common, ...one }));
        let text = formatState(instances, indent);
        if (edit !== null) {
          const at = Math.floor((edit.permille * text.length) / 1000);
          text = text.slice(0, at) + edit.inserted + text.slice(at + edit.removed);
        }
        expect(readState(text, "state")).toEqual(await withoutSharing(async () => readState(text, "state")));
      },
    ),
    { numRuns: 300 },
  );
});
