/**
 * @module Compares a resource's configured, last applied, refreshed and planned values to distinguish configuration
 * edits from drift.
 */

import {
  getFields,
  getStringAt,
  isWhollyKnown,
  type ResourceAttributesAndBlocks,
} from "../values/nested-values.ts";
import { at, type Path } from "../values/path.ts";
import { toPlain } from "../values/plain-data.ts";
import { attributeEntries, type BlockSchema, isConfigurable } from "../values/schema/schema.ts";
import { isNull, isUnknown } from "../values/value.ts";
import { valuesEqual } from "../values/value-equality.ts";
import type { PropertyChange } from "./plan-decision.ts";
import { isEquivalentOnHost, isEquivalentValue } from "./proposed-new-state.ts";
import { findRelease } from "./released-settings.ts";
import { touchesHost } from "./touches-host.ts";
import { findDifferences } from "./value-differences.ts";

/** The configured, refreshed (`prior`), last applied and planned values of one resource. */
export interface EditsAndDriftInput {
  readonly config: ResourceAttributesAndBlocks;
  readonly prior: ResourceAttributesAndBlocks;
  readonly applied: ResourceAttributesAndBlocks;
  readonly planned: ResourceAttributesAndBlocks;
  /** The settings whose drift is ignored. Differences in them are never reported as configuration edits. */
  readonly externallyManaged: ReadonlySet<string>;
  /**
   * The actual values found at the last refresh for settings that accept a pattern, such as the installed package
   * version for `"1.*"`.
   */
  readonly exact?: ReadonlyMap<string, string>;
  /**
   * The edits to write-only settings. They are passed separately because write-only values are not in the state or the
   * plan.
   */
  readonly writeOnlyEdits?: readonly PropertyChange[];
  /**
   * The write-only settings whose secret was only moved to or from another setting, so the host does not need to
   * change.
   */
  readonly sameSecrets?: ReadonlySet<string>;
}

export interface ConfigEditsAndDrift {
  /** The edits to the resource's configuration since the last apply. */
  readonly edits: readonly PropertyChange[];
  /** The changes that were made on the host, outside Conn3x, since the last apply. */
  readonly drift: readonly PropertyChange[];
  /**
   * The settings that refer to content that has changed since the last apply. For example, `source` still names the
   * same file, but the file's hash is different.
   */
  readonly indirectEdits: readonly Path[];
  /** The drifted values that the apply will revert. */
  readonly revertedDrift: readonly PropertyChange[];
  readonly differs: boolean;
  readonly touchesHost: boolean;
}

const noDifference: ConfigEditsAndDrift = {
  edits: [],
  drift: [],
  indirectEdits: [],
  revertedDrift: [],
  differs: false,
  touchesHost: false,
};

function areFieldsEqual(a: ResourceAttributesAndBlocks, b: ResourceAttributesAndBlocks): boolean {
  for (const name of a.keys()) if (!valuesEqual(a.get(name)!, b.get(name)!)) return false;
  return true;
}

/**
 * Compares a resource's planned values with its state to determine whether it needs an update, and whether that update
 * changes the host or only the state.
 */
export function compareObjects(schema: BlockSchema, objects: EditsAndDriftInput): ConfigEditsAndDrift {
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
  const released = findReleasedAttributes(schema, objects);
  const putBack = drift.filter(({ path }) => {
    const name = getRootName(path);
    return !released.has(name) && !valuesEqual(prior.get(name)!, planned.get(name)!);
  });
  const equivalentEdits = new Set([
    ...findEquivalentEdits(schema, objects),
    ...(haveSameHostId(prior, planned) || editsDefaultPort(schema, objects) ? ["ssh"] : []),
    ...released,
    ...(released.size === 0 ? [] : listRecomputedAttributes(schema, objects)),
  ]);
  // The hash of content whose drift is tolerated differs from the last apply, although nothing is written.
  const held = attributeEntries(schema).flatMap(([name, { follows }]) =>
    follows?.some((setting) => externallyManaged.has(setting)) ? [name] : [],
  );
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
      hasDerivedAttributeChanged(
        schema,
        applied,
        withPriorValues(
          withPriorValues(planned, prior, equivalentEdits),
          applied,
          new Set([...released, ...held]),
        ),
      ) ||
      edits.some(({ path }) => !equivalentEdits.has(getRootName(path)) && editTouchesHost(schema, path)),
  };
}

/** Checks whether `host_id` confirms that two logins lead to the same machine, whatever their addresses are (rule C3). */
function haveSameHostId(prior: ResourceAttributesAndBlocks, planned: ResourceAttributesAndBlocks): boolean {
  const [before, after] = [prior.get("ssh"), planned.get("ssh")].map(
    (ssh) => ssh && getStringAt(ssh, at("host_id")),
  );
  return before !== undefined && before === after;
}

/** Checks whether the only edit of a login that could affect the host adds or removes `port = 22` (rule C3). */
function editsDefaultPort({ blocks }: BlockSchema, { applied, planned }: EditsAndDriftInput): boolean {
  const [before, after] = [applied.get("ssh"), planned.get("ssh")].map((ssh) => ssh && getFields(ssh));
  const ports = [before?.get("port"), after?.get("port")].map(
    (port) => port && isWhollyKnown(port) && toPlain(port),
  );
  if (!ports.includes(null) || !ports.includes(22)) return false;
  return !touchesHost(blocks.ssh!, before!, withPriorValues(after!, before!, new Set(["port"])));
}

/**
 * Returns the settings whose edit only stops managing a value (rule C14), together with the drift flags of those that
 * are write-only.
 */
function findReleasedAttributes(
  schema: BlockSchema,
  { config, prior, applied, planned, writeOnlyEdits = [] }: EditsAndDriftInput,
): ReadonlySet<string> {
  const names = attributeEntries(schema).flatMap(([name, attribute]) => {
    if (attribute.keepsOnHost === undefined) return [];
    if (attribute.writeOnly !== undefined) {
      const isEdited = writeOnlyEdits.some(({ path }) => getRootName(path) === name);
      return isEdited && isNull(config.get(name)!) ? [name, attribute.writeOnly] : [];
    }
    const [old, found, after] = [applied.get(name)!, prior.get(name)!, planned.get(name)!];
    const release = findRelease(attribute, name, old, planned);
    if (release === undefined) return [];
    const managed = [release.remaining, findRelease(attribute, name, found, planned)?.remaining ?? found];
    return managed.every((value) => isEquivalentOnHost(attribute, value, after, undefined)) ? [name] : [];
  });
  return new Set(names);
}

/**
 * Returns the computed attributes that can change with a released setting although the host does not: the ID, and those
 * that the apply reads again.
 */
const listRecomputedAttributes = (schema: BlockSchema, { config, planned }: EditsAndDriftInput): string[] =>
  attributeEntries(schema).flatMap(([name, { computed }]) =>
    computed === true && isNull(config.get(name)!) && (name === "id" || isUnknown(planned.get(name)!))
      ? [name]
      : [],
  );

/**
 * Returns the settings whose edit is harmless, or only a change of notation such as `"644"` to `"0644"`. Settings that
 * have also drifted are excluded.
 */
function findEquivalentEdits(
  schema: BlockSchema,
  { prior, applied, planned, exact, sameSecrets = new Set() }: EditsAndDriftInput,
): ReadonlySet<string> {
  const names = attributeEntries(schema).flatMap(([name, attribute]) => {
    const [before, after] = [applied.get(name)!, planned.get(name)!];
    const isOther = isConfigurable(attribute) && !valuesEqual(before, after);
    return isOther &&
      valuesEqual(before, prior.get(name)!) &&
      (isEquivalentOnHost(attribute, before, after, exact?.get(name)) ||
        (isWhollyKnown(after) && attribute.isHarmlessEdit?.(toPlain(before), toPlain(after)) === true))
      ? [name]
      : [];
  });
  // Moving a secret between a write-only setting and its regular counterpart does not change the host. Also ignore the
  // bookkeeping attributes that change with it: the secret's drift flag and its content hash (`twin`).
  const secretAttributes = [...sameSecrets].flatMap((name) => {
    const { writeOnly, twin, secretFormOf } = schema.attributes[name]!;
    return [name, writeOnly, twin, secretFormOf].filter((one) => one !== undefined);
  });
  return new Set([...names, ...secretAttributes]);
}

const withPriorValues = (
  planned: ResourceAttributesAndBlocks,
  prior: ResourceAttributesAndBlocks,
  equivalentEdits: ReadonlySet<string>,
): ResourceAttributesAndBlocks =>
  equivalentEdits.size === 0
    ? planned
    : new Map(
        [...planned].map(([name, value]) => [name, equivalentEdits.has(name) ? prior.get(name)! : value]),
      );

/**
 * Checks whether an attribute that is computed from settings, such as a file's content hash, has changed since the last
 * apply. Drift on the host is not considered.
 */
const hasDerivedAttributeChanged = (
  schema: BlockSchema,
  applied: ResourceAttributesAndBlocks,
  planned: ResourceAttributesAndBlocks,
): boolean =>
  attributeEntries(schema).some(
    ([name, attribute]) =>
      attribute.observed === true &&
      attribute.follows !== undefined &&
      !isConfigurable(attribute) &&
      !valuesEqual(applied.get(name)!, planned.get(name)!),
  );

/**
 * Returns the names of the settings and blocks to check for configuration edits. It excludes settings whose drift is
 * ignored, and optional computed settings that are not set.
 */
function listComparableSettings(
  schema: BlockSchema,
  { config, externallyManaged }: EditsAndDriftInput,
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
 * Finds settings that refer to changed content, such as a `source` with the same path but a new file hash. A changed
 * hash is not reported if a direct edit to a setting already explains it.
 */
function findIndirectEdits(
  schema: BlockSchema,
  { config, applied, planned, externallyManaged }: EditsAndDriftInput,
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

/**
 * Returns the top-level attribute or block name in a path, or an empty string if the path does not start with a name.
 */
export function getRootName(path: Path): string {
  const first = path[0];
  return first !== undefined && "attribute" in first ? first.attribute : "";
}
