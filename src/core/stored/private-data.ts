/**
 * @module Encodes the provider's private data, which is saved in the state with each resource instance.
 * The plugin protocol only passes the refreshed state to a plan, so this data is needed to distinguish configuration
 * changes from drift. The schema version of the built-in kinds also covers this format.
 * Temporary data that a plan passes to the apply is in `planned-private-data.ts`.
 */

import { ownObject } from "../../model/created-keys.ts";
import type { Key } from "../../model/key.ts";
import { includesKey } from "../../model/key.ts";
import type { HiddenDrift } from "../../revision/hold.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { fromJson, jsonText, parseJson, toJson } from "../../values/json/json.ts";
import type { Json } from "../../values/json/json-tree.ts";
import { asObject, isJsonObject, isStringArray, type JsonObject } from "../../values/json/json-tree.ts";
import { memoize, memoizeByString } from "../../values/memoize.ts";
import { getFields } from "../../values/nested-values.ts";
import type { ResourceSchema } from "../../values/schema/schema.ts";
import { objectValue, type Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { type EditedFileRecords, editedFilesFromJson, editedFilesToJson } from "./edited-file-records.ts";
import { type KnownChangeRecords, knownChangeRecordsFromJson } from "./known-change-records.ts";
import type { MachineId } from "./machine-id.ts";

const abandonReasons = ["host_gone", "host_removed", "host_replaced", "module_kept"] as const;

/** A cause for which a removal must not connect to its host. */
export type AbandonReason = (typeof abandonReasons)[number];

/**
 * The provider's private state for one instance. It records whether Conn3x created the object, and which values were
 * last applied.
 */
export interface PrivateData {
  /** The last applied values of the attributes that have drifted, keyed by attribute name. */
  readonly applied: ReadonlyMap<string, Value>;
  readonly hiddenDrift?: HiddenDrift | undefined;
  /** The keys that were missing before Conn3x created them. See `src/model/created-keys.ts`. */
  readonly created: readonly Key[];
  /**
   * The ID of the machine on which the object was created, from `MachineRegistry.getId`. Undefined if it is unknown.
   */
  readonly machine?: MachineId;
  /** The entry of the provider's `circuit_files` that has the current paths of the login's files. */
  readonly loginFiles?: string | undefined;
  /** Whether the last refresh failed with the stored login. A plan then reads the object with a changed login. */
  readonly unread?: boolean;
  /** Whether earlier steps create the files of a read. Only the refresh of an external engine sets it (rule L2). */
  readonly hasSource?: boolean;
  /** The cause of a planned removal, unless the step is simply no longer declared. It is only set between a plan and its apply. */
  readonly removalCause?: AbandonReason | "released" | undefined;
  /** See `ApplyRequest.kept`, which plain OpenTofu and Terraform cannot send. It is only set between a plan and its apply. */
  readonly kept?: readonly Key[];
  /**
   * The address and port used for the last refresh. Only set if the host's address has changed since the last apply.
   */
  readonly readAt?: string;
  /** The scrypt hashes of the last applied write-only values, keyed by setting name. */
  readonly secrets: ReadonlyMap<string, string>;
  /** The paths of the settings that were sensitive at the last apply. See `sensitive-settings.ts`. */
  readonly sensitive?: readonly string[];
  /** The records of the settings that come from encrypted files, keyed by setting name. See `applied-inputs.ts`. */
  readonly inputs?: ReadonlyMap<string, string>;
  /**
   * The exact values that settings resolved to on the host, such as the full version of a package, keyed by setting
   * name.
   */
  readonly exact?: ReadonlyMap<string, string>;
  /**
   * Whether an apply failed or was not saved, and may have changed the host. If so, the next apply changes the
   * `revision` attribute even if the host is up to date, so that handlers still run.
   */
  readonly unsettled?: boolean;
  /**
   * The names of the settings that the user has explicitly configured, among those that are only managed when set. See
   * `explicitOnly`.
   */
  readonly claimed?: readonly string[];
  /**
   * Whether the resource was imported and has not been applied since. If so, differences from the configuration are not
   * treated as configuration changes.
   */
  readonly imported?: boolean;
  /** The delivered files that later steps edit. */
  readonly editedFiles?: EditedFileRecords | undefined;
  readonly changeRecords?: KnownChangeRecords | undefined;
  /** The inventory groups of the host, if it has any. See `stored-groups.ts`. */
  readonly groups?: HostGroups | undefined;
}

/** The name of a host, and the sorted names of its groups. */
interface HostGroups {
  readonly host: string;
  readonly names: readonly string[];
}

export const noPrivateData: PrivateData = {
  applied: new Map(),
  created: [],
  secrets: new Map(),
};

/** Checks whether Conn3x is known to have created the object of an instance. */
export const createdObject = ({ created }: PrivateData): boolean => includesKey(created, ownObject);

/** Checks whether the planned removal of an instance leaves its host alone. */
export const isAbandoned = ({ removalCause }: PrivateData): boolean =>
  removalCause !== undefined && removalCause !== "released";

/** Returns the private data for a removal that ends no access. A cause that leaves the host alone takes precedence. */
export const asReleased = (data: PrivateData): PrivateData => ({
  ...data,
  removalCause: data.removalCause ?? "released",
});

/** Encodes private data for the state. The result is shared between instances, so callers must not modify it. */
export const encodePrivate = (schema: ResourceSchema, data: PrivateData): Uint8Array =>
  encodePrivateField(privateToJson(schema, data));

/** Converts private data to a JSON object. Fields with default values are omitted. */
export function privateToJson(schema: ResourceSchema, data: PrivateData): JsonObject {
  const json: Record<string, Json> = {};
  if (data.created.length > 0) json.created = data.created;
  if (data.unsettled === true) json.unsettled = true;
  if (data.imported === true) json.imported = true;
  if (data.claimed !== undefined && data.claimed.length > 0) json.claimed = [...data.claimed];
  if (data.machine?.id !== undefined) json.machine = data.machine.id;
  if (data.machine?.hostKey !== undefined) json.host_key = data.machine.hostKey;
  if (data.loginFiles !== undefined) json.login_files = data.loginFiles;
  if (data.unread === true) json.unread = true;
  if (data.hasSource === true) json.has_source = true;
  if (data.removalCause === "released") json.keeps_access = true;
  if (isAbandoned(data)) json.abandoned = data.removalCause!;
  if (data.kept?.length) json.kept = data.kept;
  if (data.readAt !== undefined) json.read_at = data.readAt;
  if (data.secrets.size > 0) json.secrets = Object.fromEntries(data.secrets);
  if (data.sensitive?.length) json.sensitive = data.sensitive;
  if (data.inputs?.size) json.inputs = Object.fromEntries(data.inputs);
  if (data.exact !== undefined && data.exact.size > 0) json.exact = Object.fromEntries(data.exact);
  if (data.editedFiles?.size) json.edited_files = editedFilesToJson(data.editedFiles);
  if (data.changeRecords !== undefined) json.change_records = data.changeRecords;
  if (data.groups !== undefined) json.groups = [data.groups.host, ...data.groups.names];
  if (data.applied.size > 0) json.applied = attributesToJson(schema, data.applied);
  if (data.hiddenDrift === "missing") json.missing = true;
  else if (data.hiddenDrift?.size) json.hidden = attributesToJson(schema, data.hiddenDrift);
  return json;
}

const attributesToJson = ({ attributes }: ResourceSchema, values: ReadonlyMap<string, Value>): JsonObject =>
  Object.fromEntries([...values].map(([name, value]) => [name, toJson(value, attributes[name]!.type)]));

/** Encodes the plugin protocol's `private` field as JSON with sorted keys. An empty object is encoded as zero bytes. */
export const encodePrivateField = (json: JsonObject): Uint8Array =>
  toSharedBytes(Object.keys(json).length === 0 ? "" : jsonText(json));

/**
 * Encodes a string as UTF-8. The result is memoized so that instances with equal private data share one array. The
 * bytes are copied because a small Buffer would keep Node's whole 8 KB pool alive.
 */
const toSharedBytes = memoizeByString(1000, (text) => new Uint8Array(Buffer.from(text)));

/**
 * Decodes the persistent private data of an instance. Data in an unknown format is treated as empty. Instances with
 * equal data share the result.
 */
export function decodePrivate(schema: ResourceSchema, bytes: Uint8Array): PrivateData {
  const json = decodePrivateField(bytes);
  return json === undefined ? noPrivateData : getDecoder(schema)(json);
}

const getDecoder = memoize((schema: ResourceSchema) =>
  memoize((json: JsonObject) => privateFromJson(schema, json)),
);

function attributesFromJson(schema: ResourceSchema, json: Json | undefined): ReadonlyMap<string, Value> {
  const values = new Map<string, Value>();
  for (const [name, inner] of Object.entries(asObject(json))) {
    const attribute = schema.attributes[name];
    const value = attribute === undefined ? undefined : fromJson(inner, attribute.type);
    if (value !== undefined && "value" in value) values.set(name, value.value);
  }
  return values;
}

function privateFromJson(schema: ResourceSchema, json: JsonObject): PrivateData {
  return {
    applied: attributesFromJson(schema, json.applied),
    ...(json.hidden !== undefined && { hiddenDrift: attributesFromJson(schema, json.hidden) }),
    ...(json.missing === true && { hiddenDrift: "missing" }),
    created: Array.isArray(json.created) ? json.created.filter(isStoredKey) : [],
    secrets: toStringMap(json.secrets),
    ...(isStringArray(json.sensitive) && { sensitive: json.sensitive }),
    ...(json.inputs !== undefined && { inputs: toStringMap(json.inputs) }),
    ...(json.exact === undefined ? {} : { exact: toStringMap(json.exact) }),
    ...(json.edited_files === undefined ? {} : { editedFiles: editedFilesFromJson(json.edited_files) }),
    ...(json.unsettled === true ? { unsettled: true } : {}),
    ...(json.imported === true ? { imported: true } : {}),
    ...(json.has_source === true ? { hasSource: true } : {}),
    ...decodeHostFields(json),
    ...(isStringArray(json.claimed) ? { claimed: json.claimed } : {}),
    ...(typeof json.read_at === "string" ? { readAt: json.read_at } : {}),
  };
}

/** A NUL character cannot be passed to a script on the host. */
const isStoredKey = (json: Json): json is string[] =>
  isStringArray(json) && !json.some((segment) => segment.includes("\0"));

function decodeHostFields(json: JsonObject): Partial<PrivateData> {
  const { machine: id, host_key: hostKey, login_files: loginFiles, unread, abandoned } = json;
  const abandonReason = abandonReasons.find((reason) => reason === abandoned);
  const removalCause = abandonReason ?? (json.keeps_access === true ? "released" : undefined);
  const machine = { ...(typeof id === "string" && { id }), ...(typeof hostKey === "string" && { hostKey }) };
  return {
    ...(Object.keys(machine).length > 0 && { machine }),
    ...(typeof loginFiles === "string" && { loginFiles }),
    ...(unread === true && { unread }),
    ...(json.groups !== undefined && { groups: hostGroupsFromJson(json) }),
    ...(Array.isArray(json.kept) && { kept: json.kept.filter(isStoredKey) }),
    ...(json.change_records !== undefined && {
      changeRecords: knownChangeRecordsFromJson(json.change_records),
    }),
    ...(removalCause !== undefined && { removalCause }),
  };
}

const hostGroupsFromJson = memoize(({ groups }: JsonObject): HostGroups | undefined => {
  const [host, ...names] = isStringArray(groups) ? groups : [];
  return host === undefined ? undefined : { host, names };
});

/** Decodes only {@link PrivateData.groups}, which needs no schema. */
export function decodeHostGroups(bytes: Uint8Array): HostGroups | undefined {
  const json = decodePrivateField(bytes);
  return json?.groups === undefined ? undefined : hostGroupsFromJson(json);
}

const toStringMap = (json: Json | undefined): ReadonlyMap<string, string> =>
  new Map(
    Object.entries(asObject(json)).filter((entry): entry is [string, string] => typeof entry[1] === "string"),
  );

/** Checks whether private data is either empty or a valid JSON object. */
export const isReadablePrivate = (bytes: Uint8Array): boolean =>
  bytes.length === 0 || decodePrivateField(bytes) !== undefined;

/**
 * Decodes the protocol's `private` field. The result is shared, so callers must not modify it.
 *
 * @returns undefined if the field is empty or is not a JSON object
 */
export const decodePrivateField = (bytes: Uint8Array): JsonObject | undefined =>
  bytes.length === 0 ? undefined : parseBytes(bytes).json;

const parseBytes = memoize((bytes: Uint8Array) => parsePrivateField(Buffer.from(bytes).toString()));

/** The result is memoized because a plan decodes the field of each instance several times. */
const parsePrivateField = memoizeByString(1000, (text): { readonly json?: JsonObject } => {
  try {
    const json = parseJson(text);
    return isJsonObject(json) ? { json } : {};
  } catch {
    return {};
  }
});

/** Returns the object as it was last applied, by restoring the drifted attributes of the stored object. */
export function lastApplied(stored: Value, data: PrivateData): Value {
  if (data.applied.size === 0 || !isEntries(stored.data)) return stored;
  return objectValue(new Map([...getFields(stored)!, ...data.applied]));
}

/**
 * Saves the last applied value of each drifted attribute in the private data, so that a later plan can distinguish
 * drift from configuration changes.
 */
export function rememberApplied(
  { attributes }: ResourceSchema,
  applied: Value,
  observed: Value,
  data: PrivateData,
): PrivateData {
  const old = getFields(applied)!;
  const now = getFields(observed)!;
  const drifted = [...old].filter(
    ([name, value]) => !attributes[name]?.recorded && !valuesEqual(value, now.get(name)!),
  );
  return { ...data, applied: new Map(drifted) };
}
