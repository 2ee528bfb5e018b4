/** @module Implements the plugin protocol's RPCs for ephemeral resources. */

import { ephemeralResourceSchemas } from "../../../src/core/index.ts";
import { DisplayableError } from "../../../src/diagnostics/internal-error.ts";
import { schemaType } from "../../../src/values/schema/schema.ts";
import { Provider } from "../wire/tfplugin6.generated.ts";
import { fromKnownWireValue, fromWireValue, toWireValue } from "../wire/values.ts";
import { diagnosticsResponse, type RpcContext, rpc } from "./rpc.ts";

/** @throws Error if the type does not exist. OpenTofu normally checks this first. */
function findType(name: string, { provider: { ephemeral } }: RpcContext) {
  const schema = ephemeralResourceSchemas.get(name);
  if (schema === undefined || ephemeral === undefined)
    throw new DisplayableError(`unknown ephemeral resource type "${name}"`);
  return { ephemeral, type: schemaType(schema) };
}

/** Validates an ephemeral resource's configuration, which may contain unknown values. */
export const validateEphemeralResourceConfig = rpc(Provider.method.validateEphemeralResourceConfig, {
  handle: ({ typeName, config }, context) => {
    const { ephemeral, type } = findType(typeName, context);
    return diagnosticsResponse(ephemeral.validate(typeName, fromWireValue(config, type)));
  },
  failed: diagnosticsResponse,
});

/** Reads the secret of an ephemeral resource. The engine calls it in the plan, and again in the apply. */
export const openEphemeralResource = rpc(Provider.method.openEphemeralResource, {
  handle: async ({ typeName, config }, context) => {
    const { ephemeral, type } = findType(typeName, context);
    const { opened, diagnostics } = await ephemeral.open(typeName, fromKnownWireValue(config, type));
    return {
      ...(opened && { result: toWireValue(opened.result, type), private: Buffer.from(opened.handle) }),
      ...diagnosticsResponse(diagnostics),
    };
  },
  failed: diagnosticsResponse,
});

/** Accepts a renewal. There is nothing to renew, because no result depends on a lease. */
export const renewEphemeralResource = rpc(Provider.method.renewEphemeralResource, {
  handle: () => ({}),
  failed: diagnosticsResponse,
});

/** Releases what opening the resource created, such as a Vault token. */
export const closeEphemeralResource = rpc(Provider.method.closeEphemeralResource, {
  handle: async ({ typeName, private: handle }, context) =>
    diagnosticsResponse(await findType(typeName, context).ephemeral.close(Buffer.from(handle).toString())),
  failed: diagnosticsResponse,
});
