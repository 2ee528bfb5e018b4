/**
 * @module Passes the records of an instance to other instances that manage the same object, such as a renamed step.
 * The host alone does not show from which URL a file was downloaded, or which of its changes are later edits.
 */
import { getSshBlock } from "../../host/login/index.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { memoize } from "../../values/memoize.ts";
import { getFields, setPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { attributeEntries, type ResourceSchema } from "../../values/schema/schema.ts";
import { isNull, isUnknown, type Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { findRoute, type ProviderContext } from "../provider-context.ts";
import type { ObjectPeer } from "../stored/object-peer.ts";
import { decodePrivate } from "../stored/private-data.ts";

const listInheritable = memoize((schema: ResourceSchema) =>
  attributeEntries(schema).flatMap(([name, { inheritedIfEqual }]) =>
    inheritedIfEqual === undefined ? [] : [{ name, settings: inheritedIfEqual }],
  ),
);

function hasRecords({ schema }: Kind, object: Value): boolean {
  const edits = getFields(object)?.get("later_edits");
  return listInheritable(schema).length > 0 || (edits !== undefined && !isNull(edits));
}

const hasFailed = ({ schema }: Kind, peer: ObjectPeer): boolean =>
  decodePrivate(schema, peer.private).unsettled === true;

/** Returns undefined if the host or the ID of the object is unknown. */
function getPeerKey(context: ProviderContext, { type }: Kind, object: Value): string | undefined {
  const fields = getFields(object);
  const id = fields?.get("id")?.data;
  if (typeof id !== "string" || wasSkipped(fields)) return undefined;
  const route = findRoute(context, getSshBlock(object));
  return route && `${route} ${type} ${id}`;
}

/** Records a refreshed, stored or applied instance. */
export function recordPeer(context: ProviderContext, kind: Kind, peer: ObjectPeer): void {
  const isNeeded = hasRecords(kind, peer.state) || (context.engine !== "embedded" && hasFailed(kind, peer));
  if (!isNeeded) return;
  const key = getPeerKey(context, kind, peer.state);
  if (key !== undefined) context.peers.set(key, peer);
}

/** Returns the latest instance that manages a planned object. It can be the planned instance itself. */
export const findPeer = (context: ProviderContext, kind: Kind, planned: Value): ObjectPeer | undefined =>
  hasRecords(kind, planned) ? findAnyPeer(context, kind, planned) : undefined;

function findAnyPeer(context: ProviderContext, kind: Kind, planned: Value): ObjectPeer | undefined {
  const key = context.peers.size === 0 ? undefined : getPeerKey(context, kind, planned);
  return key === undefined ? undefined : context.peers.get(key);
}

/**
 * Returns the private data of the tainted instance that a planned create replaces. OpenTofu and Terraform withhold it,
 * so the object would be kept and adopted, and a later removal would leave it on the host.
 */
export function findTaintedPrivate(
  context: ProviderContext,
  kind: Kind,
  planned: Value,
): Uint8Array | undefined {
  const peer = context.engine === "embedded" ? undefined : findAnyPeer(context, kind, planned);
  return peer && !peer.isApplied && hasFailed(kind, peer) ? peer.private : undefined;
}

/** Checks whether an object lacks a value without which the plan cannot compare it with the host. */
export const lacksInheritedValue = (schema: ResourceSchema, planned: Value): boolean =>
  listInheritable(schema).some(({ name }) => isUnknown(getFields(planned)!.get(name)!));

/** Completes a planned object with the attributes that it inherits from an instance that has not drifted. */
export function inheritComputedValues(context: ProviderContext, kind: Kind, planned: Value): Value {
  const peer = findPeer(context, kind, planned);
  if (peer === undefined || decodePrivate(kind.schema, peer.private).applied.size > 0) return planned;
  const own = getFields(planned)!;
  const other = getFields(peer.state)!;
  return listInheritable(kind.schema)
    .filter(({ name }) => isUnknown(own.get(name)!) && !isNull(other.get(name)!))
    .filter(({ settings }) => settings.every((one) => valuesEqual(own.get(one)!, other.get(one)!)))
    .reduce((object, { name }) => setPath(object, at(name), () => other.get(name)!), planned);
}
