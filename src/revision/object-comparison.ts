/**
 * @module Compares the configured, last applied, observed and planned versions of an object in order to separate edits
 * from drift.
 */

import { at, type Path } from "../values/path.ts";
import { attributeEntries, type BlockSchema, isConfigurable } from "../values/schema/schema.ts";
import { isNull, isUnknown } from "../values/value.ts";
import { valuesEqual } from "../values/value-equality.ts";
import type { PropertyChange } from "./plan-decision.ts";
import { isEquivalentOnHost, isEquivalentValue, type ObjectFields } from "./proposed-object.ts";
import { touchesHost } from "./revision.ts";
import { findDifferences } from "./value-differences.ts";

/** The configured, observed (`prior`), last applied and planned versions of one object. */
export interface ObjectComparisonInput {
  readonly config: ObjectFields;
  readonly prior: ObjectFields;
  readonly applied: ObjectFields;
  readonly planned: ObjectFields;
  /** The externally managed settings, which never count as edits. */
  readonly externallyManaged: ReadonlySet<string>;
  /** The concrete values that settings resolved to at the last refresh, such as the installed version for `"1.*"`. */
  readonly exact?: ReadonlyMap<string, string>;
  /**
   * The edits to write-only settings. They are passed separately because write-only values are not in the state or the
   * plan.
   */
  readonly writeOnlyEdits?: readonly PropertyChange[];
  /** The edited write-only settings whose edits have no effect on the host. */
  readonly sameSecrets?: ReadonlySet<string>;
}

export interface ObjectComparison {
  /** The differences between the last applied object and the configuration. */
  readonly edits: readonly PropertyChange[];
  /** The differences between the last applied object and the object observed on the host. */
  readonly drift: readonly PropertyChange[];
  /**
   * The settings whose value is unchanged but whose derived attribute changed since the last apply. For example,
   * `source` still names the same file, but the file's hash is different.
   */
  readonly indirectEdits: readonly Path[];
  /** The drift that the planned object reverts. */
  readonly revertedDrift: readonly PropertyChange[];
  readonly differs: boolean;
  readonly touchesHost: boolean;
}

const noDifference: ObjectComparison = {
  edits: [],
  drift: [],
  indirectEdits: [],
  revertedDrift: [],
  differs: false,
  touchesHost: false,
};

function areFieldsEqual(a: ObjectFields, b: ObjectFields): boolean {
  for (const [name, value] of a) if (!valuesEqual(value, b.get(name)!)) return false;
  return true;
}

/**
 * Compares the versions of an object and determines whether it needs an update, and whether that update affects the
 * host.
 */
export function compareObjects(schema: BlockSchema, objects: ObjectComparisonInput): ObjectComparison {
  const { prior, applied, planned, externallyManaged, writeOnlyEdits = [] } = objects;
  if (prior === applied && writeOnlyEdits.length === 0 && areFieldsEqual(planned, prior)) return noDifference;
  const visibleEdits = listComparableSettings(schema, objects).flatMap((name) => {
    const attribute = schema.attributes[name];
    const before = applied.get(name)!;
    const after = planned.get(name)!;
    const same = before === after || (attribute !== undefined && isEquivalentValue(attribute, before, after));
    return same ? [] : findDifferences(before, after, at(name));
  });
  const edits = [
    ...visibleEdits,
    ...writeOnlyEdits.filter(({ path }) => !externallyManaged.has(getRootName(path))),
  ];
  const drift = Object.keys(schema.attributes).flatMap((name) => {
    const [before, after] = [applied.get(name), prior.get(name)];
    return before === after ? [] : findDifferences(before, after, at(name));
  });
  const putBack = drift.filter(({ path }) => {
    const name = getRootName(path);
    return !valuesEqual(prior.get(name)!, planned.get(name)!);
  });
  const equivalentEdits = findEquivalentEdits(schema, objects);
  const editedInside = findIndirectEdits(schema, objects, edits);
  const changedSinceRead = !areFieldsEqual(planned, prior);
  return {
    edits,
    indirectEdits: editedInside,
    drift,
    revertedDrift: putBack,
    differs: changedSinceRead || edits.length > 0 || editedInside.length > 0,
    touchesHost:
      touchesHost(schema, prior, withPriorValues(planned, prior, equivalentEdits)) ||
      editedInside.length > 0 ||
      hasDerivedAttributeChanged(schema, applied, withPriorValues(planned, prior, equivalentEdits)) ||
      edits.some(({ path }) => !equivalentEdits.has(getRootName(path)) && editTouchesHost(schema, path)),
  };
}

/**
 * Returns the settings whose edit is only a change of notation, such as `"644"` to `"0644"`. Settings that have also
 * drifted are excluded.
 */
function findEquivalentEdits(
  schema: BlockSchema,
  { prior, applied, planned, exact, sameSecrets = new Set() }: ObjectComparisonInput,
): ReadonlySet<string> {
  const names = attributeEntries(schema).flatMap(([name, attribute]) => {
    const [before, after] = [applied.get(name)!, planned.get(name)!];
    const isOther = isConfigurable(attribute) && !valuesEqual(before, after);
    return isOther &&
      valuesEqual(before, prior.get(name)!) &&
      isEquivalentOnHost(attribute, before, after, exact?.get(name))
      ? [name]
      : [];
  });
  // If a write-only secret is unchanged, also ignore changes to its two companion attributes: its drift flag and the
  // content hash (`twin`) that is stored if the regular variant of the setting is used.
  const secretAttributes = [...sameSecrets].flatMap((name) => {
    const { writeOnly, twin } = schema.attributes[name]!;
    return [name, writeOnly, twin].filter((one) => one !== undefined);
  });
  return new Set([...names, ...secretAttributes]);
}

const withPriorValues = (
  planned: ObjectFields,
  prior: ObjectFields,
  equivalentEdits: ReadonlySet<string>,
): ObjectFields =>
  equivalentEdits.size === 0
    ? planned
    : new Map(
        [...planned].map(([name, value]) => [name, equivalentEdits.has(name) ? prior.get(name)! : value]),
      );

/**
 * Checks whether the planned value of a derived attribute differs from its last applied value, regardless of the
 * current value on the host.
 */
const hasDerivedAttributeChanged = (
  schema: BlockSchema,
  applied: ObjectFields,
  planned: ObjectFields,
): boolean =>
  attributeEntries(schema).some(
    ([name, attribute]) =>
      attribute.observed === true &&
      attribute.follows !== undefined &&
      !isConfigurable(attribute) &&
      !valuesEqual(applied.get(name)!, planned.get(name)!),
  );

/**
 * Returns the names of the settings and blocks that are checked for edits. Externally managed settings are excluded. So
 * are unset computed settings, for which any observed value is acceptable.
 */
function listComparableSettings(
  schema: BlockSchema,
  { config, externallyManaged }: ObjectComparisonInput,
): readonly string[] {
  const attributes = attributeEntries(schema)
    .filter(
      ([name, attribute]) =>
        isConfigurable(attribute) &&
        !externallyManaged.has(name) &&
        !(attribute.computed && isNull(config.get(name)!)),
    )
    .map(([name]) => name);
  return [...attributes, ...Object.keys(schema.blocks)];
}

/**
 * Finds settings that were edited indirectly, such as a `source` whose path is the same but whose file hash changed. A
 * derived attribute is ignored if any of its inputs was edited directly.
 */
function findIndirectEdits(
  schema: BlockSchema,
  { config, applied, planned, externallyManaged }: ObjectComparisonInput,
  edits: readonly PropertyChange[],
): readonly Path[] {
  const edited = new Set(edits.map(({ path }) => getRootName(path)));
  return attributeEntries(schema).flatMap(([name, attribute]) => {
    const { follows = [] } = attribute;
    if (attribute.observed !== true || isConfigurable(attribute)) return [];
    const after = planned.get(name)!;
    const isSame = isUnknown(after) || valuesEqual(applied.get(name)!, after);
    if (isSame || follows.some((setting) => edited.has(setting))) return [];
    const isSet = (setting: string) => !isNull(config.get(setting)!) && !externallyManaged.has(setting);
    // Exclude identity settings such as `path`. They only name the object and cannot be the cause of a content change.
    return follows
      .filter((setting) => isSet(setting) && !schema.attributes[setting]?.identity)
      .map((setting) => at(setting));
  });
}

/**
 * Checks whether the schema declares that editing the setting at this path changes the host (rule C3). The host's
 * current state is not considered.
 */
function editTouchesHost(schema: BlockSchema, path: Path): boolean {
  const [first, ...rest] = path;
  if (first === undefined) return schema.hostEffect ?? true;
  if (!("attribute" in first)) return true;
  const attribute = schema.attributes[first.attribute];
  if (attribute !== undefined) return attribute.hostEffect ?? true;
  const block = schema.blocks[first.attribute];
  if (block === undefined) return true;
  // If a whole block was added or removed, its individual settings determine whether the host is affected.
  return block.hostEffect !== false && rest.length > 0 && editTouchesHost(block, rest);
}

/** Returns the name of the top-level attribute or block in a path, or an empty string if the path has none. */
export function getRootName(path: Path): string {
  const first = path[0];
  return first !== undefined && "attribute" in first ? first.attribute : "";
}
