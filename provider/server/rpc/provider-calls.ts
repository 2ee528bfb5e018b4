/**
 * @module Implements the provider-level RPCs, which return schemas, configure or stop the provider, and call provider
 * functions.
 */

import { ephemeralResourceSchemas, listBlockSchema } from "../../../src/core/index.ts";
import type { Diagnostic } from "../../../src/diagnostics/diagnostic.ts";
import { callProviderFunction, providerFunctions } from "../../../src/host/inventory/provider-functions.ts";
import { listedTypes } from "../../../src/survey/list/listed-types.ts";
import { containsAnyMark, unmarkDeep } from "../../../src/values/marks.ts";
import type { ResourceSchema } from "../../../src/values/schema/schema.ts";
import { dynamicType } from "../../../src/values/type.ts";
import { toWireDiagnostics } from "../wire/diagnostics.ts";
import { type SchemaVariant, toWireProviderSchema, toWireSchema, wireSignatures } from "../wire/schemas.ts";
import { Provider } from "../wire/tfplugin6.generated.ts";
import { fromKnownWireValue, fromWireValue, toWireValue } from "../wire/values.ts";
import { diagnosticsResponse, providerType, type RpcContext, rpc } from "./rpc.ts";

const capabilities = {
  /**
   * Makes OpenTofu call the provider when it plans a destroy, so that the provider can reject the destroy or warn about
   * it.
   */
  planDestroy: true,
  /** Allows OpenTofu to use a cached schema instead of requesting it from every provider process. */
  getProviderSchemaOptional: true,
  /** Lets the provider report a helpful error when a `moved` block changes the resource type. */
  moveResourceState: true,
  /** Lets the provider choose the settings that `-generate-config-out` writes. */
  generateResourceConfig: true,
};

const listEphemeralSchemas = ({ ephemeral }: RpcContext["provider"]): ReadonlyMap<string, ResourceSchema> =>
  ephemeral === undefined ? new Map() : ephemeralResourceSchemas;

const getListedTypes = ({ listResources }: RpcContext["provider"]): readonly string[] =>
  listResources === undefined ? [] : listedTypes;

/** Lists the resource types, data sources and functions, without their schemas. */
export const getMetadata = rpc(Provider.method.getMetadata, {
  handle: (_, { provider }) => ({
    capabilities,
    dataSources: [...provider.schema.dataSources.keys()].map((typeName) => ({ typeName })),
    resources: [...provider.schema.resources.keys()].map((typeName) => ({ typeName })),
    ephemeralResources: [...listEphemeralSchemas(provider).keys()].map((typeName) => ({ typeName })),
    listResources: getListedTypes(provider).map((typeName) => ({ typeName })),
    functions: providerFunctions.map(({ name }) => ({ name })),
  }),
  failed: (problems) => ({ capabilities, ...diagnosticsResponse(problems) }),
});

const toWireSchemas = (schemas: ReadonlyMap<string, ResourceSchema>, variant: SchemaVariant | undefined) =>
  Object.fromEntries([...schemas].map(([name, schema]) => [name, toWireSchema(schema, variant)]));

/** Returns the schemas of the provider, its resource types and its data sources. */
export const getProviderSchema = rpc(Provider.method.getProviderSchema, {
  handle: (_, { provider, schemaVariant }) => ({
    provider: toWireProviderSchema(provider.schema.provider, schemaVariant),
    resources: toWireSchemas(
      provider.schema.resources,
      provider.isGeneratingConfig?.() ? "generating" : schemaVariant,
    ),
    dataSources: toWireSchemas(provider.schema.dataSources, schemaVariant),
    ephemeralResources: toWireSchemas(listEphemeralSchemas(provider), schemaVariant),
    listResources: Object.fromEntries(
      getListedTypes(provider).map((name) => [name, toWireSchema(listBlockSchema, schemaVariant)]),
    ),
    diagnostics: toWireDiagnostics(provider.problems ?? []),
    functions: wireSignatures(),
    capabilities,
  }),
  failed: (problems) => ({ capabilities, ...diagnosticsResponse(problems) }),
});

/** Validates the provider's configuration, which may contain unknown values. */
export const validateProviderConfig = rpc(Provider.method.validateProviderConfig, {
  handle: ({ config }, context) =>
    diagnosticsResponse(
      context.provider.validateProviderConfig(fromWireValue(config, providerType(context))),
    ),
  failed: diagnosticsResponse,
});

/** Configures the provider. The engine calls it before any call that connects to a host. */
export const configureProvider = rpc(Provider.method.configureProvider, {
  handle: async ({ config, engineVersion }, context) => {
    // An engine that reuses this process has finished its previous apply.
    await context.provider.confirmApply?.();
    context.log("info", "configuring the provider", { engineVersion });
    return diagnosticsResponse(context.provider.configure(fromWireValue(config, providerType(context))));
  },
  failed: diagnosticsResponse,
});

/**
 * Joins diagnostics into one string, for the two RPCs whose responses have an error string instead of a diagnostics
 * list.
 */
const errorText = (problems: readonly Diagnostic[]): string =>
  problems.map(({ summary, detail }) => `${summary}. ${detail}`).join("\n");

/**
 * Stops the provider when the user interrupts the run. RPCs that are in progress end cleanly and still return a
 * response.
 */
export const stopProvider = rpc(Provider.method.stopProvider, {
  handle: (_, { provider, log }) => {
    log("info", "received a stop request");
    provider.stop();
    return {};
  },
  failed: (problems) => ({ error: errorText(problems) }),
});

/** Returns the signatures of the `provider::conn3x::…` functions. */
export const getFunctions = rpc(Provider.method.getFunctions, {
  handle: () => ({ functions: wireSignatures() }),
  failed: diagnosticsResponse,
});

/** Evaluates a `provider::conn3x::…` function. */
export const callFunction = rpc(Provider.method.callFunction, {
  handle({ name, args }, { provider }) {
    const called = providerFunctions.find((candidate) => candidate.name === name);
    if (called === undefined)
      return { error: { text: `the Conn3x provider has no function named "${name}"` } };
    const values = args.map((arg, index) =>
      fromKnownWireValue(arg, (called.params[index] ?? called.variadic)?.type ?? dynamicType),
    );
    const result = callProviderFunction(called, values, process.cwd(), provider.isValidating?.() !== true);
    return "error" in result
      ? { error: { text: result.error } }
      : { result: toWireValue(containsAnyMark(result) ? unmarkDeep(result).value : result, dynamicType) };
  },
  failed: (problems) => ({ error: { text: errorText(problems) } }),
});
