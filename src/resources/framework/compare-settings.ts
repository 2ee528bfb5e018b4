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

/** The comparisons are the same for every setting, so they use this type internally. */
type AnyValues = Readonly<Record<string, Plain | Ignored | undefined>>;

/**
 * Returns the settings whose value on the host has another meaning. A null setting differs from any value on the host. An ignored
 * setting never differs, and neither does one for which `found` has no value.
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

/** Like {@link differingFrom}, but skips the settings that are null or unknown, and reads null on the host as the default. */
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
 * Returns the result of `read.values` for a kind that leaves unset settings to the host. It has the host's values of the unmet
 * settings, and of the computed and required ones that have no value yet.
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
 * Returns the result of `read.values` for settings that a host has in several places, such as a file and the running kernel. Each
 * setting gets the value from the first source that differs.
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
