/**
 * @module The persistent private data of an instance, which the state stores beside its object.
 *
 * The plugin protocol gives a plan only the refreshed object, so without this data edits could not be distinguished from drift.
 * The data that lasts only from a plan to its apply is in `planned-data.ts`.
 */
import { fieldsOf } from "../../revision/proposal.ts";
import { valuesEqual } from "../../values/equal.ts";
import { fromJson, jsonText, parseJson, toJson } from "../../values/json/json.ts";
import type { Json } from "../../values/json/json-tree.ts";
import { asObject, isJsonObject, isStringArray, type JsonObject } from "../../values/json/json-tree.ts";
import { memoizeByText } from "../../values/memoize.ts";
import type { ResourceSchema } from "../../values/schema/schema.ts";
import { objectValue, type Value } from "../../values/value.ts";

/** The origin of an object, and the record of its last apply. */
export interface PrivateData {
  /** Last applied values of the attributes that have drifted since, by name. */
  readonly applied: ReadonlyMap<string, Value>;
  /** Whether the object was on the host before the instance was created; undefined when that is not known. */
  readonly existedBefore: boolean | undefined;
  /** The members that Conn3x added: see `StepKind.members`. Absent: {@link existedBefore} applies to all members. */
  readonly added?: readonly string[];
  /** Whether the container of the object was created with it: the file of a line. */
  readonly holderMade?: boolean;
  /** The machine that it was created on, as `Machines.idOf` gives it; undefined when not known. */
  readonly machine?: string;
  /** Where it was read since it was applied, if that is not where it is stored to be: its host has another address now. */
  readonly readAt?: string;
  /** Slow hashes of what was last written of write-only settings, by name. */
  readonly secrets: ReadonlyMap<string, string>;
  /** Exact names of what settings have on the host, where these are others than the values. Absent: none. */
  readonly exact?: ReadonlyMap<string, string>;
  /** An update failed after it may have changed the host: the revision is renewed, whatever is found now. */
  readonly unsettled?: boolean;
  /** The settings of `StepKind.explicitOnly` that the configuration has set. */
  readonly claimed?: readonly string[];
  /** It was imported and not applied since: a difference from the configuration is not an edit. */
  readonly imported?: boolean;
}

export const noPrivateData: PrivateData = {
  applied: new Map(),
  existedBefore: undefined,
  secrets: new Map(),
};

/** Encodes private data for the state. The result is shared between instances, so callers must not modify it. */
export const encodePrivate = (schema: ResourceSchema, data: PrivateData): Uint8Array =>
  encodePrivateField(privateToJson(schema, data));

/** Returns the JSON members that represent the data. Members that have their default value are omitted. */
export function privateToJson(schema: ResourceSchema, data: PrivateData): JsonObject {
  const json: Record<string, Json> = {};
  if (data.existedBefore !== undefined) json.existed_before = data.existedBefore;
  if (data.added !== undefined) json.added = [...data.added];
  if (data.holderMade === true) json.holder_made = true;
  if (data.unsettled === true) json.unsettled = true;
  if (data.imported === true) json.imported = true;
  if (data.claimed !== undefined && data.claimed.length > 0) json.claimed = [...data.claimed];
  if (data.machine !== undefined) json.machine = data.machine;
  if (data.readAt !== undefined) json.read_at = data.readAt;
  if (data.secrets.size > 0) json.secrets = Object.fromEntries(data.secrets);
  if (data.exact !== undefined && data.exact.size > 0) json.exact = Object.fromEntries(data.exact);
  if (data.applied.size > 0) {
    json.applied = Object.fromEntries(
      [...data.applied].map(([name, value]) => [name, toJson(value, schema.attributes[name]!.type)]),
    );
  }
  return json;
}

/** Encodes the protocol's `private` field: a JSON object with sorted keys, or no bytes if it has no members. */
export const encodePrivateField = (json: JsonObject): Uint8Array =>
  bytesOf(Object.keys(json).length === 0 ? "" : jsonText(json));

/** Shared by instances with the same data, as most on a host are. A copy: a small Buffer keeps the 8 KB of its pool. */
const bytesOf = memoizeByText(1000, (text) => new Uint8Array(Buffer.from(text)));

/** Data in an unknown form counts as none: it only serves to describe drift. */
export function decodePrivate(schema: ResourceSchema, bytes: Uint8Array): PrivateData {
  const json = decodePrivateField(bytes);
  if (json === undefined) return noPrivateData;
  const applied = new Map<string, Value>();
  for (const [name, inner] of Object.entries(asObject(json.applied))) {
    const attribute = schema.attributes[name];
    const value = attribute === undefined ? undefined : fromJson(inner, attribute.type);
    if (value !== undefined && "value" in value) applied.set(name, value.value);
  }
  const existed = json.existed_before;
  return {
    applied,
    existedBefore: typeof existed === "boolean" ? existed : undefined,
    secrets: textsIn(json.secrets),
    ...(json.exact === undefined ? {} : { exact: textsIn(json.exact) }),
    ...(json.holder_made === true ? { holderMade: true } : {}),
    ...(json.unsettled === true ? { unsettled: true } : {}),
    ...(json.imported === true ? { imported: true } : {}),
    ...(typeof json.machine === "string" ? { machine: json.machine } : {}),
    ...(isStringArray(json.added) ? { added: json.added } : {}),
    ...(isStringArray(json.claimed) ? { claimed: json.claimed } : {}),
    ...(typeof json.read_at === "string" ? { readAt: json.read_at } : {}),
  };
}

const textsIn = (json: Json | undefined): ReadonlyMap<string, string> =>
  new Map(
    Object.entries(asObject(json)).filter((entry): entry is [string, string] => typeof entry[1] === "string"),
  );

/** Whether the private data can be read. */
export const isReadablePrivate = (bytes: Uint8Array): boolean =>
  bytes.length === 0 || decodePrivateField(bytes) !== undefined;

/** Decodes the protocol's `private` field. Returns undefined if it is empty or is not a JSON object. */
export function decodePrivateField(bytes: Uint8Array): JsonObject | undefined {
  if (bytes.length === 0) return undefined;
  try {
    const json = parseJson(Buffer.from(bytes).toString("utf8"));
    return isJsonObject(json) ? json : undefined;
  } catch {
    return undefined;
  }
}

/** The object as it was last applied: the stored one with its drifted attributes as they were. */
export function lastApplied(stored: Value, data: PrivateData): Value {
  if (data.applied.size === 0 || !(stored.data instanceof Map)) return stored;
  return objectValue(new Map([...fieldsOf(stored)!, ...data.applied]));
}

/** What to keep of the last applied object after `observed` was read. */
export function rememberApplied(
  { attributes }: ResourceSchema,
  applied: Value,
  observed: Value,
  data: PrivateData,
): PrivateData {
  const old = fieldsOf(applied)!;
  const now = fieldsOf(observed)!;
  const drifted = [...old].filter(
    ([name, value]) => !attributes[name]?.recorded && !valuesEqual(value, now.get(name)!),
  );
  return { ...data, applied: new Map(drifted) };
}

/** @param machine which one the host is now; undefined where that is not known */
export const isAnotherMachine = ({ machine: before }: PrivateData, machine: string | undefined): boolean =>
  before !== undefined && machine !== undefined && before !== machine;
