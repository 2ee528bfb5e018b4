/**
 * @module Compares configured settings with the values on a host, taking defaults and equivalent forms into account.
 */
import { isDeepStrictEqual } from "node:util";
import type { Plain } from "../../values/plain-data.ts";
import { hasUnknown } from "./known-setting-values.ts";
import {
  type Desired,
  type Ignored,
  ignored,
  type PartialValues,
  type Planned,
  type SettingDeclarations,
  type SettingName,
} from "./typed-settings.ts";

type ComparableSettings<S> = NoInfer<Partial<Planned<S>> | Partial<Desired<S>>>;

/** Untyped setting values. The comparisons use this type internally because they treat all settings alike. */
type UntypedSettingValues = Readonly<Record<string, Plain | Ignored | undefined>>;

/**
 * Returns the names of the settings whose value on the host differs from the configured value. A null setting differs
 * from any non-null value on the host. Settings that are ignored or missing from `found` are skipped.
 */
export function findDifferingSettings<S extends SettingDeclarations>(
  declarations: S,
  settings: ComparableSettings<S>,
  found: NoInfer<PartialValues<S>>,
): readonly SettingName<S>[] {
  return Object.entries(found as UntypedSettingValues)
    .filter(([name, actual]) => {
      const { default: defaultValue = null, equivalent } = declarations[name]!;
      const desired = (settings as UntypedSettingValues)[name] ?? defaultValue;
      if (actual === undefined || desired === ignored || isDeepStrictEqual(desired, actual)) return false;
      return desired === null || actual === null || equivalent?.(desired, actual as Plain) !== true;
    })
    .map(([name]) => name);
}

/**
 * Returns the names of the managed settings that differ on the host. Unlike {@link findDifferingSettings}, it skips null and
 * unknown settings, and treats a null value on the host as the setting's default.
 */
export function findUnmetSettings<S extends SettingDeclarations>(
  declarations: S,
  settings: ComparableSettings<S>,
  found: NoInfer<PartialValues<S>>,
): readonly SettingName<S>[] {
  const managed = Object.entries(found as UntypedSettingValues).flatMap(([name, actual]) => {
    const { default: defaultValue = null } = declarations[name]!;
    const desired = (settings as UntypedSettingValues)[name] ?? defaultValue;
    return desired === null || desired === ignored || hasUnknown(desired)
      ? []
      : [[name, actual ?? defaultValue]];
  });
  return findDifferingSettings(declarations, settings, Object.fromEntries(managed));
}

/**
 * Returns the values to store after a refresh, for a resource type that does not manage unset settings. The result
 * contains the host's value for each setting that has drifted, and for each computed or required setting that is still
 * null.
 */
export function observedValues<S extends SettingDeclarations>(
  declarations: S,
  settings: ComparableSettings<S>,
  found: NoInfer<PartialValues<S>>,
): PartialValues<S> {
  const unpopulated = Object.keys(found).filter(
    (name) =>
      (settings as UntypedSettingValues)[name] === null &&
      (declarations[name]!.computed || declarations[name]!.required),
  );
  return pick(found, [...unpopulated, ...findUnmetSettings(declarations, settings, found)]);
}

/**
 * Returns the drifted values of settings that the host stores in several places, such as a configuration file and the
 * running kernel. For each setting, the first source that differs from the desired value is reported.
 */
export const driftedValues = <S extends SettingDeclarations>(
  declarations: S,
  settings: ComparableSettings<S>,
  ...sources: readonly NoInfer<PartialValues<S>>[]
): PartialValues<S> =>
  Object.assign(
    {},
    ...sources
      .toReversed()
      .map((source) => pick(source, findDifferingSettings(declarations, settings, source))),
  );

const pick = <S>(values: PartialValues<S>, names: readonly string[]): PartialValues<S> =>
  Object.fromEntries(names.map((name) => [name, (values as UntypedSettingValues)[name]])) as PartialValues<S>;
