/** @module Defines the types for declaring command-line options and reading their values. */

import { parseDuration } from "../../values/duration.ts";

interface BaseOptionSpec<Name extends string> {
  /** The option name without dashes, such as `auto-approve`. */
  readonly name: Name;
  /** A one-line description for the help text. */
  readonly description: string;
  /**
   * Whether to hide the option in the help text. Options that exist only for compatibility with OpenTofu are hidden.
   */
  readonly hidden?: boolean;
}

/** The declaration of a boolean option, such as `-json` or `-refresh=false`. */
export interface BooleanOptionSpec<Name extends string = string> extends BaseOptionSpec<Name> {
  readonly kind: "flag";
  readonly initial: boolean;
  /** Returns an error message if the value is invalid, and otherwise undefined. */
  readonly check?: (value: boolean) => string | undefined;
}

interface StringOptionSpec<Name extends string> extends BaseOptionSpec<Name> {
  /** The placeholder for the option's value in the help text, such as `PATH`. */
  readonly value: string;
  /** Returns an error message if the value is invalid, and otherwise undefined. */
  readonly check?: (text: string) => string | undefined;
  /** Converts the value to its canonical form before it is passed to the command. */
  readonly read?: (text: string) => string;
}

/**
 * The declaration of an option with a single value, such as `-state=PATH`. If the option is repeated, the last value
 * wins.
 */
export interface SingleValueOptionSpec<Name extends string = string> extends StringOptionSpec<Name> {
  readonly kind: "value";
}

/** The declaration of a repeatable option, such as `-var a=1 -var b=2`. */
export interface RepeatableOptionSpec<Name extends string = string> extends StringOptionSpec<Name> {
  readonly kind: "list";
}

export type OptionSpec = BooleanOptionSpec | SingleValueOptionSpec | RepeatableOptionSpec;

/** Returns the options to show in the help text. */
export const filterVisibleOptions = (specs: readonly OptionSpec[]): readonly OptionSpec[] =>
  specs.filter(({ hidden = false }) => !hidden);

/**
 * The values of all repeatable options in command-line order, which determines the precedence of `-var` and
 * `-var-file`.
 */
export interface RepeatableOptionValues {
  readonly lists: readonly { readonly name: string; readonly value: string }[];
}

type OptionName<Spec extends OptionSpec, Kind extends OptionSpec["kind"]> = Extract<
  Spec,
  { readonly kind: Kind }
>["name"];

/**
 * Provides access to the parsed command-line options by name.
 * @typeParam Spec the options that may be read. A function can list just the options that it uses, and callers may pass
 *   a superset.
 */
export interface ParsedOptions<Spec extends OptionSpec> extends RepeatableOptionValues {
  /** Returns the value of a flag, or its default if the flag was not passed. */
  readonly flag: (name: OptionName<Spec, "flag">) => boolean;
  readonly value: (name: OptionName<Spec, "value">) => string | undefined;
  /** Returns the values of a repeatable option in command-line order. */
  readonly list: (name: OptionName<Spec, "list">) => readonly string[];
  /**
   * Returns this object, typed to include the named option, or undefined if the current command has no such option.
   * Shared code uses it to read options such as `-upgrade` that only some commands have.
   */
  readonly declaring: <Other extends OptionSpec>(name: Other["name"]) => ParsedOptions<Other> | undefined;
}

/** Creates a validator that accepts only the given words. */
export const oneOf =
  (...words: readonly string[]) =>
  (text: string): string | undefined =>
    words.includes(text) ? undefined : `must be ${words.join(" or ")}, not "${text}"`;

export const checkPositiveInteger = (text: string): string | undefined =>
  /^[1-9]\d{0,8}$/.test(text) ? undefined : `must be a whole number of at least 1, not "${text}"`;

export const checkDuration = (text: string): string | undefined =>
  parseDuration(text) === undefined ? `must be a duration such as 30s or 5m, not "${text}"` : undefined;
