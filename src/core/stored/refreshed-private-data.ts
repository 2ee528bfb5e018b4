/** @module Updates the private data of an instance with the results of a refresh. */
import type { ResourceSchema } from "../../values/schema/schema.ts";
import type { MachineId } from "./machine-id.ts";
import { decodePlanned, encodePlanned } from "./planned-private-data.ts";
import { decodePrivate, type PrivateData } from "./private-data.ts";

/** The fields of {@link PrivateData} that a refresh determines for the whole host. */
export interface RefreshedFields {
  readonly machine: MachineId | undefined;
  readonly loginFiles: string | undefined;
  readonly readAt: string | undefined;
}

/** Returns the private data after a successful read. Hashes that the host no longer reports are kept. */
export function withRefreshedFields(
  {
    readAt: _readAt,
    unread: _unread,
    hiddenDrift: _hiddenDrift,
    removalCause: _removalCause,
    kept: _kept,
    ...data
  }: PrivateData,
  { machine, loginFiles, readAt }: RefreshedFields,
): PrivateData {
  return {
    ...data,
    machine: { ...data.machine, ...machine },
    loginFiles,
    ...(readAt !== undefined && { readAt }),
  };
}

/** The latest encoding for each decoded value. The instances on a host have a few distinct values between them. */
const encodings = new WeakMap<PrivateData, RefreshedFields & { readonly bytes: Uint8Array }>();

/** Returns the encoded private data after a read that has found no drift. */
export function encodeRefreshed(
  schema: ResourceSchema,
  before: Uint8Array,
  host: RefreshedFields,
  exact: ReadonlyMap<string, string>,
): Uint8Array {
  const data = decodePrivate(schema, before);
  const known = exact.size === 0 ? encodings.get(data) : undefined;
  if (known !== undefined && haveSameFields(known, host)) return known.bytes;
  const bytes = encodePlanned(schema, { ...withRefreshedFields(data, host), exact }, decodePlanned(before));
  if (exact.size === 0) encodings.set(data, { ...host, bytes });
  return bytes;
}

const haveSameFields = (a: RefreshedFields, b: RefreshedFields): boolean =>
  a.machine?.id === b.machine?.id &&
  a.machine?.hostKey === b.machine?.hostKey &&
  a.loginFiles === b.loginFiles &&
  a.readAt === b.readAt;
