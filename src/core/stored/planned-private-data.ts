/**
 * @module Encodes the temporary private data that a plan passes to the apply.
 * The plugin protocol has only one `private` field, so this data shares a JSON object with the persistent
 * {@link PrivateData}. Each decoder ignores the other's keys. A successful apply returns only the persistent part.
 * After an interrupted run, Conn3x's built-in engine recovers both parts from its crash recovery journal.
 */

import { ownObject } from "../../model/created-keys.ts";
import { uniqueKeys } from "../../model/key.ts";
import type { Decision } from "../../revision/plan-decision.ts";
import { isJsonObject, isStringArray } from "../../values/json/json-tree.ts";
import type { ResourceSchema } from "../../values/schema/schema.ts";
import {
  createdObject,
  decodePrivate,
  decodePrivateField,
  encodePrivate,
  encodePrivateField,
  noPrivateData,
  type PrivateData,
  privateToJson,
} from "./private-data.ts";

/** The object that the plan has found in place of a new one. See `plan-finding.ts`. */
export type PlanFinding = Pick<Decision, "found" | "removing"> & {
  /** The `MachineId.id` of the machine that was read. */
  readonly machine?: string;
  /** Whether the planned object lacks values of the configuration, because they are unknown or write-only. */
  readonly needsConfig?: true;
};

/** Private data that the plan passes to the apply, for decisions that are not visible in the planned values. */
export interface PlannedPrivateData {
  /** The `id` of the object that is being created, or the `restore_name` of a handler. */
  readonly creating?: string;
  /** Whether an interrupted run had started this create, and so may have created the object that exists now. */
  readonly begun?: boolean;
  /**
   * The encoded private state of the old object in a replacement. It is carried here because OpenTofu passes the
   * create's planned private data to the destroy as well.
   */
  readonly replaced?: Uint8Array;
  /** The names of other objects, such as dependent packages, that the plan showed would also be removed. */
  readonly shown?: readonly string[];
  /** See `SideEffects.installs`. */
  readonly shownInstalls?: readonly string[];
  /** The attribute names and their hash that identify the skipped instance of a replacement. See `plan-disabling.ts`. */
  readonly successor?: readonly string[];
  /** See `Decision.cover`. */
  readonly cover?: string | undefined;
  /** See `Decision.isHeld`. */
  readonly isHeld?: boolean;
  /** Whether a handler is replaced only because of its triggers. See `unchanged-triggers.ts`. */
  readonly isTriggered?: boolean;
  readonly finding?: PlanFinding | undefined;
}

/**
 * Encodes the persistent and the plan-time private data into one `private` field. The result is shared between
 * instances, so callers must not modify it.
 */
export function encodePlanned(
  schema: ResourceSchema,
  data: PrivateData,
  planned: PlannedPrivateData,
): Uint8Array {
  const { creating, begun, replaced, shown, shownInstalls, successor, cover, isHeld, isTriggered, finding } =
    planned;
  return encodePrivateField({
    ...privateToJson(schema, data),
    ...(creating !== undefined && { creating }),
    ...(begun === true && { begun }),
    ...(replaced !== undefined && { replaced: Buffer.from(replaced).toString("utf8") }),
    ...(shown !== undefined && { shown }),
    ...(shownInstalls !== undefined && { shownInstalls }),
    ...(successor !== undefined && { successor }),
    ...(cover !== undefined && { cover }),
    ...(isHeld && { held: true }),
    ...(isTriggered && { triggered: true }),
    ...(finding !== undefined && { finding }),
  });
}

/** Returns encoded private data with some persistent fields replaced. */
export const updatePrivate = (
  schema: ResourceSchema,
  bytes: Uint8Array,
  fields: Partial<PrivateData>,
): Uint8Array => encodePlanned(schema, { ...decodePrivate(schema, bytes), ...fields }, decodePlanned(bytes));

/** Returns encoded private data with some plan-time fields replaced. */
export const updatePlanned = (
  schema: ResourceSchema,
  bytes: Uint8Array,
  fields: PlannedPrivateData,
): Uint8Array => encodePlanned(schema, decodePrivate(schema, bytes), { ...decodePlanned(bytes), ...fields });

/** Decodes the plan-to-apply part of the private data. Invalid JSON fields are ignored. */
export function decodePlanned(bytes: Uint8Array): PlannedPrivateData {
  const { creating, begun, replaced, shown, shownInstalls, successor, cover, held, triggered, finding } =
    decodePrivateField(bytes) ?? {};
  return {
    ...(typeof creating === "string" && { creating }),
    ...(begun === true && { begun }),
    ...(typeof replaced === "string" && { replaced: Buffer.from(replaced, "utf8") }),
    ...(isStringArray(shown) && { shown }),
    ...(isStringArray(shownInstalls) && { shownInstalls }),
    ...(isStringArray(successor) && { successor }),
    ...(typeof cover === "string" && { cover }),
    ...(held === true && { isHeld: true }),
    ...(triggered === true && { isTriggered: true }),
    ...(isJsonObject(finding) && { finding: finding as PlanFinding }),
  };
}

/**
 * Returns the private data of a planned create.
 *
 * @param prior the planned data of an interrupted create, or the private data of the object that is being replaced
 * @param id the `id` of the new object, or undefined if it is not known yet
 * @param existedBefore whether the plan found the object on the host
 */
export function privateDataForCreate(
  schema: ResourceSchema,
  prior: Uint8Array,
  id: string | undefined,
  existedBefore: boolean | undefined,
): Uint8Array {
  const { creating } = decodePlanned(prior);
  const replaced = creating !== undefined || prior.length === 0 ? {} : { replaced: prior };
  if (id === undefined) return encodePlanned(schema, noPrivateData, replaced);
  const before = decodePrivate(schema, prior);
  // The object did not exist before the interrupted create, so if it exists now, Conn3x created it.
  const begun = creating === id && createdObject(before);
  const created = uniqueKeys([
    ...(existedBefore === false ? [ownObject] : []),
    ...(creating === id ? before.created : []),
  ]);
  return encodePlanned(schema, { ...noPrivateData, created }, { creating: id, begun, ...replaced });
}

/** Returns the private data of the object that a delete removes. In a replacement, that is the old object. */
export function extractRemovedPrivateData(bytes: Uint8Array): Uint8Array {
  const { creating, replaced } = decodePlanned(bytes);
  return replaced ?? (creating === undefined ? bytes : new Uint8Array());
}

/**
 * Returns the private data for a planned destroy. Data left over from an interrupted create is dropped, because
 * {@link extractRemovedPrivateData} would otherwise treat the destroy as part of a replacement.
 */
export function privateDataForDelete(schema: ResourceSchema, prior: Uint8Array): Uint8Array {
  const isInterrupted = decodePlanned(prior).creating !== undefined;
  return isInterrupted ? encodePrivate(schema, decodePrivate(schema, prior)) : prior;
}
