/** @module Computes a resource's `id`, which identifies the managed object on the host and appears in messages. */
import type { PlainObject } from "../../values/plain-data.ts";
import { toObjectRequest } from "./hook-requests.ts";
import type { Kind, StepKind } from "./kind.ts";

/** Returns the `id` hooks of a step kind or an action. */
export const getIdHooks = (kind: Kind): StepKind["occupies"]["id"] =>
  kind.role === "step" ? kind.occupies.id : kind.id;

/** Returns the `id` of an object in which the settings of `id.from` are known. */
export const formatId = (kind: Kind, object: PlainObject): string =>
  getIdHooks(kind).format(toObjectRequest(kind, object));
