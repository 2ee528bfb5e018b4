/**
 * @module The methods of `proto/resource.proto`, which describes each field.
 */
import { createMethod } from "../../platform/grpc/protobuf.ts";
import { Resource } from "./resource.generated.ts";

/** The JSON form of a value, with JSON Pointers to its unknown parts. */
export type WireValue = {
  readonly json: string;
  readonly unknown: string[];
};

/** Indexed by the values of the enum `Action`. */
export const actions = [undefined, "none", "update", "replace"] as const;

export const optionalMethods = ["Check", "Plan", "Changed", "PlanCheck", "Import"] as const;
export type OptionalMethod = (typeof optionalMethods)[number];

/** Responses are instructions, so an unknown field is an error. */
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
};
