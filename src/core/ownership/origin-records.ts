/**
 * @module Records on a host which keys Conn3x has created while no saved state lists them (G4): during an apply of an external
 * engine, and after a destroy that leaves its object to another instance. The next instance that claims a key inherits it.
 */

import { getSshBlock } from "../../host/login/index.ts";
import { deleteChangeRecords, originSuffix, writeRecords } from "../../host/shell/change-records.ts";
import type { Script } from "../../host/shell/script.ts";
import { type Claim, getConfiguredKey } from "../../model/claim.ts";
import { CreatedKeys, directoryKey, listCreatedNames, ownObject } from "../../model/created-keys.ts";
import { getProperty, includesKey, isPathKey, type Key, subtractKeys } from "../../model/key.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { sharedAccount } from "../../resources/framework/ownership.ts";
import { generateRevision } from "../../revision/revision.ts";
import { memoize } from "../../values/memoize.ts";
import { computeShortHash } from "../../values/sha256.ts";
import type { DecodedStep } from "../apply/decoded-step.ts";
import { getHousekeepingWriter } from "../change/change-host.ts";
import { settle } from "../concurrency.ts";
import type { ApplyRequest } from "../provider.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";
import { isAbandoned, type PrivateData } from "../stored/private-data.ts";
import { listPathsAndParents } from "./created-directories.ts";
import { findTwins } from "./get-ownership.ts";
import { getOwnerRevision, type Owner } from "./host-owners.ts";
import { deleteOnceSaved, listClaimsOnHost, type StepScope } from "./step-scope.ts";

/** The keys that a step inherits from the records on its host. */
export interface RecordedOrigins {
  readonly keys: readonly Key[];
  /** The IDs of those records. All records of one instance have the same ID, and are deleted together. */
  readonly ids: readonly string[];
}

/** Returns the script that records created keys, or undefined if there are none. Inherited directories are omitted. */
function buildRecords(claims: readonly Claim[], created: readonly Key[], run: string): Script | undefined {
  const own = created.filter((key) => key.length === 0 || getProperty(key) === undefined);
  const id = generateRevision();
  const names = listCreatedNames(claims, own).map(
    (name) => `${computeShortHash(name)}.${id}.${run}${originSuffix}`,
  );
  return own.length === 0 ? undefined : writeRecords(names);
}

/** Returns the script that records the keys that a step is about to create, until {@link deleteSavedOrigins} is called. */
export function recordOrigins(step: DecodedStep, created: readonly Key[]): Script | undefined {
  const { context, data, isCreate } = step;
  const added = isCreate ? created : subtractKeys(created, data.created);
  const script = buildRecords(step.listClaims(), added, context.walk.id);
  if (script !== undefined) deleteOnceSaved(step, [context.walk.id]);
  return script;
}

/** Records the created keys that a destroy leaves to other instances. If that fails, they treat the keys as adopted. */
export async function handOverKeptKeys(
  context: ProviderContext,
  kind: StepKind,
  { prior, login }: ApplyRequest,
  data: PrivateData,
): Promise<void> {
  const { created, kept = [], unread } = data;
  if (kept.length === 0 || unread || isAbandoned(data)) return;
  const session = findSession(context, login ?? getSshBlock(prior));
  if (session === undefined) return;
  const scope = { context, session, kind };
  const claims = listClaimsOnHost(scope, prior);
  // When Conn3x runs the engine, a stored instance has inherited the keys during its own apply.
  const isStored = ({ revision }: Owner) => revision !== undefined && revision !== getOwnerRevision(prior);
  if (context.engine === "attached" && [...findTwins(scope, claims)].some(isStored)) return;
  const isWhole = includesKey(kept, ownObject) || includesKey(kept, sharedAccount);
  const keys = created.filter((key) => isWhole || includesKey(kept, key));
  const script = buildRecords(claims, keys, generateRevision());
  if (script !== undefined)
    await settle(getHousekeepingWriter(session).mutate(script, { purpose: "write a change record" }));
}

const hasOrigins = memoize((records: ReadonlyMap<string, readonly string[]>): boolean =>
  [...records.values()].flat().some((name) => name.endsWith(originSuffix)),
);

/** Returns the recorded keys among the claims of a step, and the directories that were created together with them. */
export function findRecordedOrigins(
  { context, session }: StepScope,
  getClaims: () => readonly Claim[],
): RecordedOrigins {
  const records = context.machines.getChangeRecords(session);
  if (!hasOrigins(records)) return { keys: [], ids: [] };
  const ids = new Set<string>();
  const findIds = (name: string) =>
    (records.get(computeShortHash(name)) ?? []).map((one) => one.split(".")[1]!);
  const recorded = new CreatedKeys((name) => {
    const found = findIds(name);
    for (const id of found) ids.add(id);
    return found.length > 0;
  });
  const claims = getClaims();
  const isOwn = recorded.hasObject(claims);
  const parts = claims.filter((claim) => {
    if (claim.identifies || claim.role === "forbids") return false;
    const mayHaveCreated = claim.role !== "needs" || (isOwn && isPathKey(claim.key));
    return mayHaveCreated && recorded.has(claim);
  });
  const directories = listPathsAndParents(claims)
    .map(directoryKey)
    .filter((key) => listCreatedNames([], [key]).some((name) => findIds(name).some((id) => ids.has(id))));
  return {
    keys: [...(isOwn ? [ownObject] : []), ...parts.map(getConfiguredKey), ...directories],
    ids: [...ids],
  };
}

/** Deletes the records whose keys the engine's state now lists. A host that cannot be reached keeps them. */
export async function deleteSavedOrigins({ walk }: ProviderContext): Promise<void> {
  const records = [...walk.savedRecords];
  walk.savedRecords.clear();
  await Promise.allSettled(
    records.map(([session, keys]) =>
      getHousekeepingWriter(session).mutate(deleteChangeRecords([...keys]), {
        purpose: "delete change records",
      }),
    ),
  );
}
