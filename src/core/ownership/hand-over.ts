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
import { ownObject } from "../../model/created-keys.ts";
import { isSameKey, type Key, serializeKey, uniqueKeys } from "../../model/key.ts";
import { computeShortHash } from "../../values/sha256.ts";
import type { Value } from "../../values/value.ts";
import { getHousekeepingWriter } from "../change/change-host.ts";
import { settle } from "../concurrency.ts";
import { updatePrivate } from "../stored/planned-private-data.ts";
import { decodePrivate } from "../stored/private-data.ts";
import { findTwins } from "./get-ownership.ts";
import { getOwnerRevision } from "./host-owners.ts";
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
  const { context, session } = scope;
  if (context.engine === "embedded") return remove();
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
      .map(
        ({ revision }) =>
          `${getRecordKey(revision)}.${computeShortHash(serializeKey(key))}.${context.walk.id}`,
      ),
  );
  const records = [...new Set(names)].map((name) => writeChangeRecord(name, []));
  if (records.length > 0)
    await settle(getHousekeepingWriter(session).mutate(lines(records), { purpose: "write a change record" }));
  return result;
}

/**
 * Adds the keys that were handed over to a refreshed instance to its private data. The instance also lists the records,
 * so that its next change or its removal deletes them.
 */
export function withInheritedKeys(scope: StepScope, stored: Value, bytes: Uint8Array): Uint8Array {
  const { context, session, kind } = scope;
  const records = context.machines.getChangeRecords(session);
  const names = records.size === 0 ? undefined : records.get(getRecordKey(getOwnerRevision(stored)));
  const { created, changeRecords: known } = decodePrivate(kind.schema, bytes);
  if (names === undefined || known === undefined) return bytes;
  const inherited = [ownObject, ...listClaimsOnHost(scope, stored).map(getConfiguredKey)].filter((key) =>
    names.some((name) => name.split(".")[1] === computeShortHash(serializeKey(key))),
  );
  return updatePrivate(kind.schema, bytes, {
    created: uniqueKeys([...created, ...inherited]),
    // The records share their key, so one name is enough to delete all of them.
    changeRecords: { ...known, names: [...new Set([...known.names, names[0]!])] },
  });
}
