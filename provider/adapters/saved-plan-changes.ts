/**
 * @module Reads the changes from a plan file of OpenTofu or Terraform. The format is internal to the engines, so an apply
 * must also work without the result. A file that is encrypted or has another format yields no changes.
 * Source: `internal/plans/internal/planproto/planfile.proto` in OpenTofu 1.12.
 */
import { BinaryReader, WireType } from "@bufbuild/protobuf/wire";
import { normalizeLogin } from "../../src/core/index.ts";
import { readRegular } from "../../src/platform/files/read-regular.ts";
import { readZipEntry } from "../../src/platform/files/zip.ts";
import { decodeMsgpack } from "../../src/values/msgpack/msgpack.ts";
import type { Type } from "../../src/values/type.ts";
import { nullValue, type Value } from "../../src/values/value.ts";

/** The planned change of one resource instance in a plan file. */
export interface SavedChange {
  /** The object that is updated or deleted, or null if there is none. */
  readonly prior: Value;
  /** The planned object, or null for a deletion. */
  readonly planned: Value;
  readonly isReplacement: boolean;
  readonly private: Uint8Array;
  /** The address of the provider configuration. */
  readonly provider: string;
}

/** The changes in a plan file. */
export interface SavedPlan {
  /** The names of the resource types that have a change. */
  readonly types: readonly string[];
  /** Decodes the creations, updates, replacements and deletions of one resource type. */
  listChanges(name: string, type: Type): readonly SavedChange[];
}

/** The numbers of the protobuf fields that are read. */
const field = {
  resourceChanges: 3,
  provider: 8,
  change: 9,
  private: 10,
  address: 13,
  action: 1,
  values: 2,
  msgpack: 1,
};

/** The actions that change an object, by their number. */
const actions = new Map([
  [1, { hasPrior: false, hasPlanned: true, isReplacement: false }],
  [3, { hasPrior: true, hasPlanned: true, isReplacement: false }],
  [5, { hasPrior: true, hasPlanned: false, isReplacement: false }],
  [6, { hasPrior: true, hasPlanned: true, isReplacement: true }],
  [7, { hasPrior: true, hasPlanned: true, isReplacement: true }],
  // This replacement forgets the old object.
  [10, { hasPrior: false, hasPlanned: true, isReplacement: true }],
]);

/** Reads a plan file. */
export async function readSavedPlan(path: string): Promise<SavedPlan> {
  const plan = await readRegular(path).then(
    (file) => readZipEntry(file, "tfplan"),
    () => undefined,
  );
  const instances = decodeList(() =>
    readFields(plan ?? new Uint8Array(), field.resourceChanges)
      .filter((instance) => findAction(instance) !== undefined)
      .map((instance) => ({ instance, name: getResourceType(readString(instance, field.address)) ?? "" })),
  );
  const byType = Map.groupBy(instances, ({ name }) => name);
  return {
    types: [...byType.keys()],
    listChanges: (name, type) =>
      decodeList(() => (byType.get(name) ?? []).map(({ instance }) => decodeChange(instance, type))),
  };
}

/** Returns an empty list if the file has another format. */
function decodeList<T>(decode: () => readonly T[]): readonly T[] {
  try {
    return decode();
  } catch {
    return [];
  }
}

const findAction = (instance: Uint8Array) =>
  actions.get(readFields(readFields(instance, field.change)[0]!, field.action)[0]?.[0] ?? 0);

function decodeChange(instance: Uint8Array, type: Type): SavedChange {
  const { hasPrior, hasPlanned, isReplacement } = findAction(instance)!;
  const values = readFields(readFields(instance, field.change)[0]!, field.values);
  const decode = (value: Uint8Array) =>
    normalizeLogin(decodeMsgpack(readFields(value, field.msgpack)[0]!, type));
  return {
    prior: hasPrior ? decode(values[0]!) : nullValue(type),
    planned: hasPlanned ? decode(values.at(-1)!) : nullValue(type),
    isReplacement,
    private: readFields(instance, field.private)[0] ?? new Uint8Array(),
    provider: readString(instance, field.provider),
  };
}

const readString = (message: Uint8Array, wanted: number): string =>
  Buffer.from(readFields(message, wanted)[0]!).toString();

/** Returns the type in an address such as `module.web["a.b"].conn3x_file.motd[0]`. */
const getResourceType = (address: string): string | undefined =>
  address
    .replace(/"(?:\\.|[^\\"])*"/g, "")
    .split(".")
    .at(-2);

/** Returns the bytes of each occurrence of a field in a protobuf message. */
function readFields(message: Uint8Array, wanted: number): readonly Uint8Array[] {
  const reader = new BinaryReader(message);
  const found: Uint8Array[] = [];
  while (reader.pos < reader.len) {
    const [number, wireType] = reader.tag();
    const bytes = wireType === WireType.LengthDelimited ? reader.bytes() : reader.skip(wireType, number);
    if (number === wanted) found.push(bytes);
  }
  return found;
}
