/**
 * @module Reads the planned objects from a plan file of OpenTofu or Terraform. The format is internal to the engines, so
 * the result may only be used to improve a message, or to repeat a value that the engine then verifies.
 * A file that is encrypted or has another format yields no objects.
 * Source: `internal/plans/internal/planproto/planfile.proto` in OpenTofu 1.12.
 */
import { BinaryReader, WireType } from "@bufbuild/protobuf/wire";
import { normalizeLogin } from "../../src/core/index.ts";
import { readRegular } from "../../src/platform/files/read-regular.ts";
import { readZipEntry } from "../../src/platform/files/zip.ts";
import { decodeMsgpack } from "../../src/values/msgpack/msgpack.ts";
import type { Type } from "../../src/values/type.ts";
import type { Value } from "../../src/values/value.ts";

/** The planned change of one resource instance in a plan file. */
export interface SavedChange {
  readonly planned: Value;
  readonly isReplacement: boolean;
}

/** Returns the creations, updates and replacements of one resource type in a plan file. */
export type SavedChangeLookup = (name: string, type: Type) => readonly SavedChange[];

/** The numbers of the protobuf fields and of the actions that are read. */
const field = { resourceChanges: 3, address: 13, change: 9, action: 1, values: 2, msgpack: 1 };
const createAndUpdateActions = [1, 3];
const replaceActions = [6, 7, 10];

/** Reads a plan file. The objects of a resource type are decoded when they are looked up. */
export async function readSavedChanges(path: string): Promise<SavedChangeLookup> {
  const plan = await readRegular(path).then(
    (file) => readZipEntry(file, "tfplan"),
    () => undefined,
  );
  return (name, type) => {
    try {
      return plan === undefined ? [] : decodeChanges(plan, name, type);
    } catch {
      return [];
    }
  };
}

function decodeChanges(plan: Uint8Array, name: string, type: Type): readonly SavedChange[] {
  return readFields(plan, field.resourceChanges).flatMap((instance) => {
    const address = Buffer.from(readFields(instance, field.address)[0]!).toString();
    if (getResourceType(address) !== name) return [];
    const change = readFields(instance, field.change)[0]!;
    const action = readFields(change, field.action)[0]?.[0] ?? 0;
    const isReplacement = replaceActions.includes(action);
    if (!isReplacement && !createAndUpdateActions.includes(action)) return [];
    const [after] = readFields(readFields(change, field.values).at(-1)!, field.msgpack);
    return [{ planned: normalizeLogin(decodeMsgpack(after!, type)), isReplacement }];
  });
}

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
