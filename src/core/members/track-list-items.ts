/**
 * @module Tracks the individual items of list resources, such as the keys of an `authorized_key` step. This lets an
 * item move between steps without being deleted, and lets a removal keep the items that existed before Conn3x. See
 * `occupies.members`.
 *
 * Two instances with identical lists are treated as one object, and follow the ordinary adoption and removal rules.
 */
import { getHostIdentity } from "../../host/login/index.ts";
import type { Session } from "../../host/ssh/index.ts";
import { listSharedNames, type SharedParts } from "../../resources/framework/claim.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import {
  mergeValues,
  toObjectRequest,
  toReadRequest,
  withDefaults,
} from "../../resources/framework/hook-requests.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { isSameSet, subtractStrings } from "../../resources/framework/string-sets.ts";
import { kinds } from "../../resources/index.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import { fromPlain, type PlainObject } from "../../values/plain-data.ts";
import { isNull, type Value } from "../../values/value.ts";
import { getSshBlock } from "../apply/apply-response.ts";
import { listCreatedItems } from "../claims/provenance.ts";
import type { ApplyRequest, PlanRequest } from "../provider.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";
import type { AnyStepImplementation } from "../read/step-facts.ts";
import { decodePlanned } from "../stored/planned-private-data.ts";
import { decodePrivate, lastApplied, type PrivateData } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/** The resource type and host whose list items, such as SSH keys, are being tracked. */
export interface ListItemTrackingScope {
  readonly context: ProviderContext;
  readonly session: Session;
  readonly kind: AnyStepImplementation;
}

const getRegistry = ({ context, session, kind }: ListItemTrackingScope) =>
  context.plannedChanges.members(getHostIdentity(session), kind.type);

/**
 * Returns the list items, such as SSH keys, that a step declares. The result is empty while those settings are
 * unknown.
 */
function declaredMembers(kind: AnyStepImplementation, object: Value): readonly string[] {
  const { members, id } = kind.occupies;
  const fields = getFields(object);
  if (members === undefined || fields === undefined || wasSkipped(fields)) return [];
  return id.from.every((name) => isWhollyKnown(fields.get(name)!))
    ? members.declared(toObjectRequest(kind, plainObject(object)))
    : [];
}

/**
 * Returns the list items, such as SSH keys, that a resource declares. The result is empty for most resource types.
 */
export function memberNames(type: string, object: Value): readonly string[] {
  const kind = kinds.get(type);
  return kind?.role === "step" ? declaredMembers(kind, object) : [];
}

/**
 * Returns a key that identifies a resource instance. The plugin protocol does not pass resource addresses, so an
 * existing instance is keyed by its revision and a new one by its list items.
 */
const ownerName = (prior: Value, members: readonly string[]): string =>
  isNull(prior) ? `new ${members.join()}` : String(plainObject(prior).revision);

/**
 * Returns the list items, such as SSH keys, that Conn3x added to the host. If the private state does not track
 * individual items, all of them count as added only if Conn3x created the whole object.
 */
const addedMembers = (members: readonly string[], { added, existedBefore }: PrivateData): readonly string[] =>
  added ?? (existedBefore === false ? members : []);

/**
 * Records that this process ran the refresh. It will then also plan every resource on the host, so it knows all
 * declared list items, such as SSH keys.
 */
export function recordRefresh(scope: ListItemTrackingScope): void {
  if (scope.kind.occupies.members !== undefined) getRegistry(scope).hasWholePlan = true;
}

/**
 * Registers the list items, such as SSH keys, that a planned instance declares, even if the plan is a no-op. Does
 * nothing if the host's address is unknown.
 */
export function recordPlannedMembers(
  context: ProviderContext,
  kind: Kind,
  { prior, login }: PlanRequest,
  planned: Value,
  data: PrivateData,
): void {
  if (kind.role === "action" || kind.occupies.members === undefined) return;
  const session = findSession(
    context,
    isNull(planned) ? (login ?? getSshBlock(prior)) : getSshBlock(planned),
  );
  if (session === undefined) return;
  const registry = getRegistry({ context, session, kind });
  const members = declaredMembers(kind, planned);
  registry.declare(ownerName(prior, members), members);
  if (isNull(prior)) return;
  for (const member of addedMembers(declaredMembers(kind, prior), data)) registry.added.add(member);
}

/** Checks whether another instance also declares the given list item, such as an SSH key. */
const isShared = (scope: ListItemTrackingScope, prior: PlainObject, member: string): boolean =>
  getRegistry(scope).otherLists(String(prior.revision), member).length > 0;

/**
 * Removes the list items that another step also declares from the prior state, so that an update does not delete them
 * from the host.
 */
export function withoutSharedMembers(
  scope: ListItemTrackingScope,
  prior: PlainObject,
  shared: SharedParts | undefined,
): PlainObject {
  const kept = listSharedNames(shared, "item");
  return filterMembers(
    scope.kind,
    prior,
    (member) => !kept.includes(member) && !isShared(scope, prior, member),
  );
}

/**
 * Adjusts the data read from the host so that list items, such as SSH keys, are not deleted while another step still
 * declares them. See `Members.withDeclared`.
 */
export function withDeclaredMembers(
  scope: ListItemTrackingScope,
  prior: PlainObject,
  found: ReadResult<unknown>,
): ReadResult<unknown> {
  const withDeclared = scope.kind.occupies.members?.withDeclared;
  if (withDeclared === undefined || found.state !== "present") return found;
  const isDeclared = (member: string) => isShared(scope, prior, member);
  return {
    ...found,
    facts: withDeclared({ facts: found.facts, isDeclared, prior: withDefaults(scope.kind, prior) }),
  };
}

/**
 * Filters the prior state down to the list items, such as SSH keys, that a destroy may delete. Items that Conn3x did
 * not add are only deleted with `on_remove = "delete"`.
 */
export function withRemovableMembers(
  scope: ListItemTrackingScope,
  prior: PlainObject,
  data: PrivateData,
  shared?: SharedParts,
): PlainObject {
  const { members } = scope.kind.occupies;
  if (members === undefined) return prior;
  const declared = members.declared(toObjectRequest(scope.kind, prior));
  const owned = prior.on_remove === "delete" ? declared : addedMembers(declared, data);
  const candidates = subtractStrings(owned, listSharedNames(shared, "item"));
  const isUnshared = (member: string) =>
    getRegistry(scope)
      .otherLists(String(prior.revision), member)
      .every((list) => isSameSet(list, declared));
  return filterMembers(scope.kind, prior, (member) => candidates.includes(member) && isUnshared(member));
}

/** Stops tracking the list items, such as SSH keys, of a destroyed resource instance. */
export function recordRemovedMembers(scope: ListItemTrackingScope, prior: PlainObject): void {
  if (scope.kind.occupies.members !== undefined) getRegistry(scope).declare(String(prior.revision), []);
}

/**
 * Registers the list items, such as SSH keys, of an instance that was just created or updated.
 *
 * @param before the facts that were read before the apply
 * @param state the new state of the instance
 * @returns the private state, updated with the items that Conn3x added
 */
export function recordAppliedMembers(
  scope: ListItemTrackingScope,
  { prior, plannedPrivate, inheritedPrivate }: ApplyRequest,
  { before, state }: { readonly before: ReadResult<unknown>; readonly state: Value },
  data: PrivateData,
): PrivateData {
  const { kind } = scope;
  if (kind.occupies.members === undefined) return data;
  const [registry, object, members] = [getRegistry(scope), plainObject(state), declaredMembers(kind, state)];
  registry.declare(ownerName(prior, members), []);
  registry.declare(String(object.revision), members);
  const former = declaredMembers(kind, prior);
  const inherited = isNull(prior) ? inheritedPrivate && decodePrivate(kind.schema, inheritedPrivate) : data;
  const recorded = inherited === undefined ? [] : addedMembers(isNull(prior) ? members : former, inherited);
  const existing =
    before.state === "present"
      ? kind.occupies.members.existing(toReadRequest(kind, object, before.facts))
      : [];
  // An item that already exists may still have been added by Conn3x, either in an interrupted create or for an instance
  // that this process has not seen yet.
  const isOriginUnknown = (member: string) =>
    isNull(prior)
      ? decodePlanned(plannedPrivate).begun === true
      : !registry.hasWholePlan && !former.includes(member);
  const isSameObject = (member: string) =>
    isNull(prior) &&
    scope.context.engine === "standalone" &&
    registry.otherLists(String(object.revision), member).some((list) => isSameSet(list, members));
  const created = listCreatedItems(scope, object);
  const added = members.filter(
    (member) =>
      !existing.includes(member) ||
      recorded.includes(member) ||
      created.includes(member) ||
      (registry.added.has(member) && !isSameObject(member)) ||
      (data.existedBefore === false && isOriginUnknown(member)),
  );
  for (const member of added) registry.added.add(member);
  // An item that was left to another step stays on record, because the apply may fail before that step records it.
  const handedOver = subtractStrings(recorded, members).filter((member) => isShared(scope, object, member));
  return { ...data, added: [...added, ...handedOver] };
}

/**
 * Records the list items, such as SSH keys, that a failed update may have added. They become part of the last applied
 * settings, so the next refresh looks for them, and an apply of the previous configuration removes them.
 *
 * @param before the facts that were read before the update
 */
export function recordAttemptedMembers(
  kind: AnyStepImplementation,
  { prior, desired }: { readonly prior: Value; readonly desired: PlainObject },
  before: ReadResult<unknown>,
  data: PrivateData,
): PrivateData {
  const { members } = kind.occupies;
  if (members?.append === undefined) return data;
  const applied = plainObject(lastApplied(prior, data));
  const former = members.declared(toObjectRequest(kind, applied));
  const existing =
    before.state === "present" ? members.existing(toReadRequest(kind, desired, before.facts)) : [];
  const attempted = subtractStrings(members.declared(toObjectRequest(kind, desired)), [
    ...former,
    ...existing,
  ]);
  if (attempted.length === 0) return data;
  const added = filterMembers(kind, desired, (member) => attempted.includes(member));
  const extended = mergeValues(
    kind,
    applied,
    members.append({ prior: withDefaults(kind, applied), added: withDefaults(kind, added) }),
  );
  const changed = Object.entries(extended)
    .filter(([name, value]) => value !== applied[name])
    .map(([name, value]) => [name, fromPlain(value, kind.schema.attributes[name]!.type)] as const);
  return {
    ...data,
    applied: new Map([...data.applied, ...changed]),
    added: [...addedMembers(former, data), ...attempted],
  };
}

function filterMembers(kind: AnyStepImplementation, object: PlainObject, keeps: (member: string) => boolean) {
  const values = kind.occupies.members?.filter({ prior: withDefaults(kind, object), keeps });
  return values === undefined ? object : mergeValues(kind, object, values);
}
