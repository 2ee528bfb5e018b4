/** @module Defines the values of inventory variables, with the types that they have in Ansible. */
import { isTemplate, type JinjaLocation, JinjaMarker } from "../../../lang/jinja/index.ts";

/** A number that HCL receives as the string that the user wrote, such as `0400` or `1.10`. Jinja receives the number. */
export class SpelledNumber {
  readonly text: string;
  readonly value: bigint | number;

  constructor(text: string, value: bigint | number) {
    this.text = text;
    this.value = value;
  }
}

/** A `bigint` is an integer and a `number` is a float. */
export type InventoryScalar = null | boolean | string | bigint | number | SpelledNumber;

/** A value that is encrypted with Ansible Vault, or is derived from such a value. */
export class Secret<T> {
  readonly value: T;

  constructor(value: T) {
    this.value = value;
  }
}

/** Nested lists and dictionaries whose leaves are scalars or of the type `Leaf`. Dictionaries keep their order. */
export type ValueTree<Leaf> =
  | InventoryScalar
  | Leaf
  | Secret<ValueTree<Leaf>>
  | readonly ValueTree<Leaf>[]
  | ReadonlyMap<InventoryScalar, ValueTree<Leaf>>;

/** The place where a variable is defined. */
export interface VariableOrigin {
  readonly variable: string;
  /** `FILE:LINE` */
  readonly location: string;
  /** Whether the file is encrypted as a whole. */
  readonly isVaulted: boolean;
  /** Whether the value may be remote data, whose Jinja must never run. */
  readonly isUntrusted?: boolean;
}

/** A string that contains Jinja. */
export class InventoryTemplate {
  readonly text: string;
  readonly origin: VariableOrigin;

  constructor(text: string, origin: VariableOrigin) {
    this.text = text;
    this.origin = origin;
  }
}

/** Stands for a value that is not decrypted. */
export const encrypted = Symbol("encrypted");

/** The value of a variable as it is written. */
export type InventoryValue = ValueTree<InventoryTemplate | typeof encrypted>;

/** Returns a template if the string contains Jinja, and otherwise the string. Untrusted Jinja is discarded. */
export const parseString = (text: string, origin: VariableOrigin): InventoryValue =>
  isTemplate(text) ? new InventoryTemplate(origin.isUntrusted ? "" : text, origin) : text;

/** Returns the direct children of a value. */
export function listChildren<Leaf>(value: ValueTree<Leaf>): readonly ValueTree<Leaf>[] {
  if (value instanceof Secret) return [value.value];
  if (value instanceof Map) return [...value.values()];
  return Array.isArray(value) ? value : [];
}

/** Returns a copy of a value in which `convert` has replaced each direct child. Other values are returned as they are. */
export function mapChildren<From, To>(
  value: ValueTree<From>,
  convert: (child: ValueTree<From>) => ValueTree<To>,
): ValueTree<To> {
  if (value instanceof Secret) return new Secret(convert(value.value));
  if (value instanceof Map) return new Map([...value].map(([key, child]) => [key, convert(child)]));
  return Array.isArray(value) ? value.map((child) => convert(child)) : (value as ValueTree<To>);
}

/**
 * Creates a function that checks whether a value or any value inside it matches. The results are cached, because
 * thousands of hosts share a value.
 */
export function createSearch(matches: (value: unknown) => boolean): (value: unknown) => boolean {
  const results = new WeakMap<object, boolean>();
  const search = (value: unknown): boolean => {
    if (typeof value !== "object" || value === null) return matches(value);
    return results.getOrInsertComputed(value, () => matches(value) || listChildren(value).some(search));
  };
  return search;
}

export const containsSecret = createSearch((value) => value instanceof Secret);
export const containsEncrypted = createSearch((value) => value === encrypted);

/** Returns the string that HCL uses for a dictionary key. */
export const formatKey = (key: InventoryScalar): string =>
  key instanceof SpelledNumber ? key.text : String(key);

/** Splits `FILE:LINE` into its parts. */
export function splitLocation(location: string): { readonly file: string; readonly line: number } {
  const [, file = location, line = 0] = /^(.*):(\d+)$/s.exec(location) ?? [];
  return { file, line: Number(line) };
}

/**
 * Returns the Jinja options for the template of a variable. Only the variables of a JSON inventory have the line 0. They
 * may come from a host or a cloud tag, so they must not read the state or a key, even if the inventory is trusted. The
 * search path `/` sends every attempt to the reader that explains this.
 */
export const restrictFiles = (origin: JinjaLocation, searchPath: readonly string[]) =>
  origin.line === 0 ? { origin, searchPath: ["/"], readFile: refuseFile } : { origin, searchPath };

function refuseFile(): never {
  throw new JinjaMarker(
    "unsupported",
    "Jinja in a JSON inventory cannot read files. Read the file in a step.",
  );
}
