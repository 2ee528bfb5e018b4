/**
 * @module Compares typed settings with a host's values, using the defaults and equivalent spellings of their declarations.
 */
import { isDeepStrictEqual } from "node:util";
import type { Plain } from "../../values/plain.ts";
import { hasUnknown } from "./plain-settings.ts";
import {
  type Desired,
  type Ignored,
  ignored,
  type Planned,
  type SettingDeclarations,
  type SettingName,
  type SomeValues,
} from "./typed-settings.ts";

type Comparable<S> = NoInfer<Partial<Planned<S>> | Partial<Desired<S>>>;

/** Untyped setting values. The comparisons use this type internally because they treat all settings alike. */
type AnyValues = Readonly<Record<string, Plain | Ignored | undefined>>;

/**
 * Returns the names of the settings whose value on the host is not equivalent to the configured value. A null setting
 * differs from any non-null value on the host. Ignored settings, and settings that are missing from `found`, never
 * differ.
 */
export function differingFrom<S extends SettingDeclarations>(
  declarations: S,
  settings: Comparable<S>,
  found: NoInfer<SomeValues<S>>,
): readonly SettingName<S>[] {
  return Object.entries(found as AnyValues)
    .filter(([name, actual]) => {
      const { default: standard = null, equivalent } = declarations[name]!;
      const wanted = (settings as AnyValues)[name] ?? standard;
      if (actual === undefined || wanted === ignored || isDeepStrictEqual(wanted, actual)) return false;
      return wanted === null || actual === null || equivalent?.(wanted, actual as Plain) !== true;
    })
    .map(([name]) => name);
}

/**
 * Returns the names of the managed settings that differ on the host. Unlike {@link differingFrom}, it skips null and
 * unknown settings, and treats a null value on the host as the setting's default.
 */
export function unmetBy<S extends SettingDeclarations>(
  declarations: S,
  settings: Comparable<S>,
  found: NoInfer<SomeValues<S>>,
): readonly SettingName<S>[] {
  const managed = Object.entries(found as AnyValues).flatMap(([name, actual]) => {
    const { default: standard = null } = declarations[name]!;
    const wanted = (settings as AnyValues)[name] ?? standard;
    return wanted === null || wanted === ignored || hasUnknown(wanted) ? [] : [[name, actual ?? standard]];
  });
  return differingFrom(declarations, settings, Object.fromEntries(managed));
}

/**
 * Builds the result of `read.values` for a kind that does not manage unset settings. The result contains the host's
 * value for each managed setting that differs, and for each computed or required setting that is still null.
 */
export function observedValues<S extends SettingDeclarations>(
  declarations: S,
  settings: Comparable<S>,
  found: NoInfer<SomeValues<S>>,
): SomeValues<S> {
  const open = Object.keys(found).filter(
    (name) =>
      (settings as AnyValues)[name] === null &&
      (declarations[name]!.computed || declarations[name]!.required),
  );
  return pick(found, [...open, ...unmetBy(declarations, settings, found)]);
}

/**
 * Builds the result of `read.values` for settings that the host stores in several places, such as a file and the
 * running kernel. Each setting takes its value from the first source that differs from the configuration.
 */
export const driftedValues = <S extends SettingDeclarations>(
  declarations: S,
  settings: Comparable<S>,
  ...sources: readonly NoInfer<SomeValues<S>>[]
): SomeValues<S> =>
  Object.assign(
    {},
    ...sources.toReversed().map((source) => pick(source, differingFrom(declarations, settings, source))),
  );

const pick = <S>(values: SomeValues<S>, names: readonly string[]): SomeValues<S> =>
  Object.fromEntries(names.map((name) => [name, (values as AnyValues)[name]])) as SomeValues<S>;
