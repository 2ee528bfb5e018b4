/** @module Names the objects that an instance manages, so that instances match even if they spell a name differently. */

import type { RealNames } from "../../resources/framework/fact-query.ts";
import { formatId, getIdHooks } from "../../resources/framework/instance-id.ts";
import { kinds } from "../../resources/index.ts";
import { isSkippedByCondition } from "../../revision/skipped-instances.ts";
import { withEntry } from "../../values/compact-entries.ts";
import { removeExtraSlashes } from "../../values/host-path.ts";
import type { ValuePathWithMarks } from "../../values/marks.ts";
import { memoize } from "../../values/memoize.ts";
import { getFields, isWhollyKnown, setPath } from "../../values/nested-values.ts";
import type { PathStep } from "../../values/path.ts";
import { at } from "../../values/path.ts";
import { isPlainObject, toPlain } from "../../values/plain-data.ts";
import type { ResourceSchema } from "../../values/schema/schema.ts";
import { isNull, stringValue, type Value } from "../../values/value.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/**
 * Returns the names of the host objects that an instance manages, using canonical names if they are known. An instance
 * with a list, such as a list of packages, has several. The result is empty for actions and commands, and while the ID
 * is unknown.
 */
export function listObjectIds(
  schema: ResourceSchema,
  object: Value,
  realNames: RealNames | undefined,
): readonly string[] {
  const fields = getFields(object);
  const id = fields?.get("id")?.data;
  if (!managesObject(schema) || typeof id !== "string") return [];
  const lists = nameListSettings(schema).map((list) => fields!.get(list));
  const list = lists.find(
    (value) =>
      value !== undefined && typeof value.data === "object" && !isNull(value) && isWhollyKnown(value),
  );
  const names = list === undefined ? [id] : toPlain(list);
  const ids = isPlainObject(names) ? Object.keys(names) : [names].flat().map(String);
  return ids.map((one) => normalizeId(canonicalId(one, realNames)));
}

const managesObject = memoize(
  (schema: ResourceSchema): boolean =>
    Object.values(schema.attributes).some(({ identity }) => identity) || isSingleton(schema),
);

/**
 * Checks whether a resource type manages something that exists exactly once per host, such as the hostname or time
 * zone.
 */
const isSingleton = ({ attributes }: ResourceSchema): boolean =>
  attributes.id?.reveals?.length === 0 &&
  Object.values(attributes).some(({ required, observed }) => required && observed);

/**
 * Returns the settings in which each element or map key names a separate object, such as a list of packages. Lists that
 * identify a single object, such as the key path of a value in a file, are excluded.
 */
export const nameListSettings = ({ attributes }: ResourceSchema): readonly string[] =>
  (attributes.id?.reveals ?? []).filter(
    (name) =>
      !["string", "number", "bool"].includes(attributes[name]?.type.kind ?? "string") &&
      !attributes[name]?.identity,
  );

/**
 * Replaces the name in a resource ID with its canonical form, such as `/run/x` for `/var/run/x`. The name is either the
 * whole ID or the part before a colon.
 */
function canonicalId(id: string, realNames: RealNames | undefined): string {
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
  { schema }: { readonly schema: ResourceSchema },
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
  return { type: config.type, data: withEntry(fields, "id", stringValue(id)) };
}

const isAttributeStep = (step: PathStep, name: string): boolean =>
  "attribute" in step && step.attribute === name;

/**
 * Returns the configuration with its `id` filled in. Returns undefined if the ID is not known yet or `when` is false.
 */
export function configuredWithId(type: string, config: Value): Value | undefined {
  const kind = kinds.get(type);
  const fields = getFields(config)!;
  if (kind === undefined || isSkippedByCondition(fields) === true) return undefined;
  if (!getIdHooks(kind).from.every((name) => isWhollyKnown(fields.get(name)!))) return undefined;
  return setPath(config, at("id"), () => stringValue(formatId(kind, plainObject(config))));
}
