/**
 * @module Tracks the members of list-valued objects through plan and apply, so that a member can move between instances and a
 * removal deletes only the members that Conn3x added: see `StepKind.members`.
 *
 * Two instances with exactly the same members are one object. The rules for whole objects decide about its adoption and removal.
 */
import { getHostIdentity } from "../../host/login/index.ts";
import type { Session } from "../../host/ssh/index.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { isSameSet } from "../../resources/framework/string-sets.ts";
import { kinds } from "../../resources/index.ts";
import { getFields } from "../../revision/proposed-object.ts";
import { wasSkipped } from "../../revision/skip.ts";
import type { PlainObject } from "../../values/plain.ts";
import { isNull, type Value } from "../../values/value.ts";
import { isWhollyKnown } from "../../values/walk.ts";
import { getSshBlock } from "../apply/apply-response.ts";
import { type Context, Failure, getSession } from "../context.ts";
import { plainObject } from "../objects.ts";
import type { ApplyRequest, PlanRequest } from "../provider.ts";
import type { AnyStepKind } from "../read/step-facts.ts";
import { decodePlanned } from "../stored/planned-data.ts";
import { decodePrivate, type PrivateData } from "../stored/private-data.ts";

/** The kind and the host session that select a member registry. */
export interface MemberScope {
  readonly context: Context;
  readonly session: Session;
  readonly kind: AnyStepKind;
}

const getRegistry = ({ context, session, kind }: MemberScope) =>
  context.plannedChanges.members(getHostIdentity(session), kind.type);

/**
 * Returns the list members that an object declares, or an empty list while the settings that identify them are unknown.
 */
function declaredMembers({ members, id }: AnyStepKind, object: Value): readonly string[] {
  const fields = getFields(object);
  if (members === undefined || fields === undefined || wasSkipped(fields)) return [];
  return id.from.every((name) => isWhollyKnown(fields.get(name)!))
    ? members.declared(plainObject(object))
    : [];
}

/** Returns the names of the members that an object of a resource type declares. Most types have none. */
export function memberNames(type: string, object: Value): readonly string[] {
  const kind = kinds.get(type);
  return kind?.role === "step" ? declaredMembers(kind, object) : [];
}

/**
 * Returns the registry key of an instance. The plugin protocol passes no addresses, so a stored instance is identified
 * by its revision and a new instance by its members.
 */
const ownerName = (prior: Value, members: readonly string[]): string =>
  isNull(prior) ? `new ${members.join()}` : String(plainObject(prior).revision);

/**
 * Returns the members that Conn3x added. If the private data does not list them, `existedBefore` applies to all
 * members.
 */
const addedMembers = (members: readonly string[], { added, existedBefore }: PrivateData): readonly string[] =>
  added ?? (existedBefore === false ? members : []);

/** Records that this process plans the whole run for the host. Called for each refresh. */
export function recordRefresh(scope: MemberScope): void {
  if (scope.kind.members !== undefined) getRegistry(scope).hasWholePlan = true;
}

/** Records the members of a planned instance, including one that does not change. Skips hosts whose address is unknown. */
export function recordPlannedMembers(
  context: Context,
  kind: Kind,
  { prior, priorPrivate, login }: PlanRequest,
  planned: Value,
): void {
  if (kind.role === "action" || kind.members === undefined) return;
  try {
    const session = getSession(
      context,
      isNull(planned) ? (login ?? getSshBlock(prior)) : getSshBlock(planned),
    );
    const registry = getRegistry({ context, session, kind });
    const members = declaredMembers(kind, planned);
    registry.declare(ownerName(prior, members), members);
    if (isNull(prior)) return;
    const data = decodePrivate(kind.schema, priorPrivate);
    for (const member of addedMembers(declaredMembers(kind, prior), data)) registry.added.add(member);
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
  }
}

/** Returns whether an instance other than the stored one declares a member. */
const isShared = (scope: MemberScope, prior: PlainObject, member: string): boolean =>
  getRegistry(scope).otherLists(String(prior.revision), member).length > 0;

/** Returns the stored object without the members that another instance declares. An update must not delete those. */
export function withoutSharedMembers(scope: MemberScope, prior: PlainObject): PlainObject {
  return scope.kind.members?.filter(prior, (member) => !isShared(scope, prior, member)) ?? prior;
}

/** Returns the facts with the members that other instances declare: see `Members.withDeclared`. */
export function withDeclaredMembers(
  scope: MemberScope,
  prior: PlainObject,
  found: ReadResult<unknown>,
): ReadResult<unknown> {
  const withDeclared = scope.kind.members?.withDeclared;
  if (withDeclared === undefined || found.state !== "present") return found;
  const isDeclared = (member: string) => isShared(scope, prior, member);
  return { ...found, facts: withDeclared(found.facts, isDeclared, prior) };
}

/** Returns the stored object with the members that its removal deletes. `on_remove = "delete"` includes adopted members. */
export function withRemovableMembers(scope: MemberScope, prior: PlainObject, data: PrivateData): PlainObject {
  const { members } = scope.kind;
  if (members === undefined) return prior;
  const declared = members.declared(prior);
  const candidates = prior.on_remove === "delete" ? declared : addedMembers(declared, data);
  const isUnshared = (member: string) =>
    getRegistry(scope)
      .otherLists(String(prior.revision), member)
      .every((list) => isSameSet(list, declared));
  return members.filter(prior, (member) => candidates.includes(member) && isUnshared(member));
}

/** Records that an instance was removed. */
export function recordRemovedMembers(scope: MemberScope, prior: PlainObject): void {
  if (scope.kind.members !== undefined) getRegistry(scope).declare(String(prior.revision), []);
}

/**
 * Records the members of an instance that was created or updated.
 *
 * @param before the host before the apply
 * @param state the new state of the instance
 * @returns the private data with the members that Conn3x added
 */
export function recordAppliedMembers(
  scope: MemberScope,
  { prior, plannedPrivate, inheritedPrivate }: ApplyRequest,
  { before, state }: { readonly before: ReadResult<unknown>; readonly state: Value },
  data: PrivateData,
): PrivateData {
  const { kind } = scope;
  if (kind.members === undefined) return data;
  const [registry, object, members] = [getRegistry(scope), plainObject(state), declaredMembers(kind, state)];
  registry.declare(ownerName(prior, members), []);
  registry.declare(String(object.revision), members);
  const former = declaredMembers(kind, prior);
  const inherited = isNull(prior) ? inheritedPrivate && decodePrivate(kind.schema, inheritedPrivate) : data;
  const recorded = inherited === undefined ? [] : addedMembers(isNull(prior) ? members : former, inherited);
  const existing = before.state === "present" ? kind.members.existing(before.facts, object) : [];
  // An existing member may come from an interrupted create, or from a later instance that this process has not seen yet.
  const isOriginUnknown = (member: string) =>
    isNull(prior)
      ? decodePlanned(plannedPrivate).begun === true
      : !registry.hasWholePlan && !former.includes(member);
  const isSameObject = (member: string) =>
    isNull(prior) &&
    registry.otherLists(String(object.revision), member).some((list) => isSameSet(list, members));
  const added = members.filter(
    (member) =>
      !existing.includes(member) ||
      recorded.includes(member) ||
      (registry.added.has(member) && !isSameObject(member)) ||
      (data.existedBefore === false && isOriginUnknown(member)),
  );
  for (const member of added) registry.added.add(member);
  return { ...data, added };
}
