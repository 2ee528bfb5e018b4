/**
 * @module Recognises steps and handlers that have a new address but no `moved` block (rule C21). This happens before any
 * host is read, so the plan treats the result exactly like the moves of a `moved` block.
 */

import { identifyAction, identifyObject, type Provider, runsOnce } from "../../../core/index.ts";
import { listTriggers } from "../../../revision/handlers/triggers.ts";
import { isSkippedByCondition } from "../../../revision/skipped-instances.ts";
import { type InstanceKey, splitResourceAddress } from "../../../values/address.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { getFields } from "../../../values/nested-values.ts";
import { isObservable } from "../../../values/schema/schema.ts";
import type { Value } from "../../../values/value.ts";
import type { LoadedConfiguration, ResourceTypeInfo } from "../../evaluate/load-configuration.ts";
import { ResourceValueStore } from "../../evaluate/names/resource-value-store.ts";
import { createScopeFactory } from "../../evaluate/names/scope-factory.ts";
import {
  getInstanceBindings,
  hasKey,
  type InstanceExpansion,
  listInstanceKeys,
} from "../../evaluate/resources/instance-expansion.ts";
import { getInstanceSubject, type InstanceIdentity } from "../../evaluate/resources/instance-identity.ts";
import { expandBeforePlanning } from "../../select/configured-instances.ts";
import type { MutableState } from "../../state/state.ts";
import type { MovedInstance } from "../stored/moved-blocks.ts";
import { collectRemovedBlocks, matchesRemovedBlock } from "../stored/removed-blocks.ts";

interface MoveSearch {
  readonly loaded: LoadedConfiguration;
  readonly provider: Provider;
  /** The state after the explicit moves. */
  readonly state: MutableState;
  readonly mayMove: (resource: string, key: InstanceKey, expansion?: InstanceExpansion) => boolean;
}

/** A stored instance that is no longer configured, or a configured one that is not stored. */
interface Candidate {
  readonly resource: string;
  readonly key: InstanceKey;
  readonly subject: InstanceIdentity;
  /** The stored object or the configuration. */
  readonly object: Value;
  /** A string that is equal for instances that declare the same object, or perform the same action, on one host. */
  readonly identity: string;
}

type Expansions = ReadonlyMap<string, InstanceExpansion | undefined>;

/** Returns the moves from the instances that have left the configuration to the new ones that replace them. */
export function findImplicitMoves(search: MoveSearch): readonly MovedInstance[] {
  if (search.state.resources.size === 0) return [];
  const expansions = expandBeforePlanning(search.loaded);
  const removed = Map.groupBy(listRemoved(search, expansions), ({ identity }) => identity);
  if (removed.size === 0) return [];
  const added = Map.groupBy(listAdded(search, expansions, removed), ({ identity }) => identity);
  return [...added]
    .flatMap(([identity, successors]) => pair(removed.get(identity)!, successors))
    .map(([{ resource, key }, to]) => ({
      from: { resource, key },
      to: { ...splitResourceAddress(to.resource), key: to.key },
    }));
}

function listRemoved(search: MoveSearch, expansions: Expansions): readonly Candidate[] {
  const { loaded, state, mayMove } = search;
  const blocks = collectRemovedBlocks(loaded.configuration);
  const found: Candidate[] = [];
  for (const [resource, { type, instances }] of state.resources) {
    const configured = loaded.resources.get(resource);
    const expansion = expansions.get(resource);
    if (configured !== undefined && expansion === undefined) continue;
    for (const key of instances.keys()) {
      if ((expansion !== undefined && hasKey(expansion, key)) || !mayMove(resource, key)) continue;
      if (blocks.some((block) => matchesRemovedBlock(block, { resource, key }))) continue;
      const subject = getInstanceSubject(configured?.resource, resource, key);
      const object = decodeStored(search, resource, key);
      const identity = object && identify(loaded.types.get(type)!, subject, object);
      if (object && identity) found.push({ resource, key, subject, object, identity });
    }
  }
  return found;
}

/**
 * Evaluates the new instances. A reference yields the stored object, also for a step that moves. If the plan then changes
 * that object and with it the identity, the moved step is replaced, which equals a removal and a creation.
 */
function listAdded(
  search: MoveSearch,
  expansions: Expansions,
  removed: ReadonlyMap<string, readonly Candidate[]>,
): readonly Candidate[] {
  const { loaded, state, mayMove } = search;
  const hosts = new Set([...removed.values()].map(([one]) => one!.subject.host));
  const values = new ResourceValueStore();
  const scopes = createScopeFactory({ ...loaded.evalContext, fixed: new Map() }, values, () => undefined);
  const found: Candidate[] = [];
  for (const [resource, { resource: declared, type, decoder, module }] of loaded.resources) {
    const expansion = expansions.get(resource);
    if (expansion === undefined) continue;
    // The instances of other shards stay unknown.
    const { owned: _, ...whole } = expansion;
    values.declare(resource, whole, type.objectType, (key) => decodeStored(search, resource, key));
    const { origin } = declared;
    // A new name for a user's own command may be meant as another run (rule C26).
    const needsBlock = origin?.role === "step" && !hasObject(type) && !origin.isReadyMade;
    if (origin === undefined || needsBlock) continue;
    for (const key of listInstanceKeys(expansion)) {
      if (state.objects(resource, key).length > 0) continue;
      const subject = getInstanceSubject(declared, resource, key, expansion);
      if (!hosts.has(subject.host) || !mayMove(resource, key, expansion)) continue;
      // The plan reports the errors.
      const scope = scopes.scope(getInstanceBindings(expansion, key), [], module);
      const object = unmarkDeep(decoder.decode(scope, () => undefined)).value;
      const identity = identify(type, subject, object);
      if (identity === undefined || !removed.has(identity)) continue;
      values.set(resource, key, removed.get(identity)![0]!.object);
      found.push({ resource, key, subject, object, identity });
    }
  }
  return found;
}

function decodeStored({ loaded, provider, state }: MoveSearch, resource: string, key: InstanceKey) {
  const stored = state.get(resource, key);
  const type = state.resources.get(resource)?.type;
  if (stored === undefined || !loaded.types.has(type!)) return undefined;
  return provider.upgradeState(type!, stored.schemaVersion, stored.attributes).value;
}

const hasObject = ({ name, schema }: ResourceTypeInfo): boolean => isObservable(schema) && !runsOnce(name);

/** Returns {@link Candidate.identity}. A command, wait or reboot has no object, so its action identifies it. */
function identify(
  type: ResourceTypeInfo,
  { role, host }: InstanceIdentity,
  object: Value,
): string | undefined {
  if (role !== "step" && role !== "handler") return undefined;
  const isObject = role === "step" && hasObject(type);
  const work = isObject ? identifyObject(type, object) : identifyAction(type, object);
  // Two steps with opposite conditions may declare the same object.
  return work ? JSON.stringify([host, work, isObject && isDisabled(object)]) : undefined;
}

/**
 * Pairs the instances that have the same identity. Steps move only one to one. Each instance of a module often has its
 * own handler for one service, so a handler also follows the steps that notify it.
 */
function pair(
  removed: readonly Candidate[],
  added: readonly Candidate[],
): readonly (readonly [from: Candidate, to: Candidate])[] {
  const pairs: [Candidate, Candidate][] = [];
  const [sources, targets] = [new Set(removed), new Set(added)];
  for (const to of added.filter(({ subject }) => subject.role === "handler")) {
    const revisions = new Set(listTriggers(to.object));
    const from = [...sources].find((one) =>
      listTriggers(one.object).some((revision) => revisions.has(revision)),
    );
    if (from === undefined) continue;
    pairs.push([from, to]);
    sources.delete(from);
    targets.delete(to);
  }
  const [[from], [to]] = [sources, targets];
  if (sources.size !== 1 || targets.size !== 1) return pairs;
  // An unrelated handler that is disabled would discard the notifications of the removed one.
  return to!.subject.role === "handler" && isDisabled(to!.object) ? pairs : [...pairs, [from!, to!]];
}

const isDisabled = (object: Value): boolean => isSkippedByCondition(getFields(object)!) === true;
