/**
 * Engines declare whether they support write-only settings. The provider rejects these settings for an engine that
 * would store them.
 */
import { create } from "@bufbuild/protobuf";
import { expect, test } from "vitest";
import { createProvider } from "../../src/core/create-provider.ts";
import { createSessionPool } from "../../src/host/ssh/session-pool.ts";
import { fromPlain, type PlainObject } from "../../src/values/plain-data.ts";
import { schemaType } from "../../src/values/schema/schema.ts";
import { validateResourceConfig } from "./rpc/resource-calls.ts";
import { ValidateResourceConfigRequestSchema } from "./wire/tfplugin6.generated.ts";
import { toWireValue } from "./wire/values.ts";

const typeName = "conn3x_file";

/**
 * Validates a `conn3x_file` configuration for an engine with the given write-only capability, and returns the
 * diagnostics.
 */
async function validateFile(content: PlainObject, supportsWriteOnly: boolean | undefined) {
  const provider = createProvider({ sessions: createSessionPool() });
  const schema = provider.schema.resources.get(typeName)!;
  const nothing = Object.fromEntries(Object.keys(schema.attributes).map((name) => [name, null]));
  const blocks = Object.fromEntries(Object.keys(schema.blocks ?? {}).map((name) => [name, null]));
  const config = { ...nothing, ...blocks, path: "/srv/key", ...content };
  const { diagnostics = [] } = await validateResourceConfig.handle(
    create(ValidateResourceConfigRequestSchema, {
      typeName,
      config: toWireValue(fromPlain(config, schemaType(schema)), schemaType(schema)),
      clientCapabilities:
        supportsWriteOnly === undefined ? undefined : { writeOnlyAttributesAllowed: supportsWriteOnly },
    }),
    { provider, log: () => undefined },
  );
  await provider.close();
  return diagnostics.map(({ severity, summary, detail }) => [severity, summary, detail]);
}

const error = 1;

test.each([false, undefined])(
  "rejects secret_content if the engine's write-only capability is %s",
  async (supportsWriteOnly) => {
    const [problem, ...others] = await validateFile({ secret_content: "hidden-4711" }, supportsWriteOnly);
    expect(problem).toEqual([
      error,
      "Write-only setting would be stored in the state",
      expect.stringMatching(/^The setting secret_content is write-only/),
    ]);
    expect(others).toEqual([]);
    expect(String(problem)).not.toContain("hidden-4711");
  },
);

test("accepts secret_content if the engine supports write-only settings, and content with any engine", async () => {
  expect(await validateFile({ secret_content: "hidden-4711" }, true)).toEqual([]);
  expect(await validateFile({ content: "open" }, undefined)).toEqual([]);
});
