/** @module Converts the evaluated arguments of a `key_provider` or `method` block to the types that it needs. */
import { convert, isConversionError } from "../../values/convert.ts";
import { isPlainObject, type Plain, toPlain } from "../../values/plain-data.ts";
import { listOf, numberType, stringType, type Type } from "../../values/type.ts";
import { isNull, type Value } from "../../values/value.ts";
import { type EncryptionError, invalidSettingsError } from "./encryption-error.ts";
import type { Declaration } from "./encryption-settings.ts";

/** Each method returns undefined for an absent or null argument, and throws an `EncryptionError` for an invalid one. */
export class BlockArguments {
  readonly declaration: Declaration;
  /** The absolute working directory of the moment at which the settings were read. Key programs start there. */
  readonly directory: string | undefined;
  readonly #values: ReadonlyMap<string, Value>;

  constructor(declaration: Declaration, values: ReadonlyMap<string, Value>, directory?: string) {
    this.declaration = declaration;
    this.directory = directory;
    this.#values = values;
  }

  has(name: string): boolean {
    const value = this.#values.get(name);
    return value !== undefined && !isNull(value);
  }

  /** Creates the error for an argument. `requirement` completes the sentence "The argument NAME …". */
  error(name: string, requirement: string): EncryptionError {
    const { attributes, range, address } = this.declaration;
    const detail = `The argument ${name} of ${address} ${requirement}.`;
    return invalidSettingsError(attributes.get(name)?.nameRange ?? range, detail);
  }

  string(name: string): string | undefined {
    return this.#read(name, stringType, "a string", isString);
  }

  strings(name: string): readonly string[] | undefined {
    const isStrings = (plain: Plain): plain is string[] => Array.isArray(plain) && plain.every(isString);
    return this.#read(name, listOf(stringType), "a list of strings", isStrings);
  }

  integer(name: string, min: number, max: number): number | undefined {
    const isInRange = (plain: Plain): plain is number => isIntegerBetween(plain, min, max);
    return this.#read(name, numberType, `a whole number from ${min} to ${max}`, isInRange);
  }

  bytes(name: string): Buffer | undefined {
    const numbers = this.#read(name, listOf(numberType), "a list of numbers from 0 to 255", isBytes);
    return numbers && Buffer.from(numbers);
  }

  /** Reads one key from an argument that refers to a key provider. It is undefined if the provider has no such key. */
  key(name: string, field: "encryption_key" | "decryption_key"): Buffer | undefined {
    const keys = this.has(name) ? toPlain(this.#values.get(name)!) : null;
    const key = isPlainObject(keys) && "encryption_key" in keys ? (keys[field] ?? null) : undefined;
    if (key === null) return undefined;
    if (key !== undefined && isBytes(key)) return Buffer.from(key);
    throw this.error(name, "must refer to a key provider, such as key_provider.pbkdf2.main");
  }

  #read<T extends Plain>(name: string, type: Type, noun: string, isValid: (plain: Plain) => plain is T) {
    if (!this.has(name)) return undefined;
    const converted = convert(this.#values.get(name)!, type);
    const plain = isConversionError(converted) ? null : toPlain(converted.value);
    if (isValid(plain)) return plain;
    throw this.error(name, `must be ${noun}`);
  }
}

const isString = (plain: Plain): plain is string => typeof plain === "string";

export const isIntegerBetween = (value: unknown, min: number, max: number): value is number =>
  Number.isInteger(value) && min <= Number(value) && Number(value) <= max;

const isBytes = (plain: Plain): plain is number[] =>
  Array.isArray(plain) && plain.every((byte) => isIntegerBetween(byte, 0, 255));
