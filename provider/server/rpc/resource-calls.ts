/** @module Implements the plugin protocol's RPCs for resources and data sources. */

import { formatIdentityImportId, generateConfig, normalizeLogin } from "../../../src/core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../src/diagnostics/diagnostic.ts";
import { getPath } from "../../../src/values/nested-values.ts";
import { at } from "../../../src/values/path.ts";
import { type PlainObject, toPlain } from "../../../src/values/plain-data.ts";
import { writeOnlySettings } from "../../../src/values/schema/attribute-flags.ts";
import type { BlockSchema } from "../../../src/values/schema/schema.ts";
import { isNull, type Value } from "../../../src/values/value.ts";
import { toWireDiagnostics, toWirePath } from "../wire/diagnostics.ts";
import { extractExecutionSettings } from "../wire/execution-settings.ts";
import { toWireIdentity } from "../wire/identity.ts";
import { keepUnknownLogin } from "../wire/keep-unknown-login.ts";
import { toWireType } from "../wire/schemas.ts";
import { extractSensitiveValues } from "../wire/sensitive-values.ts";
import { Provider } from "../wire/tfplugin6.generated.ts";
import { encodeUpgradedState } from "../wire/upgraded-state.ts";
import { fromKnownWireValue, fromWireValue, toWireResult, toWireValue } from "../wire/values.ts";
import { dataSourceType, diagnosticsResponse, resourceType, rpc } from "./rpc.ts";

/** Separates the arguments that only this server reads from the configuration of a resource. */
function extractArguments(received: Value) {
  const { config, ...marks } = extractSensitiveValues(received);
  return { ...marks, ...extractExecutionSettings(config) };
}

/** Validates a resource's configuration, which may contain unknown values. */
export const validateResourceConfig = rpc(Provider.method.validateResourceConfig, {
  handle: ({ typeName, config, clientCapabilities }, context) => {
    const type = resourceType(typeName, context);
    const { config: object, problems: invalid } = extractArguments(fromWireValue(config, type));
    const refused = clientCapabilities?.writeOnlyAttributesAllowed
      ? []
      : rejectWriteOnlySettings(context.provider.schema.resources.get(typeName)!, object);
    const problems = context.provider.validateResourceConfig(typeName, normalizeLogin(object));
    return diagnosticsResponse([...refused, ...invalid, ...problems]);
  },
  failed: diagnosticsResponse,
});

/**
 * Returns an error for each write-only attribute in the configuration. This applies to OpenTofu and Terraform before
 * 1.11, which would store the values in the state.
 */
function rejectWriteOnlySettings(schema: BlockSchema, object: Value): readonly Diagnostic[] {
  return writeOnlySettings(schema)
    .filter(({ name }) => {
      const set = getPath(object, at(name));
      return set !== undefined && !isNull(set);
    })
    .map(({ name }) =>
      errorDiagnostic(
        "secret-in-state",
        "Write-only setting would be stored in the state",
        `The setting ${name} is write-only, but this engine does not support write-only settings and would store its value. Upgrade to OpenTofu 1.11 or Terraform 1.11, or a later version.`,
        { attribute: at(name) },
      ),
    );
}

/**
 * Upgrades a resource's stored state to the current schema version. OpenTofu calls this for every instance during each
 * plan.
 */
export const upgradeResourceState = rpc(Provider.method.upgradeResourceState, {
  handle: ({ typeName, version, rawState }, context) => {
    const type = resourceType(typeName, context);
    if (rawState === undefined || rawState.json.length === 0)
      return diagnosticsResponse([legacyStateError(typeName)]);
    const json = Buffer.from(rawState.json).toString("utf8");
    const upgraded = context.provider.upgradeState(typeName, Number(version), json);
    return {
      upgradedState: upgraded.value && { msgpack: encodeUpgradedState(upgraded.value, type) },
      diagnostics: toWireDiagnostics(upgraded.diagnostics),
    };
  },
  failed: diagnosticsResponse,
});

const legacyStateError = (typeName: string) =>
  errorDiagnostic(
    "invalid-stored-object",
    "Invalid object in state",
    `The state contains a ${typeName} instance in the legacy format of Terraform 0.11 and earlier, which Conn3x does not support. Remove the instance from the state and import it again.`,
  );

/** Reads the object's current state from its host. */
export const readResource = rpc(Provider.method.readResource, {
  handle: async (request, context) => {
    const type = resourceType(request.typeName, context);
    const current = fromKnownWireValue(request.currentState, type);
    const read = await context.provider.readResource({
      type: request.typeName,
      current,
      private: request.private,
    });
    return {
      newState: toWireResult(read.state, type, current, request.currentState),
      diagnostics: toWireDiagnostics(read.diagnostics),
      private: read.private,
      newIdentity: toWireIdentity(request.typeName, read.state, context.provider.schema),
    };
  },
  failed: diagnosticsResponse,
});

/** Plans an instance from its prior state and its configuration. */
export const planResourceChange = rpc(Provider.method.planResourceChange, {
  handle: async (request, context) => {
    const type = resourceType(request.typeName, context);
    const prior = fromKnownWireValue(request.priorState, type);
    const { config, problems: _, ...settings } = extractArguments(fromWireValue(request.config, type));
    const plan = await context.provider.planResource({
      type: request.typeName,
      prior,
      config: normalizeLogin(config),
      ...settings,
      priorPrivate: request.priorPrivate,
      // OpenTofu plans each resource separately, so assume that this run may destroy other resources as well.
      mayFollow: true,
    });
    return {
      plannedState: toWireResult(keepUnknownLogin(config, plan.planned), type, prior, request.priorState),
      requiresReplace: plan.requiresReplace.map(toWirePath),
      plannedPrivate: plan.private,
      plannedIdentity: toWireIdentity(request.typeName, plan.planned, context.provider.schema),
      diagnostics: toWireDiagnostics(plan.diagnostics),
    };
  },
  failed: diagnosticsResponse,
});

/** Applies a planned change to the host. */
export const applyResourceChange = rpc(Provider.method.applyResourceChange, {
  handle: async (request, context) => {
    const type = resourceType(request.typeName, context);
    const prior = fromKnownWireValue(request.priorState, type);
    const planned = fromWireValue(request.plannedState, type);
    const { config, problems: _, ...settings } = extractArguments(fromKnownWireValue(request.config, type));
    const applied = await context.provider.applyResource({
      type: request.typeName,
      prior,
      planned,
      config: normalizeLogin(config),
      ...settings,
      plannedPrivate: request.plannedPrivate,
    });
    return {
      newState: toWireValue(applied.state, type),
      private: applied.private,
      newIdentity: toWireIdentity(request.typeName, applied.state, context.provider.schema),
      diagnostics: toWireDiagnostics(applied.diagnostics),
    };
  },
  // On failure, return only diagnostics. OpenTofu keeps the prior state if the response does not include a new one.
  failed: diagnosticsResponse,
});

/** Imports an existing object by its ID or its identity. */
export const importResourceState = rpc(Provider.method.importResourceState, {
  handle: async ({ typeName, id, identity }, context) => {
    const schema = context.provider.schema.findIdentity?.(typeName);
    const given = schema && (toPlain(fromKnownWireValue(identity?.data, schema.type)) as PlainObject | null);
    const { imported, diagnostics } = await context.provider.importResource(
      typeName,
      given ? formatIdentityImportId(given) : id,
    );
    return {
      importedResources: imported.map((instance) => ({
        typeName: instance.type,
        state: toWireValue(instance.state, resourceType(instance.type, context)),
        private: instance.private,
        identity: toWireIdentity(instance.type, instance.state, context.provider.schema),
      })),
      diagnostics: toWireDiagnostics(diagnostics),
    };
  },
  failed: diagnosticsResponse,
});

/** Returns the configuration for an imported or listed object. Terraform calls it for `-generate-config-out`. */
export const generateResourceConfig = rpc(Provider.method.generateResourceConfig, {
  handle: ({ typeName, state }, context) => {
    const type = resourceType(typeName, context);
    const schema = context.provider.schema.resources.get(typeName)!;
    return { config: toWireValue(generateConfig(schema, fromKnownWireValue(state, type)), type) };
  },
  failed: diagnosticsResponse,
});

/** Returns the identity schemas of the resource types that can be imported. */
export const getResourceIdentitySchemas = rpc(Provider.method.getResourceIdentitySchemas, {
  handle: (_, { provider: { schema } }) => {
    const identities = [...schema.resources.keys()].flatMap((typeName) => {
      const attributes = schema.findIdentity?.(typeName)?.attributes.map(({ name, type, isRequired }) => ({
        name,
        type: toWireType(type),
        requiredForImport: isRequired,
        optionalForImport: !isRequired,
      }));
      return attributes === undefined ? [] : [[typeName, { attributes }] as const];
    });
    return { identities: Object.fromEntries(identities) };
  },
  failed: diagnosticsResponse,
});

/** Returns a stored identity unchanged, because the identity schemas have only one version. */
export const upgradeResourceIdentity = rpc(Provider.method.upgradeResourceIdentity, {
  handle: ({ rawState }) => ({ upgradedIdentity: rawState && { data: { json: rawState.json } } }),
  failed: diagnosticsResponse,
});

/** Refuses a `moved` block between resource types, because no two types represent the same object on a host. */
export const moveResourceState = rpc(Provider.method.moveResourceState, {
  handle: ({ sourceTypeName, targetTypeName }) =>
    diagnosticsResponse([
      errorDiagnostic(
        "resource-type-change",
        "Cannot move to a different resource type",
        `An instance of ${sourceTypeName} cannot be moved to ${targetTypeName}, because the two types manage different kinds of objects. Remove the "moved" block. To keep the object on the host, remove the old instance from the state with a "removed" block and import the object at the new address.`,
      ),
    ]),
  failed: diagnosticsResponse,
});

/** Validates a data source's configuration, which may contain unknown values. */
export const validateDataResourceConfig = rpc(Provider.method.validateDataResourceConfig, {
  handle: ({ typeName, config }, context) => {
    const object = fromWireValue(config, dataSourceType(typeName, context));
    return diagnosticsResponse(context.provider.validateDataConfig(typeName, normalizeLogin(object)));
  },
  failed: diagnosticsResponse,
});

/** Reads a data source from its host. */
export const readDataSource = rpc(Provider.method.readDataSource, {
  handle: async ({ typeName, config }, context) => {
    const type = dataSourceType(typeName, context);
    const read = await context.provider.readData({
      type: typeName,
      config: normalizeLogin(fromKnownWireValue(config, type)),
    });
    return { state: toWireValue(read.state, type), diagnostics: toWireDiagnostics(read.diagnostics) };
  },
  failed: diagnosticsResponse,
});
