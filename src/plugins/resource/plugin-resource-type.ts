/**
 * @module Wraps a plug-in executable (`conn3x-resource-NAME`) as a resource type. Each lifecycle hook of the resource
 * type makes a gRPC call to the plug-in.
 */

import { defineStep } from "../../resources/framework/define-step.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import type { SettingDeclarations } from "../../resources/framework/typed-settings.ts";
import type { GrpcRequestSender } from "../program/grpc-method-call.ts";
import { createOperationHooks } from "./apply-and-delete-hooks.ts";
import { createClaimsHook } from "./claims-hook.ts";
import { createCaller } from "./client.ts";
import type { PluginJsonValue } from "./grpc-service.ts";
import { service } from "./grpc-service.ts";
import { createPlanningHooks } from "./planning-hooks.ts";
import { createReadHooks } from "./read-hooks.ts";
import { getPluginKindName } from "./resource-type-name.ts";
import { parseDeclaration } from "./validate-schema-response.ts";

/**
 * Fetches a plug-in's schema and creates a resource type whose hooks call the plug-in.
 *
 * @throws PluginError if the plug-in's name or schema is invalid. The hooks also throw this error if a call fails.
 */
export function createProgramKind(program: string, send: GrpcRequestSender): Kind {
  const name = getPluginKindName(program);
  const call = createCaller(program, send);
  const declaration = call(service.getSchema, {}, parseDeclaration);
  const { schema, settings, occupies } = declaration;
  const kind = defineStep<SettingDeclarations, string, PluginJsonValue, null>({
    name,
    description: schema.description,
    settings,
    occupies: { ...occupies, ...createClaimsHook(call, declaration) },
    ...createReadHooks(call, declaration),
    ...createPlanningHooks(call, declaration),
    ...createOperationHooks(call, declaration),
    execution: {
      explainMismatch: () =>
        `Either the plug-in ${program} did not make all of the planned changes, or another process is changing the same object on the host.`,
    },
  });
  return { ...kind, program };
}
