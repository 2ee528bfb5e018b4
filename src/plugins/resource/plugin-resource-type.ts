/**
 * @module Wraps a plug-in executable (`conn3x-resource-NAME`) as a resource type. Each lifecycle hook of the resource
 * type makes a gRPC call to the plug-in.
 */
import type { Kind } from "../../resources/framework/kind.ts";
import type { GrpcRequestSender } from "../program/grpc-method-call.ts";
import { createOperationHooks } from "./apply-and-delete-hooks.ts";
import { createClaimsHook } from "./claims-hook.ts";
import { createCaller } from "./client.ts";
import { service } from "./grpc-service.ts";
import { createPlanningHooks } from "./planning-hooks.ts";
import { createReadHooks, type PluginResourceType } from "./read-hooks.ts";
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
  const { schema, id, ownAttributes, exclusive } = declaration;
  const reading = createReadHooks(call, declaration);
  const kind: PluginResourceType = {
    role: "step",
    name,
    type: `conn3x_${name}`,
    program,
    schema,
    id,
    inheritsHostValue: [...ownAttributes]
      .filter(([, { writeOnly }]) => writeOnly === undefined)
      .map(([setting]) => setting),
    explainMismatch: () =>
      `Either the plug-in ${program} did not make all of the planned changes, or another process is changing the same object on the host.`,
    ...(exclusive && { exclusive }),
    ...reading,
    ...createClaimsHook(call, declaration),
    ...createPlanningHooks(call, declaration),
    ...createOperationHooks(call, declaration, reading.exists),
  };
  return kind as unknown as Kind;
}
