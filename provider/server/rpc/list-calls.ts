/** @module Implements the plugin protocol's RPCs for list resources, which `terraform query` calls. */

import { listBlockSchema, validateListBlock } from "../../../src/core/index.ts";
import { DisplayableError } from "../../../src/diagnostics/internal-error.ts";
import { listedTypes } from "../../../src/survey/list/listed-types.ts";
import { schemaType } from "../../../src/values/schema/schema.ts";
import { toWireIdentity } from "../wire/identity.ts";
import { Provider } from "../wire/tfplugin6.generated.ts";
import { fromKnownWireValue, fromWireValue, toWireValue } from "../wire/values.ts";
import { diagnosticsResponse, resourceType, rpc } from "./rpc.ts";

/** Validates the configuration of a `list` block, which may contain unknown values. */
export const validateListResourceConfig = rpc(Provider.method.validateListResourceConfig, {
  handle: ({ config }) =>
    diagnosticsResponse(validateListBlock(fromWireValue(config, schemaType(listBlockSchema)))),
  failed: diagnosticsResponse,
});

/** Surveys a host, and returns one event for each object of the requested type. */
export const listResource = rpc(Provider.method.listResource, {
  handle: async ({ typeName, config, limit, includeResourceObject }, context) => {
    const { provider } = context;
    const type = listedTypes.find((name) => name === typeName);
    if (type === undefined || provider.listResources === undefined)
      throw new DisplayableError(`unknown list resource type "${typeName}"`);
    // The import is lazy so that other commands do not load the survey.
    const { findObjects } = await import("../../../src/survey/list/find-objects.ts");
    const { results, diagnostics } = await provider.listResources({
      type,
      config: fromKnownWireValue(config, schemaType(listBlockSchema)),
      limit: Number(limit),
      findObjects: (session) => findObjects(session, type),
    });
    const [first, ...others] = results.map(({ name, state }) => ({
      displayName: name,
      identity: toWireIdentity(type, state, provider.schema),
      resourceObject: includeResourceObject ? toWireValue(state, resourceType(type, context)) : undefined,
    }));
    if (first === undefined && diagnostics.length === 0) return [];
    // Terraform stops reading at the limit, so the diagnostics come with the first result.
    return [{ ...first, ...diagnosticsResponse(diagnostics) }, ...others];
  },
  failed: diagnosticsResponse,
});
