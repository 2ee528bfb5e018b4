/**
 * @module Determines the type and value of a YAML scalar as OpenTofu's YAML library does.
 *
 * The YAML 1.1 booleans (`on`, `yes`, `n`) are recognised, numbers with a leading zero are decimal, and timestamps
 * become RFC 3339 strings.
 */
import { BigFloat } from "../../../values/big-float.ts";
import { dynamicType } from "../../../values/type.ts";
import { boolValue, nullValue, numberValue, stringValue, type Value } from "../../../values/value.ts";
import { type FunctionError, functionError } from "../function-definition.ts";
import { isBase64 } from "./base64.ts";

const spellings = (words: string, value: Value) => words.split(" ").map((word) => [word, value] as const);
const keywords: ReadonlyMap<string, Value> = new Map([
  ...spellings("y Y yes Yes YES true True TRUE on On ON", boolValue(true)),
  ...spellings("n N no No NO false False FALSE off Off OFF", boolValue(false)),
  ...spellings("~ null Null NULL", nullValue(dynamicType)),
  ["", nullValue(dynamicType)],
  ...spellings(".inf .Inf .INF +.inf +.Inf +.INF", numberValue(BigFloat.infinity)),
  ...spellings("-.inf -.Inf -.INF", numberValue(BigFloat.negativeInfinity)),
]);

const tagPrefix = "tag:yaml.org,2002:";
const supportedTags = new Set(
  ["str", "binary", "bool", "int", "float", "null", "timestamp"].map((name) => tagPrefix + name),
);

/**
 * Converts the text of a scalar to a value. Quotes, `!!str` and `!!binary` make a scalar a string. Any other tag
 * applies only if the text alone does not determine a type, so `!!bool 1` is a number.
 *
 * @param tag the full name of the scalar's explicit tag
 */
export function resolveScalar(
  text: string,
  tag: string | undefined,
  isQuoted: boolean,
): Value | FunctionError {
  if (tag !== undefined && !supportedTags.has(tag))
    return functionError(`unsupported tag ${JSON.stringify(tag)}`);
  const kind = tag?.slice(tagPrefix.length);
  if (kind === "str") return stringValue(text);
  const invalid = (): FunctionError =>
    functionError(`cannot parse ${JSON.stringify(text)} as ${tag ?? `${tagPrefix}int`}`);
  if (kind === "binary") return isBase64(text) ? stringValue(text) : invalid();
  // OpenTofu checks for quotes only if the first character could start a keyword or number.
  if (isQuoted && (kind === undefined || /^(?:[-+.~\dyYnNtTfFoO]|$)/.test(text))) return stringValue(text);
  const keyword = keywords.get(text);
  if (keyword !== undefined) return keyword;
  if (kind === "int" || kind === "float" || untaggedNumber.test(text))
    return parseNumber(text.replaceAll("_", "")) ?? invalid();
  if (kind === "null") return nullValue(dynamicType);
  const time = kind === "bool" ? undefined : normalizeTimestamp(text);
  if (time === undefined && kind !== undefined) return invalid();
  if (/^\.(?:nan|NaN|NAN)$/.test(text)) return functionError("floating point NaN is not supported");
  return stringValue(time ?? text);
}

const untaggedNumber = /^(?:0x[\da-fA-F]+|0o[0-7]+|[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][-+]?\d+)?)$/;

/** Parses a decimal number of any size, or a hexadecimal, octal or binary integer of up to 64 bits. */
function parseNumber(text: string): Value | undefined {
  const [, sign, digits] = /^([-+]?)(0x[\da-f]+|0o[0-7]+|0b[01]+)$/i.exec(text) ?? [];
  if (digits === undefined) {
    const number = BigFloat.parse(text);
    return number && numberValue(number);
  }
  const integer = sign === "-" ? -BigInt(digits) : BigInt(digits);
  const fits = BigInt.asIntN(64, integer) === integer || (sign === "" && integer < 2n ** 64n);
  return fits ? numberValue(BigFloat.of(integer, 64)) : undefined;
}

const timestamp =
  /^(\d{4})-(\d\d?)-(\d\d?)(?:[Tt](\d\d?):(\d\d?):(\d\d?)(?:[.,]\d+)?(Z|[+-](?:[01]\d|2[0-4]):[0-5]\d)| +(\d\d?):(\d\d?):(\d\d?)(?:[.,]\d+)?)?$/;

/**
 * Converts a YAML date or timestamp to RFC 3339 without fractional seconds. Returns undefined if the scalar is not a
 * valid timestamp.
 */
function normalizeTimestamp(source: string): string | undefined {
  const match = timestamp.exec(source);
  if (match === null) return undefined;
  const [, year, month, day, hour, minute, second, zone = "Z", plainHour, plainMinute, plainSecond] = match;
  const two = (digits = "0"): string => digits.padStart(2, "0");
  const time = [hour ?? plainHour, minute ?? plainMinute, second ?? plainSecond].map(two).join(":");
  const local = `${year}-${two(month)}-${two(day)}T${time}`;
  const date = new Date(`${local}Z`);
  const exists = !Number.isNaN(date.getTime()) && date.toISOString().startsWith(local);
  return exists ? local + zone.replace(/^.00:00$/, "Z") : undefined;
}
