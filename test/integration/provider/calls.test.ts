/** Sends every call of the plugin protocol to a provider process, in the same way as OpenTofu. */

import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  callFunction,
  configureProvider,
  getFunctions,
  getMetadata,
  getProviderSchema,
  stopProvider,
  validateProviderConfig,
} from "../../../provider/server/rpc/provider-calls.ts";
import {
  applyResourceChange,
  importResourceState,
  moveResourceState,
  planResourceChange,
  readDataSource,
  readResource,
  upgradeResourceState,
  validateDataResourceConfig,
  validateResourceConfig,
} from "../../../provider/server/rpc/resource-calls.ts";
import { BlockSchema } from "../../../provider/server/wire/tfplugin6.generated.ts";
import { fromWireValue, toWireValue } from "../../../provider/server/wire/values.ts";
import { createMemoryProvider } from "../../../provider/testing/memory-provider.ts";
import { useProviderProcesses } from "../../../provider/testing/process.ts";
import { createCodec } from "../../../src/platform/grpc/protobuf.ts";
import { fromPlain, type Plain, toPlain } from "../../../src/values/plain-data.ts";
import { schemaType } from "../../../src/values/schema/schema.ts";
import { nullValue } from "../../../src/values/value.ts";

const { directory, start } = useProviderProcesses();

const { schema } = createMemoryProvider("/dev/null");
const noteType = schemaType(schema.resources.get("conn3x_note")!);
const providerType = schemaType(schema.provider);
const decodeBlock = createCodec(BlockSchema).decode;
const typeName = "conn3x_note";
const none = new Uint8Array();
const wireNote = (note: { [name: string]: Plain }) => toWireValue(fromPlain(note, noteType), noteType);
const noNote = toWireValue(nullValue(noteType), noteType);

describe("the schema", () => {
  it("is sent with every flag", async () => {
    const { client } = await start();
    const { resources, provider, capabilities, diagnostics } = await client.call(getProviderSchema, {});
    expect(diagnostics).toEqual([]);
    expect(capabilities).toEqual({
      $typeName: "tfplugin6.ServerCapabilities",
      planDestroy: true,
      getProviderSchemaOptional: true,
      moveResourceState: true,
      generateResourceConfig: true,
    });
    expect(decodeBlock(provider!.block).attributes.map(({ name }) => name)).toEqual(["prefix"]);
    const note = resources[typeName]!;
    expect(note.version).toBe(1n);
    const byName = new Map(
      decodeBlock(note.block).attributes.map((attribute) => [attribute.name, attribute]),
    );
    expect(byName.get("name")).toMatchObject({ required: true, optional: false, computed: false });
    expect(byName.get("secret")).toMatchObject({ optional: true, sensitive: true });
    expect(byName.get("revision")).toMatchObject({ optional: false, computed: true });
    expect(Buffer.from(byName.get("labels")!.type).toString()).toBe('["map","string"]');
    expect(Buffer.from(byName.get("triggers")!.type).toString()).toBe('"dynamic"');
    expect(decodeBlock(note.block).blocks).toMatchObject([{ typeName: "place", nesting: 1 }]);
  });
});

describe("a resource", () => {
  it("is planned, created, read, upgraded, imported and deleted", async () => {
    const { client } = await start({ environment: { CONN3X_MEMORY_HOST: join(directory(), "life.json") } });
    await client.call(configureProvider, {
      engineVersion: "1.12.6",
      config: toWireValue(fromPlain({ prefix: null }, providerType), providerType),
    });
    const config = wireNote({ name: "a", text: "hello", triggers: ["r", { x: 1 }], weight: 2n ** 60n + 1n });
    const planned = await client.call(planResourceChange, {
      typeName,
      priorState: noNote,
      config,
      priorPrivate: none,
    });
    expect(planned.diagnostics).toEqual([]);
    const created = await client.call(applyResourceChange, {
      typeName,
      priorState: noNote,
      plannedState: planned.plannedState,
      config,
      plannedPrivate: planned.plannedPrivate,
    });
    expect(created.diagnostics).toEqual([]);
    const note = toPlain(fromWireValue(created.newState, noteType)) as { [name: string]: Plain };
    expect(note).toMatchObject({ name: "a", length: 5, triggers: ["r", { x: 1 }], weight: 2n ** 60n + 1n });
    expect(note.revision).toMatch(/^[0-9a-f]{16}$/);

    const read = await client.call(readResource, {
      typeName,
      currentState: created.newState,
      private: created.private,
    });
    expect(toPlain(fromWireValue(read.newState, noteType))).toEqual(note);

    const json = JSON.stringify({
      ...note,
      weight: "@",
      triggers: { value: ["r", { x: 1 }], type: triggersType },
    });
    const upgraded = await client.call(upgradeResourceState, {
      typeName,
      version: 1n,
      rawState: { json: Buffer.from(json.replace('"@"', String(2n ** 60n + 1n))) },
    });
    expect(upgraded.diagnostics).toEqual([]);
    expect(toPlain(fromWireValue(upgraded.upgradedState, noteType))).toEqual(note);

    const imported = await client.call(importResourceState, { typeName, id: "a" });
    expect(toPlain(fromWireValue(imported.importedResources[0]?.state, noteType))).toEqual(note);

    const destroyed = await client.call(planResourceChange, {
      typeName,
      priorState: created.newState,
      config: noNote,
      priorPrivate: created.private,
    });
    expect(fromWireValue(destroyed.plannedState, noteType).data).toBeNull();
    const deleted = await client.call(applyResourceChange, {
      typeName,
      priorState: created.newState,
      plannedState: destroyed.plannedState,
      config: noNote,
      plannedPrivate: none,
    });
    expect(fromWireValue(deleted.newState, noteType).data).toBeNull();
    const gone = await client.call(readResource, { typeName, currentState: created.newState, private: none });
    expect(fromWireValue(gone.newState, noteType).data).toBeNull();
  });

  it("reports the attribute that is invalid and the attribute that forces replacement", async () => {
    const { client } = await start();
    const { diagnostics } = await client.call(validateResourceConfig, {
      clientCapabilities: undefined,
      typeName,
      config: wireNote({ name: "a", text: "invalid" }),
    });
    expect(diagnostics).toMatchObject([
      {
        severity: 1,
        summary: "Invalid text",
        attribute: { steps: [{ selector: { case: "attributeName", value: "text" } }] },
      },
    ]);
    const { requiresReplace } = await client.call(planResourceChange, {
      typeName,
      priorState: wireNote({ name: "a", length: 0, revision: "0" }),
      config: wireNote({ name: "b" }),
      priorPrivate: none,
    });
    expect(requiresReplace).toMatchObject([
      { steps: [{ selector: { case: "attributeName", value: "name" } }] },
    ]);
  });

  it("can exceed 64 MiB in both requests and responses", async () => {
    const { client } = await start();
    const text = "x".repeat(65 * 1024 * 1024);
    const { plannedState } = await client.call(planResourceChange, {
      typeName,
      priorState: noNote,
      config: wireNote({ name: "big", text }),
      priorPrivate: none,
    });
    const planned = fromWireValue(plannedState, noteType).data as ReadonlyMap<string, { data: unknown }>;
    expect((planned.get("text")!.data as string).length).toBe(text.length);
  });
});

const triggersType = ["tuple", ["string", ["object", { x: "number" }]]];

describe("an internal error", () => {
  it("becomes a diagnostic with the call and the error type, but without the error message", async () => {
    const { client } = await start();
    const config = wireNote({ name: "a", text: "throw in validate" });
    const { diagnostics } = await client.call(validateResourceConfig, {
      clientCapabilities: undefined,
      typeName,
      config,
    });
    expect(diagnostics).toMatchObject([{ severity: 1, summary: "Internal error in Conn3x" }]);
    expect(diagnostics[0]?.detail).toMatch(/while handling ValidateResourceConfig: TypeError at \w+/);
    expect(diagnostics[0]?.detail).not.toContain("asked to");
    // The process must keep serving requests.
    expect((await client.call(getMetadata, {})).resources).toHaveLength(1);
  });

  it("is returned as a diagnostic for a malformed request, a wrongly typed value or an unknown resource type", async () => {
    const { client } = await start();
    const garbage = await client.raw("/tfplugin6.Provider/ReadResource", Buffer.from("ff", "hex"));
    expect(readResource.response.decode(garbage).diagnostics[0]?.detail).toContain("is truncated");
    const { diagnostics } = await client.call(validateResourceConfig, {
      clientCapabilities: undefined,
      typeName,
      config: { msgpack: Buffer.from("81a161c0", "hex"), json: none },
    });
    expect(diagnostics[0]?.detail).toContain("object with 10 attributes is required");
    const unknown = await client.call(readResource, {
      typeName: "conn3x_x",
      currentState: noNote,
      private: none,
    });
    expect(unknown.diagnostics[0]?.detail).toContain('unknown resource type "conn3x_x"');
  });

  it("fails the pending call if it is thrown outside of any call", async () => {
    const { client } = await start();
    const config = wireNote({ name: "a", text: "throw outside of a call" });
    const request = { typeName, priorState: noNote, plannedState: config, config, plannedPrivate: none };
    const { diagnostics, newState } = await client.call(applyResourceChange, request);
    expect(diagnostics[0]?.detail).toContain("RangeError at ");
    expect(diagnostics[0]?.detail).not.toContain("nobody catches");
    expect(newState).toBeUndefined();
    expect((await client.call(getMetadata, {})).resources).toHaveLength(1);
  });
});

describe("StopProvider", () => {
  it("lets a pending apply return its own result", async () => {
    const { client } = await start();
    const config = wireNote({ name: "a", text: "wait for the stop" });
    const request = { typeName, priorState: noNote, plannedState: config, config, plannedPrivate: none };
    const applied = client.call(applyResourceChange, request);
    await new Promise((resolve) => setTimeout(resolve, 100));
    expect(await client.call(stopProvider, {})).toEqual({
      $typeName: "tfplugin6.StopProviderResponse",
      error: "",
    });
    expect((await applied).diagnostics).toMatchObject([{ summary: "Stopped" }]);
  });
});

describe("an unknown function, an unknown data source or an unsupported move", () => {
  it("is reported in the error format of each call", async () => {
    const { client } = await start();
    expect((await client.call(getFunctions, {})).functions).not.toHaveProperty("f");
    expect((await client.call(callFunction, { name: "f", args: [] })).error?.text).toContain(
      'no function named "f"',
    );
    const data = { typeName: "conn3x_d", config: undefined };
    expect((await client.call(readDataSource, data)).diagnostics[0]?.detail).toContain("conn3x_d");
    expect((await client.call(validateDataResourceConfig, data)).diagnostics[0]?.severity).toBe(1);
    const move = { sourceTypeName: "conn3x_file", targetTypeName: typeName };
    expect((await client.call(moveResourceState, move)).diagnostics[0]?.summary).toBe(
      "Cannot move to a different resource type",
    );
  });
});

describe("the provider's configuration", () => {
  it("is validated and may contain unknown values", async () => {
    const { client } = await start();
    const validate = async (prefix: string) => {
      const config = {
        msgpack: Buffer.from(`81a6${Buffer.from("prefix").toString("hex")}${prefix}`, "hex"),
        json: none,
      };
      return (await client.call(validateProviderConfig, { config })).diagnostics;
    };
    expect(await validate("d40000")).toEqual([]);
    expect(await validate("a3626164")).toMatchObject([{ summary: "Bad prefix" }]);
  });
});
