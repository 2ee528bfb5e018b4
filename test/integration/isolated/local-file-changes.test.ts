/** Tests how the final plan of an instance is compared with a saved plan. */
import { expect, test, vi } from "vitest";
import { withLocalFileChecks } from "../../../provider/adapters/local-file-changes.ts";
import { readSavedPlan } from "../../../provider/adapters/saved-plan-changes.ts";
import type { PlanRequest, Provider } from "../../../src/core/index.ts";
import { kinds } from "../../../src/resources/index.ts";
import { normalizeSettings } from "../../../src/sdk/testing/engine-simulator.ts";
import { fromPlain, type PlainObject } from "../../../src/values/plain-data.ts";
import { schemaType } from "../../../src/values/schema/schema.ts";
import { nullValue, Unknown, type Value } from "../../../src/values/value.ts";

vi.mock("../../../provider/adapters/saved-plan-changes.ts");

const { schema } = kinds.get("conn3x_file")!;
const type = schemaType(schema);
const file = (settings: PlainObject): Value =>
  fromPlain(
    normalizeSettings(schema, { path: "/a", source: "a.txt", ssh: { address: "a" }, ...settings }),
    type,
  );

/** Returns the errors for a final plan. The saved plan has two hosts whose addresses were not known. */
async function planAgain(config: PlainObject, computed: PlainObject): Promise<readonly string[]> {
  const saved = [22, 23].map((port) => ({
    planned: file({ sha256: `hash${port}`, mode: "0644", ssh: { address: new Unknown(), port } }),
    prior: nullValue(type),
    isReplacement: false,
    private: new Uint8Array(),
    provider: "",
  }));
  vi.mocked(readSavedPlan).mockResolvedValue({ types: ["conn3x_file"], listChanges: () => saved });
  const settings = { ssh: { address: "a", port: 22 }, ...config };
  const planned = file({ sha256: "hash22", mode: "0644", ...settings, ...computed });
  const provider = {
    schema: { resources: new Map([["conn3x_file", schema]]) },
    planResource: async () => ({ planned, diagnostics: [] }),
  } as unknown as Provider;
  const request = { type: "conn3x_file", config: file(settings), prior: nullValue(type) } as PlanRequest;
  const { diagnostics } = await withLocalFileChecks(provider, () => "tfplan").planResource(request);
  return diagnostics.map(({ detail }) => detail);
}

test.each([
  ["accepts a consistent plan", {}, {}, []],
  ["reports a changed source", {}, { sha256: "other" }, ["The local file a.txt was modified"]],
  ["tells hosts apart by their known settings", {}, { sha256: "hash23" }, ["The local file a.txt"]],
  ["reports a changed setting", { mode: "0600" }, {}, ['The value of "mode" differs']],
  ["leaves an attribute that is not derived from the source to the engine", {}, { mode: "0600" }, []],
  [
    "ignores an instance that is not in the saved plan",
    { ssh: { address: "a", port: 24 } },
    { sha256: "other" },
    [],
  ],
])("%s", async (_, config, computed, expected) => {
  expect(await planAgain(config, computed)).toEqual(expected.map((text) => expect.stringContaining(text)));
});
