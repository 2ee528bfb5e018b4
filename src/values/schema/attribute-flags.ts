/**
 * @module Helpers that query a resource schema for write-only settings, settings whose drift can be ignored (rule D4),
 * and file paths that are built from settings.
 */

import { isEntries } from "../compact-entries.ts";
import { memoize } from "../memoize.ts";
import { isElements } from "../nested-values.ts";
import { nullValue, objectValue, type Value } from "../value.ts";
import type { PathRole } from "./path-role.ts";
import { type AttributeSchema, type BlockSchema, type GeneratedSetting, isConfigurable } from "./schema.ts";

/** Returns the names of the settings that `drift.ignore` may list, in schema order. */
export const ignorableSettings = (schema: BlockSchema): readonly string[] =>
  Object.keys(schema.attributes).filter((name) => explainIgnoreRestriction(schema, name) === undefined);

/**
 * Explains why `drift.ignore` cannot list a setting, or returns undefined if it can. The result completes a sentence
 * that starts with the setting's name.
 */
export function explainIgnoreRestriction(schema: BlockSchema, name: string): string | undefined {
  const attribute = Object.hasOwn(schema.attributes, name) ? schema.attributes[name] : undefined;
  if (attribute === undefined) return "is not a setting of this kind.";
  if (attribute.identity) return "identifies the object, so it cannot be ignored.";
  if (!isConfigurable(attribute)) return "is a read-only attribute, so it cannot be ignored.";
  if (!attribute.observed) return "is not read from the host, so it has no drift to ignore.";
  return undefined;
}

/** Returns the declaration of a setting that the compiler fills in, or undefined for any other attribute. */
export const getGeneratedSetting = (attribute: AttributeSchema | undefined): GeneratedSetting | undefined =>
  typeof attribute?.internal === "object" ? attribute.internal : undefined;

/** Checks whether the compiler derives a setting from the place of its step or handler, so that it describes no work. */
export const isDerivedFromPlace = (attribute: AttributeSchema | undefined): boolean =>
  getGeneratedSetting(attribute)?.from === "place";

/** Returns the attributes that users see, in schema order. */
export const listPublicAttributes = memoize(({ attributes }: BlockSchema) =>
  Object.entries(attributes).filter(([, { internal }]) => !internal),
);

/** Returns the names of the attributes and blocks that a message may suggest. */
export const listPublicNames = (schema: BlockSchema): readonly string[] => [
  ...listPublicAttributes(schema).map(([name]) => name),
  ...Object.keys(schema.blocks),
];

/** A setting whose value is written to the host, but is never stored in the state. */
export interface WriteOnlySetting {
  readonly name: string;
  /**
   * The name of the computed boolean attribute that reports whether the host still has the write-only value. That
   * attribute is null if nothing was written.
   */
  readonly intact: string;
}

/** Returns the write-only settings of a schema, without those of its nested blocks, which have no hash and no flag. */
export const writeOnlySettings = memoize((schema: BlockSchema): readonly WriteOnlySetting[] =>
  Object.entries(schema.attributes).flatMap(([name, { writeOnly }]) =>
    writeOnly === undefined ? [] : [{ name, intact: writeOnly }],
  ),
);

/** Returns the write-only settings that replace a stored one, such as `secret_content` and `secret_line`. */
export const listSecretVariants = (schema: BlockSchema): readonly WriteOnlySetting[] =>
  writeOnlySettings(schema).filter(
    ({ name }) => schema.attributes[name]!.twin ?? schema.attributes[name]!.secretFormOf,
  );

/** A write-only setting that supplies the value of a regular setting. See `AttributeOptions.secretFormOf`. */
export interface SecretForm extends WriteOnlySetting {
  readonly regular: string;
}

/** Returns the secret forms among a kind's settings. */
export const listSecretForms = memoize((attributes: BlockSchema["attributes"]): readonly SecretForm[] =>
  Object.entries(attributes).flatMap(([name, { writeOnly, secretFormOf }]) =>
    secretFormOf === undefined ? [] : [{ name, intact: writeOnly!, regular: secretFormOf }],
  ),
);

/** Checks whether a block or one of its nested blocks has a write-only setting. */
export const hasWriteOnly: (schema: BlockSchema) => boolean = memoize(
  (schema: BlockSchema) =>
    writeOnlySettings(schema).length > 0 || Object.values(schema.blocks).some(hasWriteOnly),
);

/**
 * Sets the write-only settings of an object, or of a list of repeated blocks, to null, so that the value can be stored,
 * displayed and compared.
 */
export function withoutWriteOnly(schema: BlockSchema, object: Value): Value {
  if (!setsWriteOnly(schema, object)) return object;
  if (isElements(object.data))
    return { ...object, data: object.data.map((one) => withoutWriteOnly(schema, one)) };
  if (!isEntries(object.data)) return object;
  const fields = new Map(object.data);
  for (const { name } of writeOnlySettings(schema))
    fields.set(name, nullValue(schema.attributes[name]!.type));
  for (const [name, block] of Object.entries(schema.blocks))
    if (fields.has(name)) fields.set(name, withoutWriteOnly(block, fields.get(name)!));
  return objectValue(fields);
}

/** Most objects have nothing to remove. They keep their identity, on which cached keys and encodings depend. */
function setsWriteOnly(schema: BlockSchema, { data, marks }: Value): boolean {
  if (!hasWriteOnly(schema)) return false;
  if (isElements(data)) return data.some((one) => setsWriteOnly(schema, one));
  if (!isEntries(data)) return false;
  if (marks !== undefined) return true;
  for (const { name } of writeOnlySettings(schema)) {
    const value = data.get(name);
    if (value?.data !== null || value.marks !== undefined || value.type !== schema.attributes[name]!.type)
      return true;
  }
  for (const name in schema.blocks)
    if (data.has(name) && setsWriteOnly(schema.blocks[name]!, data.get(name)!)) return true;
  return false;
}

/** Returns the setting names in a path pattern, such as `name` in `/etc/sudoers.d/{name}`. */
export const settingsInPathPattern = (pattern: string): readonly string[] =>
  [...pattern.matchAll(/\{(\w+)\}/g)].map(([, name]) => name!);

/**
 * Expands a path pattern such as `/etc/sudoers.d/{name}`. The placeholders become values at plan time, or HCL
 * expressions at compile time.
 *
 * @param setting returns undefined or null for a setting that is not set
 * @returns the pieces of the path, or undefined if a setting is not set and has no default
 */
export function fillPath<T>(
  schema: BlockSchema,
  pattern: string,
  setting: (name: string) => T | undefined | null,
): readonly (string | T)[] | undefined {
  const pieces = pattern
    .split(/\{(\w+)\}/)
    .map((piece, i) =>
      i % 2 === 0 ? piece : (setting(piece) ?? schema.attributes[piece]?.default?.toString()),
    );
  return pieces.includes(undefined) ? undefined : (pieces.filter((piece) => piece !== "") as (string | T)[]);
}

/** Appended to a path to indicate that a step manages everything below that directory, as in `/srv/app/**`. */
export const subtreeSuffix = "/**";

/** Appended to the path of a file that a step edits but never creates, so that it has no say in the owner and mode. */
export const editedSuffix = "/./edited";

/** Separates the path of a symbolic link from its configured target in an entry of the `managed` list. */
export const linkTargetSeparator = "/./->";

/** Returns the names of the attributes that record a choice of the plan. See `AttributeOptions.pinned`. */
export const pinnedAttributes = (schema: BlockSchema): readonly string[] =>
  Object.entries(schema.attributes).flatMap(([name, { pinned }]) => (pinned ? [name] : []));

/** Returns the names of the settings that decide whether a step runs. See `AttributeOptions.runCondition`. */
export const listRunConditions = memoize(({ attributes }: BlockSchema): readonly string[] =>
  Object.keys(attributes).filter((name) => attributes[name]!.runCondition !== undefined),
);

/** Returns the values that `-adopt` stores for the results of a step that runs once. It is empty for any other step. */
export const getRecordedResults = memoize(
  ({ attributes }: BlockSchema): Readonly<Record<string, null | true>> =>
    Object.fromEntries(
      Object.entries(attributes).flatMap(([name, { recordedAs }]) =>
        recordedAs === undefined ? [] : [[name, recordedAs]],
      ),
    ),
);

/** Returns the names of the attributes that hold a hash of the object's whole content. See `AttributeOptions.twin`. */
export const listContentHashes = memoize(({ attributes }: BlockSchema): readonly string[] =>
  Object.values(attributes).flatMap(({ twin }) => twin ?? []),
);

/** Returns the roles of the host paths in a setting. */
export const listPathRoles = ({ hostPath }: AttributeSchema): readonly PathRole[] => [hostPath || []].flat();

/** Checks whether the value of a setting is a path that the step manages on its host. */
export const isManagedPath = (attribute: AttributeSchema | undefined): boolean =>
  attribute?.type.kind === "string" &&
  listPathRoles(attribute).some(({ role, select }) => role === "managed" && (attribute.identity || !select));

/** The write-only argument that lists the sensitive parts of each setting. Only the provider's server reads it. */
export const sensitiveValuesName = "sensitive_values";

/** The write-only argument with a step's `retries`, `ignore_errors` and `sequential`. Only the provider's server reads it. */
export const executionName = "execution";

/** Checks whether an attribute is one of the write-only arguments that never reach the core. */
export const isServerArgument = (name: string): boolean =>
  name === sensitiveValuesName || name === executionName;
