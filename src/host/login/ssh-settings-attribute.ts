/**
 * @module Defines `ssh_settings`, the resource attribute that holds a whole login as one object, and converts between
 * it and the `ssh` block.
 *
 * A module cannot know which settings its caller uses, and HCL cannot fill a block from an object. Without this
 * attribute, every step of a compiled module would list every setting.
 *
 * The attribute has a value only in configurations, in states and in the messages of external engines, which require
 * the state to have the same form as the configuration. Code that reads those calls {@link expandSshSettings}, so all
 * other code sees an `ssh` block and a null `ssh_settings`.
 */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { isEntries, withEntry } from "../../values/compact-entries.ts";
import { JsonScanner } from "../../values/json/json-scanner.ts";
import { withMarks } from "../../values/marks.ts";
import { memoize } from "../../values/memoize.ts";
import { isElements } from "../../values/nested-values.ts";
import type { Path } from "../../values/path.ts";
import {
  type AttributeSchema,
  absentBlock,
  type BlockSchema,
  blockType,
  objectOfSchema,
  ofType,
  schemaType,
} from "../../values/schema/schema.ts";
import { isNull, isUnknown, nullValue, unknownValue, type Value } from "../../values/value.ts";
import { sshBlock } from "./schema.ts";

/** The name of the attribute. */
export const sshSettingsName = "ssh_settings";

const withoutSecrets = (schema: BlockSchema): BlockSchema => ({
  ...schema,
  attributes: Object.fromEntries(Object.entries(schema.attributes).filter(([, { sensitive }]) => !sensitive)),
  blocks: Object.fromEntries(
    Object.entries(schema.blocks).map(([name, block]) => [name, withoutSecrets(block)]),
  ),
});

/** The settings that `ssh_settings` can hold. Secrets are excluded, because modules refer to them through `login`. */
export const sshSettingsSchema: BlockSchema = withoutSecrets(sshBlock);

/** The declaration of `ssh_settings` in the schema of a resource type. */
export const sshSettingsAttribute: AttributeSchema = ofType(schemaType(sshSettingsSchema), {
  optional: true,
  hostEffect: false,
  description:
    "The settings of the `ssh` block as one object, without secrets. Conn3x sets it instead of that block when it compiles a module that runs on its caller's hosts.",
});

/**
 * Moves the value of a resource object's `ssh_settings` to its `ssh` block. Each setting keeps its marks and stays
 * unknown if it was unknown. An object without such a value is returned unchanged.
 */
export function expandSshSettings(object: Value): Value {
  const settings = getSshSettings(object);
  if (settings === undefined) return object;
  return withLogin(object, toSshBlock(settings), nullValue(sshSettingsAttribute.type));
}

/** Converts a value of `ssh_settings` to the equivalent `ssh` block. */
export const toSshBlock = memoize((settings: Value): Value => copySettings(settings, sshBlock, absentBlock));

/**
 * Moves the `ssh` block of a resource object to `ssh_settings`. It is the inverse of {@link expandSshSettings}.
 *
 * @param like a value of `ssh_settings` that decides whether a missing list of jump hosts is null or empty
 */
export function collapseSshBlock(object: Value, like?: Value): Value {
  const ssh = getField(object, "ssh");
  if (ssh === undefined || isNull(ssh)) return object;
  const jumpHosts = like && getField(like, "bastion")?.data;
  const isEmptyList = jumpHosts !== undefined && isElements(jumpHosts) && jumpHosts.length === 0;
  const settings = isEmptyList ? copySettings(ssh, sshSettingsSchema, absentBlock) : toSshSettings(ssh);
  return withSshSettings(object, settings);
}

const toSshSettings = memoize((ssh: Value) =>
  copySettings(ssh, sshSettingsSchema, (block) => nullValue(blockType(block))),
);

/** Replaces the login of a resource object with a value of `ssh_settings`. */
export const withSshSettings = (object: Value, settings: Value): Value =>
  withLogin(object, absentBlock(sshBlock), settings);

/** Returns the value of a resource object's `ssh_settings`, or undefined if it is null. */
export function getSshSettings(object: Value): Value | undefined {
  const settings = getField(object, sshSettingsName);
  return settings === undefined || isNull(settings) ? undefined : settings;
}

/** Converts a path inside `ssh_settings` to the path of the same setting in the `ssh` block. */
export const expandSshPath = (path: Path): Path => renameRoot(path, sshSettingsName, "ssh");

/** Converts a path inside the `ssh` block to the path of the same setting in `ssh_settings`. */
export const collapseSshPath = (path: Path): Path => renameRoot(path, "ssh", sshSettingsName);

/**
 * Checks whether an object in a state has its login in `ssh_settings`.
 *
 * @param json the attributes of the object, which must be a valid JSON object
 */
export function storesSshSettings(json: string): boolean {
  if (!/"ssh_settings"\s*:\s*\{/.test(json)) return false;
  // The match may be a key inside another attribute.
  const scanner = new JsonScanner(json);
  let found = false;
  scanner.object((name) => {
    const text = scanner.raw();
    found ||= name === sshSettingsName && text !== "null";
  });
  return found;
}

/** Creates the error for a resource that has both forms of the login. */
export const conflictingLoginFormsError = (location: Pick<Diagnostic, "range" | "attribute">): Diagnostic =>
  errorDiagnostic(
    "conflicting-settings",
    'Conflicting "ssh_settings" and "ssh" block',
    "A resource can have only one login. Remove ssh_settings, and write all settings in the ssh block.",
    location,
  );

function renameRoot(path: Path, from: string, to: string): Path {
  const [root, ...rest] = path;
  return root !== undefined && "attribute" in root && root.attribute === from
    ? [{ attribute: to }, ...rest]
    : path;
}

const getField = ({ data }: Value, name: string): Value | undefined =>
  isEntries(data) ? data.get(name) : undefined;

const withLogin = (object: Value, ssh: Value, settings: Value): Value =>
  isEntries(object.data)
    ? { ...object, data: withEntry(withEntry(object.data, "ssh", ssh), sshSettingsName, settings) }
    : object;

/**
 * Copies settings to an object of another schema. If the source is unknown, every setting except the secrets is unknown.
 *
 * @param absent returns the value for a list of nested blocks that is null or empty
 */
function copySettings(from: Value, schema: BlockSchema, absent: (block: BlockSchema) => Value): Value {
  const fields = new Map<string, Value>();
  for (const [name, { type, sensitive }] of Object.entries(schema.attributes)) {
    const missing = isUnknown(from) && !sensitive ? unknownValue : nullValue;
    fields.set(name, getField(from, name) ?? missing(type));
  }
  for (const [name, block] of Object.entries(schema.blocks)) {
    const list = isUnknown(from) ? from : (getField(from, name) ?? absent(block));
    fields.set(name, withMarks(copyList(list, block, absent), list.marks ?? []));
  }
  return withMarks(objectOfSchema(schema, fields), from.marks ?? []);
}

function copyList(list: Value, block: BlockSchema, absent: (block: BlockSchema) => Value): Value {
  if (isUnknown(list)) return unknownValue(blockType(block));
  if (!isElements(list.data) || list.data.length === 0) return absent(block);
  return { type: blockType(block), data: list.data.map((one) => copySettings(one, block, absent)) };
}
