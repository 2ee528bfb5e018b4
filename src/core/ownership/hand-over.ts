/**
 * @module Passes on the record that Conn3x created an object when an external engine destroys its instance after applying
 * another one for the same object, as with `create_before_destroy` or a rename.
 *
 * The engine has already stored that successor, and a provider cannot change it. The destroy therefore writes a change record
 * (rule C19) for each created key, and the next refresh of the successor reads them.
 */

import { writeChangeRecord } from "../../host/shell/change-records.ts";
import { lines } from "../../host/shell/script.ts";
import { getConfiguredKey } from "../../model/claim.ts";
import { directoryKey, inheritedDirectoryKey, listDirectories, ownObject } from "../../model/created-keys.ts";
import { isSameKey, type Key, serializeKey, subtractKeys, uniqueKeys } from "../../model/key.ts";
import { computeShortHash } from "../../values/sha256.ts";
import type { Value } from "../../values/value.ts";
import type { DecodedStep } from "../apply/decoded-step.ts";
import { getHousekeepingWriter } from "../change/change-host.ts";
import { settle } from "../concurrency.ts";
import { updatePrivate } from "../stored/planned-private-data.ts";
import { decodePrivate } from "../stored/private-data.ts";
import { findParentCreators } from "./created-directories.ts";
import { findTwins } from "./get-ownership.ts";
import { getOwnerRevision } from "./host-owners.ts";
import { findRecordedOrigins } from "./origin-records.ts";
import { getOwners, listClaimsOnHost, type StepScope } from "./step-scope.ts";

/** Returns the key of the records for the instance with a revision. The revision itself is the key of its own changes. */
const getRecordKey = (revision: unknown): string => computeShortHash(`created ${revision}`);

/**
 * Runs the removal of a stored object, and passes its created keys on to the instances that claim them in the same apply.
 * If a record cannot be written, the successor treats its object as adopted.
 */
export async function withHandOver<T>(
  scope: StepScope,
  prior: Value,
  created: readonly Key[],
  remove: () => Promise<T>,
): Promise<T> {
  if (scope.context.engine === "embedded") return remove();
  // An instance that is applied from now on inherits the created parts directly.
  getOwners(scope).created.add([], created);
  const result = await remove();
  const listClaimants = (key: Key) =>
    isSameKey(key, ownObject)
      ? [...findTwins(scope, listClaimsOnHost(scope, prior))]
      : getOwners(scope)
          .model.at(key)
          .flatMap(({ step, claim }) => (claim.role === "sets" ? step : []));
  const names = created.flatMap((key) =>
    listClaimants(key)
      .filter(({ isChanging, revision }) => !isChanging && revision !== getOwnerRevision(prior))
      .map(({ revision }) => getRecordName(scope, revision, key)),
  );
  await writeRecords(scope, names);
  return result;
}

/**
 * Takes the directory of an applied step from the instance that has created it as a parent in the same apply. That
 * instance then only inherits the directory, as if it had run second, so its removal leaves the directory in place.
 */
export async function takeOverDirectory(step: DecodedStep): Promise<void> {
  if (step.context.engine === "embedded") return;
  const names = findParentCreators(step).map(({ path, object }) =>
    getRecordName(step, getOwnerRevision(object), inheritedDirectoryKey(path)),
  );
  await writeRecords(step, names);
}

const getRecordName = ({ context }: StepScope, revision: unknown, key: Key): string =>
  `${getRecordKey(revision)}.${computeShortHash(serializeKey(key))}.${context.walk.id}`;

async function writeRecords({ session }: StepScope, names: readonly string[]): Promise<void> {
  const records = [...new Set(names)].map((name) => writeChangeRecord(name, []));
  if (records.length > 0)
    await settle(getHousekeepingWriter(session).mutate(lines(records), { purpose: "write a change record" }));
}

/**
 * Adds the keys that were handed over to a refreshed instance to its private data. The instance also lists the records,
 * so that its next change or its removal deletes them.
 */
export function withInheritedKeys(scope: StepScope, stored: Value, bytes: Uint8Array): Uint8Array {
  const { context, session, kind } = scope;
  const records = context.machines.getChangeRecords(session);
  if (records.size === 0) return bytes;
  const names = records.get(getRecordKey(getOwnerRevision(stored))) ?? [];
  const origins = findRecordedOrigins(scope, () => listClaimsOnHost(scope, stored));
  const { created, changeRecords: known } = decodePrivate(kind.schema, bytes);
  const hasRecords = names.length > 0 || origins.ids.length > 0;
  if (!hasRecords || known === undefined) return bytes;
  const directories = listDirectories(created).map(inheritedDirectoryKey);
  const candidates = [ownObject, ...directories, ...listClaimsOnHost(scope, stored).map(getConfiguredKey)];
  const isRecorded = (key: Key) =>
    names.some((name) => name.split(".")[1] === computeShortHash(serializeKey(key)));
  const inherited = candidates.filter(isRecorded);
  const taken = listDirectories(inherited.filter((key) => directories.includes(key))).map(directoryKey);
  return updatePrivate(kind.schema, bytes, {
    created: uniqueKeys([...subtractKeys(created, taken), ...inherited, ...origins.keys]),
    // The records share their key, so one name is enough to delete all of them.
    changeRecords: { ...known, names: [...new Set([...known.names, ...names.slice(0, 1), ...origins.ids])] },
  });
}
