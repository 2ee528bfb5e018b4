/**
 * @module Builds the requests that a kind's hooks receive from the provider's objects. Those objects contain every
 * schema attribute, with null for the unset ones and without defaults.
 */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { memoize } from "../../values/memoize.ts";
import type { Path } from "../../values/path.ts";
import type { Plain, PlainObject } from "../../values/plain-data.ts";
import type { AttributeSchema } from "../../values/schema/schema.ts";
import { Unknown } from "../../values/value.ts";
import type { Kind } from "./kind.ts";
import {
  ignoredSettings,
  type PartialValues,
  type SettingDeclarations,
  SettingsConverter,
} from "./typed-settings.ts";

/** A step kind, an action or a data source. */
interface SettingsOwner {
  readonly settings: SettingDeclarations;
}

const getConverter = memoize((settings: SettingDeclarations) => new SettingsConverter(settings));

/** Returns an object as hooks receive it: with defaults, and with each secret form's value in its regular setting. */
export const withDefaults = ({ settings }: SettingsOwner, object: PlainObject): PlainObject =>
  getConverter(settings).withDefaults(object);

/** Like {@link withDefaults}, but leaves the empty object empty, because it represents a missing side of a change. */
export const toDisplayed = (kind: SettingsOwner, object: PlainObject): PlainObject =>
  Object.keys(object).length === 0 ? object : withDefaults(kind, object);

/** Returns the settings for `apply`. See {@link SettingsConverter.desired}. */
export const toDesired = ({ settings }: SettingsOwner, object: PlainObject, isUpdate: boolean): PlainObject =>
  getConverter(settings).desired(object, isUpdate);

/** Creates the `isSet` member of a request. */
export const createIsSet = (object: PlainObject) => (name: string) => (object[name] ?? null) !== null;

/** Creates the `isIgnored` member of a request. */
export const createIsIgnored = (object: PlainObject) => (name: string) =>
  ignoredSettings(object).includes(name);

/** The entry of a planned object that lists its sensitive settings. No attribute has this name, so it is never stored. */
const sensitiveKey = "(sensitive)";

/** Adds the names of the settings that the engine reports as sensitive, in whole or in part, to a planned object. */
export const withSensitiveSettings = (object: PlainObject, paths: readonly Path[] = []): PlainObject =>
  paths.length === 0
    ? object
    : {
        ...object,
        [sensitiveKey]: paths.map(([step]) => (step && "attribute" in step ? step.attribute : "")),
      };

/** Creates the `isSensitive` member of a request. */
export const createIsSensitive = (object: PlainObject) => (name: string) =>
  createIsSet(object)(name) &&
  (object[sensitiveKey] as readonly string[] | undefined)?.includes(name) === true;

/** Builds an `ObjectRequest`. */
export const toObjectRequest = (kind: SettingsOwner, object: PlainObject) => ({
  settings: withDefaults(kind, object),
  isSet: createIsSet(object),
});

/** Builds a `ReadRequest`, which also serves the other hooks that take settings and facts. */
export const toReadRequest = <F>(kind: SettingsOwner, object: PlainObject, facts: F) => ({
  settings: withDefaults(kind, object),
  isSet: createIsSet(object),
  isIgnored: createIsIgnored(object),
  isImport: object.id === null,
  facts,
});

/** Builds a `ValidateRequest`. */
export const toConfigRequest = (kind: SettingsOwner, config: PlainObject) => ({
  config: withDefaults(kind, config),
  isSet: createIsSet(config),
});

/** Builds a `PlanRequest`. */
export const toPlanRequest = (kind: SettingsOwner, object: PlainObject) => ({
  planned: withDefaults(kind, object),
  known: getConverter(kind.settings).known(object),
  mayBeSkipped: object.when instanceof Unknown,
  isSet: createIsSet(object),
});

/** Returns the problems that a kind finds in a configuration, which may contain unknown values. */
export const validateConfig = (
  kind: Pick<Kind, "settings" | "validate">,
  config: PlainObject,
): readonly Diagnostic[] => kind.validate?.(toConfigRequest(kind, config)) ?? [];

/** Merges the values that a hook returned into an object. See {@link SettingsConverter.merge}. */
export const mergeValues = (
  { settings }: SettingsOwner,
  object: PlainObject,
  values: PartialValues<SettingDeclarations>,
): PlainObject => getConverter(settings).merge(object, values);

/** Converts the values that a hook returned into a plain object without undefined entries. */
export function withoutUndefined(values: PartialValues<SettingDeclarations>): PlainObject {
  const defined: Record<string, Plain> = {};
  for (const name in values) if (values[name] !== undefined) defined[name] = values[name];
  return defined;
}

/** Returns the names of the settings that have an option, such as `localFile`. */
export const listFlaggedSettings = (
  { settings }: SettingsOwner,
  flag: keyof AttributeSchema,
): readonly string[] => getConverter(settings).flagged(flag);
