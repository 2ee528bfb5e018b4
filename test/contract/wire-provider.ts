/**
 * @module Adapts the bundled provider process to the contract suite's provider interface, calling it over the plugin
 * protocol as OpenTofu does.
 */
import { fromBinary } from "@bufbuild/protobuf";
import { expect } from "vitest";
import { configureProvider } from "../../provider/server/rpc/provider-calls.ts";
import {
  applyResourceChange,
  planResourceChange,
  readResource,
  upgradeResourceState,
  validateResourceConfig,
} from "../../provider/server/rpc/resource-calls.ts";
import type { Diagnostic as WireDiagnostic } from "../../provider/server/wire/tfplugin6.generated.ts";
import {
  type AttributePath,
  PlanResourceChangeResponseSchema,
  Severity,
} from "../../provider/server/wire/tfplugin6.generated.ts";
import { fromWireValue, toWireValue } from "../../provider/server/wire/values.ts";
import { type ProviderClient, startProvider } from "../../provider/testing/client.ts";
import { providerSchema } from "../../src/core/create-provider.ts";
import type { PlanRequest } from "../../src/core/provider.ts";
import type { Diagnostic } from "../../src/diagnostics/diagnostic.ts";
import type { ProviderUnderTest } from "../../src/sdk/testing/engine-simulator.ts";
import { deriveAction } from "../../src/sdk/testing/provider-response-assertions.ts";
import type { Path } from "../../src/values/path.ts";
import { schemaType } from "../../src/values/schema/schema.ts";
import { nullValue, type Value } from "../../src/values/value.ts";

const getResourceType = (name: string) => schemaType(providerSchema.resources.get(name)!);
const toWire = (value: Value, type: string) => toWireValue(value, getResourceType(type));

/**
 * Starts and configures a provider process.
 * @param program the path of the bundled provider
 */
export async function openWireProvider(program: string): Promise<ProviderUnderTest> {
  const { client, exited } = await startProvider(program);
  const settings = schemaType(providerSchema.provider);
  const begin = async () => {
    const configured = await client.call(configureProvider, {
      engineVersion: "1.12.6",
      config: toWireValue(nullValue(settings), settings),
    });
    expect(configured.diagnostics).toEqual([]);
  };
  await begin();
  return {
    begin,
    schema: providerSchema,
    givesReasons: false,
    async validate(type, config) {
      const response = await client.call(validateResourceConfig, {
        typeName: type,
        config: toWire(config, type),
        clientCapabilities: { writeOnlyAttributesAllowed: true },
      });
      return response.diagnostics.map(fromWire);
    },
    async upgrade(type, json) {
      const { version } = providerSchema.resources.get(type)!;
      const response = await client.call(upgradeResourceState, {
        typeName: type,
        version: BigInt(version),
        rawState: { json: Buffer.from(json) },
      });
      return {
        value: fromWireValue(response.upgradedState, getResourceType(type)),
        diagnostics: response.diagnostics.map(fromWire),
      };
    },
    async readResource({ type, current, private: kept }) {
      const response = await client.call(readResource, {
        typeName: type,
        currentState: toWire(current, type),
        private: kept,
      });
      return {
        state: fromWireValue(response.newState, getResourceType(type)),
        private: response.private,
        diagnostics: response.diagnostics.map(fromWire),
      };
    },
    planResource: (request) => plan(client, request),
    async applyResource({ type, prior, planned, config, plannedPrivate }) {
      const response = await client.call(applyResourceChange, {
        typeName: type,
        priorState: toWire(prior, type),
        plannedState: toWire(planned, type),
        config: toWire(config, type),
        plannedPrivate,
      });
      return {
        state: fromWireValue(response.newState, getResourceType(type)),
        private: response.private,
        diagnostics: response.diagnostics.map(fromWire),
      };
    },
    async close() {
      await client.raw("/plugin.GRPCController/Shutdown");
      client.close();
      expect(await exited).toBe(0);
    },
  };
}

async function plan(client: ProviderClient, { type, prior, config, priorPrivate }: PlanRequest) {
  const responseBytes = await client.raw(
    "/tfplugin6.Provider/PlanResourceChange",
    planResourceChange.request.encode({
      typeName: type,
      priorState: toWire(prior, type),
      config: toWire(config, type),
      priorPrivate,
    }),
  );
  const response = fromBinary(PlanResourceChangeResponseSchema, responseBytes);
  // The fields legacy_type_system and deferred are not in our .proto file, so they would show up as unknown fields.
  expect(response.$unknown, "E12").toBeUndefined();
  const planned = fromWireValue(response.plannedState, getResourceType(type));
  const requiresReplace = response.requiresReplace.map(fromWirePath);
  return {
    planned,
    requiresReplace,
    private: response.plannedPrivate,
    diagnostics: response.diagnostics.map(fromWire),
    decision: {
      action: deriveAction(prior, planned, requiresReplace),
      reasons: [],
      edits: [],
      drift: [],
      requiresReplace,
    },
  };
}

const fromWirePath = ({ steps }: AttributePath): Path =>
  steps.map(({ selector }) => {
    if (selector.case === "attributeName") return { attribute: selector.value };
    return selector.case === "elementKeyString" ? { key: selector.value } : { index: Number(selector.value) };
  });

const fromWire = ({ severity, summary, detail, attribute }: WireDiagnostic): Diagnostic => ({
  severity: severity === Severity.ERROR ? "error" : "warning",
  // The plug-in protocol has no field for a code, and the engine simulator needs only this one.
  code: summary.startsWith("Kept a copy") ? "content-copied" : "engine-diagnostic",
  summary,
  detail,
  ...(attribute === undefined ? {} : { attribute: fromWirePath(attribute) }),
});
