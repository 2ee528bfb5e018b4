/**
 * @module Defines the gRPC methods of resource plug-ins. See `proto/resource.proto` for the documentation of each
 * field.
 */
import { createMethod } from "../../platform/grpc/protobuf.ts";
import type { ChangeAction } from "../../revision/plan-decision.ts";
import { Action, Resource } from "./resource.generated.ts";

/**
 * A JSON-encoded value that is sent to a plug-in. `unknown` lists JSON Pointers to the parts that are not known until
 * apply.
 */
export type PluginJsonValue = {
  readonly json: string;
  readonly unknown: string[];
};

/** The value of the `Action` enum in `proto/resource.proto` for each action. */
export const wireActions = { none: Action.NONE, update: Action.UPDATE, replace: Action.REPLACE } as const;

/** Returns the action for a value of the `Action` enum, or undefined if the value is unspecified or unknown. */
export function decodeAction(value: Action): ChangeAction | undefined {
  const actions = Object.keys(wireActions) as ChangeAction[];
  return actions.find((action) => wireActions[action] === value);
}

export const optionalMethods = ["Check", "Plan", "Changed", "PlanCheck", "Import", "Claims"] as const;
export type OptionalPluginMethod = (typeof optionalMethods)[number];

/**
 * The gRPC methods of a resource plug-in. Responses with unknown fields are rejected, because silently ignoring a field
 * could apply the wrong change to a host.
 */
export const service = {
  getSchema: createMethod(Resource.method.getSchema, "refuse"),
  query: createMethod(Resource.method.query, "refuse"),
  parse: createMethod(Resource.method.parse, "refuse"),
  observe: createMethod(Resource.method.observe, "refuse"),
  operate: createMethod(Resource.method.operate, "refuse"),
  remove: createMethod(Resource.method.remove, "refuse"),
  check: createMethod(Resource.method.check, "refuse"),
  plan: createMethod(Resource.method.plan, "refuse"),
  changed: createMethod(Resource.method.changed, "refuse"),
  planCheck: createMethod(Resource.method.planCheck, "refuse"),
  import: createMethod(Resource.method.import, "refuse"),
  claims: createMethod(Resource.method.claims, "refuse"),
};
