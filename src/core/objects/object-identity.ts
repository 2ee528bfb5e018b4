/**
 * @module Detects resources that manage the same object on a host with conflicting settings, even if they refer to it
 * by different names.
 */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatEndpoint, getEndpoint, getHostIdentity } from "../../host/login/index.ts";
import type { RealNames } from "../../resources/framework/fact-query.ts";
import { getFields, isEquivalentValue } from "../../revision/proposed-new-state.ts";
import { removeExtraSlashes } from "../../values/host-path.ts";
import type { ValuePathWithMarks } from "../../values/marks.ts";
import { memoize } from "../../values/memoize.ts";
import { getPath, isElements, isWhollyKnown } from "../../values/nested-values.ts";
import { at, type PathStep } from "../../values/path.ts";
import { fromPlain, toPlain } from "../../values/plain-data.ts";
import type { AttributeSchema, ResourceSchema } from "../../values/schema/schema.ts";
import { withDerivedMarks } from "../../values/schema/sensitive-paths.ts";
import { isNull, stringValue, type Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { aliasKey } from "../read/canonical-names.ts";
import {
  areUnchanged,
  describeInstance,
  diagnosticLocation,
  enforcedSettings,
  isSkipped,
  type PlannedInstance,
} from "./planned-instance.ts";

/** The fields of a resource instance that determine which file, package or other object it manages. */
export type InstanceObjectIdentity = Pick<PlannedInstance, "type" | "planned" | "realNames">;

/** The name of one host object that an instance manages. */
interface ManagedObjectName {
  /** The name from the configuration, in normalised form. */
  readonly written: string;
  /** A comparison key made from the object's name and the host's address. Jump hosts are ignored. */
  readonly identity: string;
}

/**
 * Returns the names of the host objects that an instance manages, using canonical names if they are known. An instance
 * with a list, such as a list of packages, has several. The result is empty for actions and commands, and while the ID
 * or host is unknown.
 */
function getObjectNames({
  type: { name, schema },
  planned,
  realNames,
}: InstanceObjectIdentity): readonly ManagedObjectName[] {
  const fields = getFields(planned);
  const endpoint = fields && getEndpoint(fields.get("ssh"));
  const id = fields?.get("id")?.data;
  if (!managesObject(schema) || endpoint === undefined || typeof id !== "string") return [];
  const lists = nameListSettings(schema).map((list) => fields!.get(list));
  const list = lists.find((value) => value !== undefined && isElements(value.data) && isWhollyKnown(value));
  const ids = list === undefined ? [id] : (toPlain(list) as readonly unknown[]).map(String);
  return ids.map((one) => ({
    written: normalizeId(one),
    identity: JSON.stringify([name, normalizeId(canonicalId(one, realNames)), endpoint]),
  }));
}

const managesObject = memoize(
  (schema: ResourceSchema): boolean =>
    Object.values(schema.attributes).some(({ identity }) => identity) || isSingleton(schema),
);

/**
 * Returns a comparison key for each object that an instance manages on its host. The keys include the host's address
 * but ignore jump hosts.
 */
export const getIdentities = (held: InstanceObjectIdentity): readonly string[] =>
  getObjectNames(held).map(({ identity }) => identity);

/**
 * Returns the comparison keys for both the canonical and the configured names of an instance's objects. Both are needed
 * because another instance's names may not have been resolved on the host, as with `-refresh=false`.
 */
export function possibleIdentities({ type, planned, realNames }: InstanceObjectIdentity): readonly string[] {
  const written = getIdentities({ type, planned });
  const id = getFields(planned)?.get("id")?.data;
  if (realNames === undefined || typeof id !== "string") return written;
  const alias = realNames[aliasKey(id)];
  return [
    ...written,
    ...getIdentities({ type, planned, realNames }),
    ...(alias === undefined ? [] : getIdentities({ type, planned, realNames: { [id]: alias } })),
  ];
}

/**
 * Checks whether a resource type manages something that exists exactly once per host, such as the hostname or time
 * zone.
 */
const isSingleton = ({ attributes }: ResourceSchema): boolean =>
  attributes.id?.reveals?.length === 0 &&
  Object.values(attributes).some(({ required, observed }) => required && observed);

/**
 * Returns the list settings in which each element names a separate object, such as a list of packages. Lists that
 * identify a single object, such as the key path of a value in a file, are excluded.
 */
const nameListSettings = ({ attributes }: ResourceSchema): readonly string[] =>
  (attributes.id?.reveals ?? []).filter(
    (name) => attributes[name]?.type.kind !== "string" && !attributes[name]?.identity,
  );

/**
 * Replaces the name in a resource ID with its canonical form, such as `/run/x` for `/var/run/x`. The name is either the
 * whole ID or the part before a colon.
 */
export function canonicalId(id: string, realNames: RealNames | undefined): string {
  if (realNames === undefined) return id;
  const whole = realNames[id];
  if (whole !== undefined) return whole;
  const begins = Object.entries(realNames).find(([name]) => id.startsWith(`${name}:`));
  return begins === undefined ? id : `${begins[1]}${id.slice(begins[0].length)}`;
}

/**
 * Normalises an ID by removing repeated and trailing slashes from a path, or the `.service` suffix from a unit name.
 */
const normalizeId = (id: string): string =>
  id.startsWith("/") ? removeExtraSlashes(id) : id.replace(/\.service$/, "");

/**
 * Returns a configured object with a provisional `id` built from its identifying settings, so that conflicts can be
 * detected before planning.
 * @returns undefined if those settings are unknown or sensitive, or if the instance may be skipped
 */
export function withProvisionalId(
  { schema }: Pick<PlannedInstance["type"], "schema">,
  config: Value,
  marks: readonly ValuePathWithMarks[],
): Value | undefined {
  const fields = getFields(config);
  const names = schema.attributes.id?.reveals ?? [];
  const parts = names.map((name) => fields?.get(name));
  const when = fields?.get("when");
  const isHidden = marks.some(
    ({ path: [step] }) => step === undefined || names.some((name) => isAttributeStep(step, name)),
  );
  if (fields === undefined || names.length === 0 || isHidden) return undefined;
  if (when !== undefined && !isNull(when) && when.data !== true) return undefined;
  if (!parts.every((part) => part !== undefined && isWhollyKnown(part))) return undefined;
  const id = parts.flatMap((part) => (isNull(part!) ? [] : [toPlain(part!)])).join(", ");
  return { type: config.type, data: new Map([...fields, ["id", stringValue(id)]]) };
}

const isAttributeStep = (step: PathStep, name: string): boolean =>
  "attribute" in step && step.attribute === name;

/**
 * Returns errors for instances that manage the same object on the same host with different settings, and so would never
 * converge.
 */
export function findObjectConflicts(instances: readonly PlannedInstance[]): readonly Diagnostic[] {
  const holders = new Map<string, ObjectDeclaration[]>();
  const conflictsByObject = new Map<string, ObjectConflict>();
  for (const instance of instances) {
    if (isSkipped(instance.planned)) continue;
    const jumpPath = getHostIdentity(getFields(instance.planned)?.get("ssh"));
    for (const { written, identity } of getObjectNames(instance)) {
      const object = `${identity} ${jumpPath}`;
      const before = holders.get(object) ?? [];
      holders.set(object, before);
      const found = findFirstConflict(instance, before);
      before.push({ instance, written });
      if (found === undefined) continue;
      const conflict = conflictsByObject.get(object) ?? { ...found, others: [] };
      conflictsByObject.set(object, { ...conflict, others: [...conflict.others, { instance, written }] });
    }
  }
  return [...conflictsByObject.values()].map(duplicateObjectError);
}

function findFirstConflict(
  instance: PlannedInstance,
  before: readonly ObjectDeclaration[],
): Pick<ObjectConflict, "first" | "name"> | undefined {
  for (const first of before) {
    // After a partial apply, the stored settings of unselected instances can differ although their configurations agree.
    if (first.instance === instance || areUnchanged(first.instance, instance)) continue;
    const name = findConflictingSetting(instance, first.instance);
    if (name !== undefined) return { first, name };
  }
  return undefined;
}

interface ObjectDeclaration {
  readonly instance: PlannedInstance;
  /** The name under which the instance declares the object. */
  readonly written: string;
}

/** A conflict in which several instances require different values for one setting of the same object. */
interface ObjectConflict {
  readonly first: ObjectDeclaration;
  readonly others: readonly ObjectDeclaration[];
  readonly name: string;
}

/** The maximum number of instances that a message lists by name. Further instances are only counted. */
const maxListedInstances = 2;

/**
 * Returns the name of the first setting on which two instances conflict. Only settings that can be read back from the
 * host are compared.
 */
function findConflictingSetting(a: PlannedInstance, b: PlannedInstance): string | undefined {
  const { schema } = a.type;
  const names = nameListSettings(schema);
  return Object.entries(schema.attributes).find(
    ([name, { observed }]) => observed && !names.includes(name) && hasConflictingValues(a, b, name),
  )?.[0];
}

/**
 * Checks whether two instances require different values for a setting. The values are compared using the first
 * instance's schema.
 */
export function hasConflictingValues(a: PlannedInstance, b: PlannedInstance, name: string): boolean {
  const [one, other] = [wantedValue(a, name), wantedValue(b, name)];
  return (
    one !== undefined && other !== undefined && !isEquivalent(a.type.schema.attributes[name]!, one, other)
  );
}

/**
 * Returns the value that an instance requires for a setting, or undefined if the setting is unmanaged or its value is
 * unknown.
 */
function wantedValue(
  { type: { schema }, planned, wanted }: PlannedInstance,
  name: string,
): Value | undefined {
  if (!(wanted ?? enforcedSettings(schema, planned)).has(name)) return undefined;
  const attribute = schema.attributes[name]!;
  const value = getFields(planned)?.get(name);
  if (value === undefined || !isWhollyKnown(value)) return undefined;
  if (!isNull(value)) return value;
  return attribute.default === undefined ? undefined : fromPlain(attribute.default, attribute.type);
}

function isEquivalent(attribute: AttributeSchema, one: Value, other: Value): boolean {
  if (valuesEqual(one, other) || isEquivalentValue(attribute, one, other)) return true;
  const [a, b] = [one.data, other.data];
  const { fits } = attribute;
  return fits !== undefined && typeof a === "string" && typeof b === "string" && (fits(a, b) || fits(b, a));
}

/** Checks whether the `id` of an instance is sensitive or is derived from a sensitive setting. */
const hasSensitiveId = ({ type, marks }: PlannedInstance): boolean =>
  withDerivedMarks(type.schema, marks).some(
    ({ path: [step] }) => step === undefined || isAttributeStep(step, "id"),
  );

/** Builds one error that covers all resources that conflict over the same host object. */
function duplicateObjectError({ first, others, name }: ObjectConflict): Diagnostic {
  const all = [first, ...others];
  const names = [...new Set(all.map(({ written }) => written))];
  const id = all.some(({ instance }) => hasSensitiveId(instance))
    ? "the same object"
    : names.length === 1
      ? names[0]!
      : `${names.slice(0, maxListedInstances).join(" and ")}, which are the same object,`;
  const endpoint = formatEndpoint(getEndpoint(getPath(first.instance.planned, at("ssh"))) ?? "");
  const both = all
    .slice(0, maxListedInstances)
    .map(({ instance }) => describeInstance(instance))
    .join(" and ");
  const more = others.length < maxListedInstances ? "both" : `and ${all.length - maxListedInstances} more`;
  return errorDiagnostic(
    "duplicate-managed-object",
    "Object is managed more than once",
    `${both} ${more} manage ${id} on ${endpoint} with different values for ${name}, so they would revert each other's changes in every run. Manage the object in only one place.`,
    diagnosticLocation(others[0]!.instance),
  );
}
