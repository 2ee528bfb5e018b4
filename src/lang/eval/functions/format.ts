/**
 * @module Implements `format` and `formatlist`, with the same subset of Go's formatting verbs that OpenTofu supports.
 */

import { countCharacters, takeCharacters } from "../../../diagnostics/grapheme-clusters.ts";
import { BigFloat } from "../../../values/big-float.ts";
import { convert, isConversionError } from "../../../values/convert.ts";
import { toJson } from "../../../values/json/json.ts";
import { jsonText } from "../../../values/json/json-text.ts";
import { isWhollyKnown } from "../../../values/nested-values.ts";
import { isSetOfUnknownSize } from "../../../values/set.ts";
import { boolType, dynamicType, listOf, numberType, stringType, type Type } from "../../../values/type.ts";
import { isUnknown, listValue, stringValue, unknownValue, type Value } from "../../../values/value.ts";
import { type EagerFunction, type FunctionError, functionError } from "../function-definition.ts";
import { elements, isCollection, parameter, stringArgument } from "./arguments.ts";
import { formatFixed, formatGeneral, formatScientific } from "./number-format.ts";

/** A parsed verb in a format string, such as `%-08.3f`. */
interface FormatVerb {
  readonly letter: string;
  readonly flags: string;
  readonly width: number | undefined;
  readonly precision: number | undefined;
  /** The source text of the verb. Error messages quote it together with its byte offset. */
  readonly raw: string;
  readonly offset: number;
}

const verbPattern = /^%([ #+0-]*)([1-9]\d*)?(?:\.(\d*))?(?:\[(\d+)\])?(?:([A-Za-z%])|$)?/;

/**
 * The largest width or precision allowed in a format verb such as `%10.3f`. It exceeds any realistic use, but keeps the
 * result small enough to fit in memory.
 */
const maximumWidth = 1_000_000;

/** Formats arguments according to a format string. Returns an error if the format string or an argument is invalid. */
function formatText(format: string, args: readonly Value[]): string | FunctionError {
  let result = "";
  let next = 0;
  let used = 0;
  for (let at = 0; at < format.length;) {
    const percent = format.indexOf("%", at);
    if (percent === -1) {
      result += format.slice(at);
      break;
    }
    result += format.slice(at, percent);
    const match = verbPattern.exec(format.slice(percent))!;
    const [raw, flags = "", width, precision, position, letter] = match;
    const offset = Buffer.byteLength(format.slice(0, percent));
    if (letter === undefined) return malformedVerbError(format, percent, raw);
    at = percent + raw.length;
    if (letter === "%") {
      result += "%";
      continue;
    }
    const verb: FormatVerb = {
      letter,
      flags,
      width: parseOptionalNumber(width),
      precision: parseOptionalNumber(precision),
      raw,
      offset,
    };
    if (!"vtbdoxXeEfgGsq".includes(letter)) {
      return functionError(
        `unsupported format verb '${letter}' in ${JSON.stringify(raw)} at offset ${offset}`,
      );
    }
    if (Math.max(verb.width ?? 0, verb.precision ?? 0) > maximumWidth) {
      const problem = `width and precision must not exceed ${maximumWidth}`;
      return functionError(`unsupported format ${JSON.stringify(raw)} at offset ${offset}: ${problem}`);
    }
    if (position !== undefined) next = Number(position) - 1;
    const argument = args[next];
    if (argument === undefined) {
      const need = `need index ${next + 1} but have ${args.length} total`;
      return functionError(`not enough arguments for ${JSON.stringify(raw)} at ${offset}: ${need}`);
    }
    next++;
    used = Math.max(used, next);
    const formatted = formatArgument(verb, argument);
    if (typeof formatted !== "string") return formatted;
    result += formatted;
  }
  if (used >= args.length) return result;
  const only = used === 0 ? "no verbs in format string" : `only ${used} used by format string`;
  return functionError(`too many arguments; ${only}`, used + 1);
}

const parseOptionalNumber = (digits: string | undefined): number | undefined =>
  digits === undefined ? undefined : Number(digits);

function malformedVerbError(format: string, percent: number, raw: string): FunctionError {
  const offset = Buffer.byteLength(format.slice(0, percent + raw.length));
  const character = format.slice(percent + raw.length, percent + raw.length + 1);
  if (character === "") return functionError(`invalid format string starting at offset ${offset}`);
  return functionError(`unrecognized format character '${character}' at offset ${offset}`);
}

function formatArgument(verb: FormatVerb, argument: Value): string | FunctionError {
  if (verb.letter === "v") return formatDefault(verb, argument);
  if (argument.data === null) return unsupportedValueError(verb, "null value cannot be formatted");
  const type =
    verb.letter === "t" ? boolType : verb.letter === "s" || verb.letter === "q" ? stringType : numberType;
  const conversion = convert(argument, type);
  if (isConversionError(conversion)) return unsupportedValueError(verb, conversion.error);
  const { data } = conversion.value;
  if (data instanceof BigFloat) return formatNumber(verb, data);
  if (typeof data === "boolean") return String(data);
  return padToWidth(
    verb,
    verb.letter === "q"
      ? jsonText(truncateToPrecision(verb, String(data)), { escapeHtml: true })
      : truncateToPrecision(verb, String(data)),
  );
}

function unsupportedValueError({ raw, offset }: FormatVerb, problem: string): FunctionError {
  return functionError(`unsupported value for ${JSON.stringify(raw)} at ${offset}: ${problem}`);
}

/**
 * Formats a value for `%v`. Strings and bools are printed plainly, and numbers in their shortest form. Other values,
 * and all values for `%#v`, are printed as JSON.
 */
function formatDefault(verb: FormatVerb, argument: Value): string | FunctionError {
  const { data } = argument;
  if (!verb.flags.includes("#")) {
    if (typeof data === "string") return padToWidth(verb, truncateToPrecision(verb, data));
    if (data instanceof BigFloat) return padToWidth(verb, addSign(verb, formatGeneral(data)));
    if (typeof data === "boolean") return padToWidth(verb, String(data));
  }
  try {
    return padToWidth(verb, jsonText(toJson(argument, argument.type), { escapeHtml: true }));
  } catch (error) {
    if (error instanceof RangeError) return unsupportedValueError(verb, error.message);
    throw error;
  }
}

function formatNumber(verb: FormatVerb, number: BigFloat): string | FunctionError {
  const { letter, precision } = verb;
  const radix = { b: 2, d: 10, o: 8, x: 16, X: 16 }[letter];
  if (radix === undefined) return padToWidth(verb, addSign(verb, formatFloat(letter, number, precision)));
  if (!number.isInteger) return unsupportedValueError(verb, "an integer is required");
  const whole = number.toBigInt();
  const digits = (whole < 0n ? -whole : whole).toString(radix).padStart(precision ?? 0, "0");
  const prefix = verb.flags.includes("#") ? ({ b: "0b", o: "0", x: "0x", X: "0X" }[letter] ?? "") : "";
  const cased = letter === "X" ? digits.toUpperCase() : digits;
  return padToWidth(verb, addSign(verb, `${whole < 0n ? "-" : ""}${prefix}${cased}`));
}

function formatFloat(letter: string, number: BigFloat, precision: number | undefined): string {
  if (!number.isFinite) return number.toString();
  if (letter === "f") return formatFixed(number, precision ?? 6);
  const lower = letter.toLowerCase();
  const output = lower === "e" ? formatScientific(number, precision ?? 6) : formatGeneral(number, precision);
  return letter === lower ? output : output.toUpperCase();
}

function addSign({ flags }: FormatVerb, formatted: string): string {
  if (/^[+-]/.test(formatted)) return formatted;
  return flags.includes("+") ? `+${formatted}` : flags.includes(" ") ? ` ${formatted}` : formatted;
}

/** Truncates a string to the number of characters that the verb's precision specifies. */
function truncateToPrecision({ precision }: FormatVerb, value: string): string {
  return precision === undefined ? value : takeCharacters(value, precision);
}

function padToWidth({ flags, width }: FormatVerb, value: string): string {
  const missing = (width ?? 0) - countCharacters(value);
  if (missing <= 0) return value;
  if (flags.includes("-")) return value + " ".repeat(missing);
  if (!flags.includes("0")) return " ".repeat(missing) + value;
  const sign = /^[+ -]/.exec(value)?.[0] ?? "";
  return sign + "0".repeat(missing) + value.slice(sign.length);
}

const format: EagerFunction = {
  name: "format",
  params: [parameter("format", stringType)],
  variadic: parameter("args", dynamicType, { allowNull: true }),
  returnType: stringType,
  call: ([pattern, ...args]) => {
    const formatted = formatText(stringArgument(pattern), args);
    return typeof formatted === "string" ? stringValue(formatted) : formatted;
  },
};

const formatlist: EagerFunction = {
  name: "formatlist",
  params: [parameter("format", stringType)],
  variadic: parameter("args", dynamicType, { allowNull: true, allowUnknown: true }),
  returnType: (): Type => listOf(stringType),
  call: ([pattern, ...args]) => {
    // If the length of any argument is unknown, the length of the result is also unknown.
    const hasUnknownLength = (value: Value): boolean =>
      isSetOfUnknownSize(value) ||
      (isUnknown(value) && (isCollection(value) || value.type.kind === "dynamic"));
    if (args.some(hasUnknownLength)) return unknownValue(listOf(stringType), { notNull: true });
    const lists = args.map((value) =>
      isCollection(value) && !isUnknown(value) && value.data !== null ? elements(value) : undefined,
    );
    const first = lists.findIndex((list) => list !== undefined);
    const count = first === -1 ? 1 : lists[first]!.length;
    const mismatch = lists.findIndex((list) => list !== undefined && list.length !== count);
    if (mismatch >= 0) {
      const sizes = `argument ${mismatch + 1} has length ${lists[mismatch]!.length}, which is inconsistent with argument ${first + 1} of length ${count}`;
      return functionError(sizes, mismatch + 1);
    }
    const output: Value[] = [];
    for (let i = 0; i < count; i++) {
      const row = args.map((value, position) => lists[position]?.[i] ?? value);
      if (!row.every(isWhollyKnown)) {
        output.push(unknownValue(stringType, { notNull: true }));
        continue;
      }
      const formatted = formatText(stringArgument(pattern), row);
      if (typeof formatted === "object") {
        return first === -1
          ? formatted
          : { ...formatted, error: `error on format iteration ${i}: ${formatted.error}` };
      }
      output.push(stringValue(formatted));
    }
    return listValue(stringType, output);
  },
};

export const formatFunctions: readonly EagerFunction[] = [format, formatlist];
