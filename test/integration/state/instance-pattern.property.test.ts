import fc from "fast-check";
import { expect, test } from "vitest";
import { readState } from "../../../src/engine/state/read-state.ts";
import { withoutCaching } from "../../../src/values/caching/caching-switch.ts";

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
        expect(readState(text, "state")).toEqual(await withoutCaching(async () => readState(text, "state")));
      },
    ),
    { numRuns: 300 },
  );
});
