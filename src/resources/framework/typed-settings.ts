/**
 * @module The types of the settings that a resource type's hooks receive. They are inferred from the schema, so a
 * misspelled or mistyped setting is a compile error.
 *
 * | Type | Used | May be unknown | May be {@link ignored} |
 * |---|---|---|---|
 * | {@link Config} | during validation | every setting | no |
 * | {@link Planned} | during a plan | every setting except the required identity | no |
 * | {@link Desired} | during an apply | no | yes |
 * | {@link Stored} | for the object in the state | no | no |
 *
 * In each of them, an unset setting has its default. Null means that the step does not manage the setting, or that a computed
 * attribute has no value yet.
 */

import { isDeepStrictEqual } from "node:util";
import { isPlainObject, type MaybeUnknown, type Plain, type PlainObject } from "../../values/plain-data.ts";
import { listSecretForms } from "../../values/schema/attribute-flags.ts";
import type { Attribute, AttributeSchema, References } from "../../values/schema/schema.ts";
import { Unknown } from "../../values/value.ts";
import { isInImage } from "./image.ts";
import { hasUnknown, knownStrings, type WithoutUnknowns } from "./known-setting-values.ts";

/** The schemas of a resource type's settings and computed attributes, keyed by name. */
export type SettingDeclarations = { readonly [name: string]: Attribute<Plain> };

/**
 * The marker value for an externally managed setting that cannot be null because it is required or has a default. A
 * setting is externally managed if `drift.ignore` lists it, or if it has drifted under `drift.mode = "warn"`. An apply
 * must not change its value on the host. The symbol is registered globally because each plug-in has its own copy of
 * this module.
 */
export const ignored: unique symbol = Symbol.for("conn3x.ignored");

/** The type of {@link ignored}. */
export type Ignored = typeof ignored;

type AttributeValueType<A> = A extends Attribute<infer T> ? T : never;

type RequiredIdentityAttributeFlags = { readonly required: true; readonly identity: true };

type HasDefault<A> = A extends { readonly computed: true }
  ? false
  : A extends { readonly default: NonNullable<unknown> }
    ? true
    : false;

type NullUnlessDefault<A> = HasDefault<A> extends true ? never : null;

type ConfiguredValue<A> =
  AttributeValueType<A> | (A extends { readonly required: true } ? never : NullUnlessDefault<A>);

type StoredValue<A> =
  AttributeValueType<A> | (A extends RequiredIdentityAttributeFlags ? never : NullUnlessDefault<A>);

type IgnoredDriftMarker<A> = A extends { readonly identity: true } | { readonly inheritsHostValue: true }
  ? never
  : A extends { readonly observed: true }
    ? null extends ConfiguredValue<A>
      ? never
      : Ignored
    : never;

/** The configuration of a step during validation, when any value may still be unknown. */
export type Config<S> = { readonly [K in keyof S]: MaybeUnknown<ConfiguredValue<S[K]>> };

/** The settings of a step when its configuration does not contain any unknown values. */
export type Settings<S> = { readonly [K in keyof S]: ConfiguredValue<S[K]> };

/** The settings that describe the desired state of the host during an apply. */
export type Desired<S> = { readonly [K in keyof S]: ConfiguredValue<S[K]> | IgnoredDriftMarker<S[K]> };

/**
 * A resource's settings as recorded in the state. Unless it identifies the resource, even a required setting can be
 * null, either after an import or because it is not set on the host.
 */
export type Stored<S> = { readonly [K in keyof S]: StoredValue<S[K]> };

/**
 * A resource's settings from a plan or from the state. The required settings that identify it, such as `path`, are
 * always known. All other values may be unknown.
 */
export type Planned<S> = {
  readonly [K in keyof S]: S[K] extends RequiredIdentityAttributeFlags
    ? AttributeValueType<S[K]>
    : MaybeUnknown<StoredValue<S[K]>>;
};

/**
 * A resource's settings as shown in a plan. Sensitive and unknown values are replaced by placeholder strings. List and
 * map elements can still be unknown, although the type does not reflect that.
 */
export type Displayed<S> = { readonly [K in keyof S]?: AttributeValueType<S[K]> | string | null };

/** Values for a subset of the settings. Settings that are omitted or undefined remain unchanged. */
export type PartialValues<S> = { readonly [K in keyof S]?: AttributeValueType<S[K]> | null | undefined };

/** The name of a setting. */
export type SettingName<S> = keyof S & string;

/** A name that a schema option such as `follows` can refer to: either a setting or the `drift` block. */
export type SettingOrDriftBlockName<S> = SettingName<S> | "drift";

/**
 * Checks at compile time that schema options such as `follows` and `occupies` refer only to settings that exist in `S`.
 */
export type WithValidReferences<S> = { readonly [K in keyof S]: References<SettingOrDriftBlockName<S>> };

type WhollyKnown<T> = WithoutUnknowns<Exclude<T, Ignored | null | undefined>>;

/** Returns the value of a setting, or undefined if it is null, ignored, or unknown in any part. */
export function definiteValue<T extends Plain | Ignored | undefined>(value: T): WhollyKnown<T> | undefined {
  if (value === ignored || value === null || hasUnknown(value as Plain)) return undefined;
  return value as WhollyKnown<T> | undefined;
}

/** Converts between the provider's objects and the settings that hooks receive. */
export class SettingsConverter {
  readonly #attributes: Readonly<Record<string, AttributeSchema>>;
  readonly #defaults = new Map<string, Plain>();
  /** The values that replace the settings of the running system in an image. */
  readonly #imageValues = new Map<string, Plain>();
  readonly #flagged: Record<string, readonly string[]> = {};
  #latest: { readonly object: PlainObject; readonly filled: PlainObject } | undefined;

  constructor(attributes: Readonly<Record<string, AttributeSchema>>) {
    this.#attributes = attributes;
    for (const name in attributes) {
      const { default: value, computed, inImage } = attributes[name]!;
      if (inImage !== undefined) this.#imageValues.set(name, inImage);
      if (value !== undefined && !computed) this.#defaults.set(name, value);
    }
  }

  /** Returns the names of the settings whose schema has the given option set. */
  flagged(flag: keyof AttributeSchema): readonly string[] {
    this.#flagged[flag] ??= Object.keys(this.#attributes).filter((name) => this.#attributes[name]![flag]);
    return this.#flagged[flag];
  }

  /**
   * Returns the planned settings, or undefined if any configured value is still unknown. Unknown computed attributes
   * are returned as null.
   */
  known(object: PlainObject): PlainObject | undefined {
    if (object.when instanceof Unknown) return undefined;
    let known: Record<string, Plain> | undefined;
    for (const name in object) {
      if (object[name] === null || !Object.hasOwn(this.#attributes, name) || !hasUnknown(object[name]))
        continue;
      if (this.#attributes[name]!.computed !== true) return undefined;
      known ??= { ...object };
      known[name] = null;
    }
    return this.withDefaults(known ?? object);
  }

  /**
   * Returns the settings for an apply, with defaults applied and externally managed settings marked as {@link ignored}.
   *
   * @param isUpdate whether a stored object is updated. Otherwise, settings are externally managed only if the provider has
   *   preserved them because it adopts an existing object.
   */
  desired(object: PlainObject, isUpdate: boolean): PlainObject {
    const exists = isUpdate || (isPlainObject(object.drift) && object.drift.isPreserved === true);
    const names = exists ? ignoredSettings(object).filter((name) => this.#isMarkedWhenIgnored(name)) : [];
    if (names.length === 0) return this.withDefaults(object);
    const marks = Object.fromEntries(names.map((name) => [name, ignored]));
    return { ...this.withDefaults(object), ...marks } as PlainObject;
  }

  /**
   * Merges the values returned by a hook into a resource's attributes. An unset setting stays null if the returned
   * value equals its default. In an image, a setting of the running system keeps its value.
   */
  merge(object: PlainObject, values: PartialValues<SettingDeclarations>): PlainObject {
    const merged: Record<string, Plain> = { ...object };
    for (const [name, value] of Object.entries(values)) {
      const isDefault = object[name] === null && isSameValue(value, this.#defaults.get(name));
      const isUnobserved = this.#imageValues.has(name) && object[name] !== null && isInImage(object);
      if (value !== undefined && !isDefault && !isUnobserved) merged[name] = value;
    }
    return merged;
  }

  /** Fills in the defaults and the values for an image, and passes the value of each secret form as that of its regular setting. */
  withDefaults(object: PlainObject): PlainObject {
    // Several hooks in a row receive the same object.
    if (this.#latest?.object !== object) this.#latest = { object, filled: this.#fillDefaults(object) };
    return this.#latest.filled;
  }

  #fillDefaults(object: PlainObject): PlainObject {
    let filled: Record<string, Plain> | undefined;
    for (const { name, intact, regular } of listSecretForms(this.#attributes)) {
      // A planned flag is false only if the drift of the secret is tolerated.
      if ((object[name] ?? null) === null || object[intact] === false) continue;
      filled ??= { ...object };
      filled[regular] ??= object[name]!;
    }
    this.#defaults.forEach((value, name) => {
      if ((object[name] ?? null) !== null) return;
      filled ??= { ...object };
      filled[name] = value;
    });
    if (isInImage(object)) return { ...(filled ?? object), ...Object.fromEntries(this.#imageValues) };
    return filled ?? object;
  }

  #isMarkedWhenIgnored(name: string): boolean {
    const { required, observed, identity, inheritsHostValue } = this.#attributes[name] ?? {};
    return observed === true && !identity && !inheritsHostValue && (required || this.#defaults.has(name));
  }
}

/** Returns the settings in `drift.ignore` that the provider has set to null. An apply must not change them on the host. */
export const ignoredSettings = (object: PlainObject): readonly string[] =>
  isPlainObject(object.drift)
    ? knownStrings(object.drift.ignore).filter((name) => object[name] === null)
    : [];

const isSameValue = (a: Plain | undefined, b: Plain | undefined): boolean =>
  a === b || (typeof a === "object" && !(a instanceof Unknown) && isDeepStrictEqual(a, b));
