/** @module Python's `%` operator for strings, and `str.format`. */
import { reserveString } from "./budget.ts";
import { fail, failUnsupported } from "./marker.ts";
import { checkMarkup } from "./markup.ts";
import { absolute, asFloat, formatFloat, isNegative, scaleAndRound, truncate } from "./numbers.ts";
import { toRepr, toText } from "./to-text.ts";
import {
  asIndex,
  asInteger,
  asMapping,
  failType,
  getEntry,
  getLength,
  isList,
  isMapping,
  isNumeric,
  type Keywords,
  Tuple,
  use,
  type Value,
} from "./value.ts";

/** Pads a string. `align` is `<`, `>` or `^`. */
export function pad(text: string, width: number, align: string, fill = " "): string {
  const missing = Math.max(width - getLength(text), 0);
  reserveString(missing);
  const before = align === "<" ? 0 : align === ">" ? missing : Math.floor(missing / 2);
  return fill.repeat(before) + text + fill.repeat(missing - before);
}

/** Formats the magnitude of a float with a fixed number of decimals. */
function formatFixed(value: number, precision: number): string {
  const digits = String(scaleAndRound(value, precision)).padStart(precision + 1, "0");
  return precision === 0 ? digits : `${digits.slice(0, -precision)}.${digits.slice(-precision)}`;
}

/** Formats the magnitude of a float with the conversion `e`, `f` or `g`, in either case. */
function formatMagnitude(value: number, type: string, precision: number): string {
  if (type < "a") return formatMagnitude(value, type.toLowerCase(), precision).toUpperCase();
  if (!Number.isFinite(value)) return formatFloat(Math.abs(value));
  if (type === "f") return formatFixed(value, precision);
  const decimals = type === "g" ? Math.max(precision - 1, 0) : precision;
  let exponent = Number(value.toExponential(30).split("e")[1]);
  if (String(scaleAndRound(value, decimals - exponent)).length > decimals + 1) exponent++;
  const trim = (text: string) => (type === "g" && text.includes(".") ? text.replace(/\.?0*$/, "") : text);
  if (type === "g" && exponent >= -4 && exponent <= decimals)
    return trim(formatFixed(value, decimals - exponent));
  const digits = String(scaleAndRound(value, decimals - exponent)).padEnd(decimals + 1, "0");
  const mantissa = trim(decimals > 0 ? `${digits[0]}.${digits.slice(1)}` : digits);
  return `${mantissa}e${exponent < 0 ? "-" : "+"}${String(Math.abs(exponent)).padStart(2, "0")}`;
}

const radixes: Readonly<Record<string, number>> = { b: 2, o: 8, x: 16, X: 16, d: 10, i: 10, u: 10 };

/** Returns the sign with the prefix of the base, and the digits. `flags` may contain `+`, a space and `#`. */
function formatNumber(
  value: Value,
  type: string,
  flags: string,
  precision: number | undefined,
): [string, string] {
  const radix = radixes[type];
  const number = radix ? asInteger(value) : asFloat(value);
  const sign = isNegative(number) ? "-" : flags.includes("+") ? "+" : flags.includes(" ") ? " " : "";
  if (typeof number === "number") {
    if (flags.includes("#")) failUnsupported('The format flag "#" for floats');
    return [sign, formatMagnitude(number, type, precision ?? 6)];
  }
  const digits = pad(absolute(number).toString(radix), precision ?? 0, ">", "0");
  return [
    flags.includes("#") && radix !== 10 ? `${sign}0${type}` : sign,
    type === "X" ? digits.toUpperCase() : digits,
  ];
}

const shorten = (text: string, length: number | undefined): string =>
  length === undefined ? text : [...text].slice(0, length).join("");

/** Returns the result of `template % values`. */
export function formatPercent(template: string, values: Value): string {
  const queue = values instanceof Tuple ? values : [values];
  let used = 0;
  const next = (): Value =>
    used < queue.length ? queue[used++]! : fail("The format string needs more arguments.");
  const pattern = /%(?:\(([^()]*)\))?([-+ #0]*)(\*|\d*)(?:\.(\*|\d*))?[hlL]?(.?)/gs;
  const result = template.replace(
    pattern,
    (all, key: string | undefined, flags: string, ...parts: string[]) => {
      if (all === "%%") return "%";
      const [widthText, precisionText, type = ""] = parts;
      const width = widthText === "*" ? asIndex(next()) : Number(widthText);
      const precision = precisionText === "*" ? Math.max(asIndex(next()), 0) : optionalNumber(precisionText);
      let value = key === undefined ? next() : getEntry(asMapping(values), key);
      if (value === undefined) return fail("The format string refers to a key that does not exist.");
      const align = flags.includes("-") || width < 0 ? "<" : ">";
      if (type === "s" || type === "r") {
        const text = shorten(type === "s" ? toText(value) : toRepr(value), precision);
        checkMarkup(template, text);
        reserveString(text.length);
        return pad(text, Math.abs(width), align);
      }
      if (!/[diuoxXeEfFgG]/.test(type)) fail("The format string has an invalid or unsupported conversion.");
      if (typeof value === "number" && radixes[type] === 10) value = truncate(value);
      const [sign, digits] = formatNumber(value, type, flags, precision);
      if (align === ">" && flags.includes("0")) return sign + pad(digits, width - sign.length, ">", "0");
      return pad(sign + digits, Math.abs(width), align);
    },
  );
  if (used < queue.length && !isMapping(use(values)) && !isList(values))
    fail("The format string does not use all of its arguments.");
  return result;
}

const optionalNumber = (text: string | undefined): number | undefined =>
  text === undefined ? text : Number(text);

/** Returns the result of Python's `format(value, specification)`. */
function formatValue(value: Value, specification: string): string {
  if (specification === "") return toText(value);
  const match = /^(?:(.)?([<>=^]))?([-+ ]?#?)(0?)(\d*)([,_]?)(?:\.(\d+))?([sbdoxXeEfFgG%]?)$/su.exec(
    specification,
  );
  if (!match) return fail("The format specification is invalid or unsupported.");
  const [, explicitFill, explicitAlign, flags = "", zero, width, separator, precisionText, explicitType] =
    match;
  const fill = explicitFill ?? (zero || " ");
  const precision = optionalNumber(precisionText);
  if (typeof value === "string") {
    if (flags || separator || explicitAlign === "=" || (explicitType && explicitType !== "s"))
      fail("The format specification is invalid for a string.");
    return pad(shorten(value, precision), Number(width), explicitAlign ?? "<", fill);
  }
  if (!isNumeric(value) || explicitType === "s") return failType("a value that fits the format", value);
  const type = explicitType || (typeof value === "number" ? "" : "d");
  const align = explicitAlign ?? (zero ? "=" : ">");
  const radix = radixes[type];
  if ((precision !== undefined && (radix || !type)) || (separator && ((radix ?? 10) !== 10 || fill === "0")))
    fail("The format specification is invalid or unsupported.");
  const number = type === "%" ? asFloat(value) * 100 : value;
  let [sign, digits] = formatNumber(number, type === "%" ? "f" : type || "f", flags, precision);
  if (!type) digits = formatFloat(Math.abs(Number(value)));
  if (separator) digits = digits.replace(/^\d+/, (whole) => whole.replace(/\B(?=(\d{3})+$)/g, separator));
  if (type === "%") digits += "%";
  if (align === "=") return sign + pad(digits, Number(width) - sign.length, ">", fill);
  return pad(sign + digits, Number(width), align, fill);
}

/**
 * Returns the result of `template.format(*args, **keywords)`.
 * @param getMember resolves the part `[key]` of a field
 */
export function formatBraces(
  template: string,
  args: readonly Value[],
  keywords: Keywords,
  getMember: (value: Value, key: Value) => Value | undefined,
): string {
  let position = 0;
  const expand = (text: string): string =>
    text.replace(/\{\{|\}\}|\{((?:[^{}]|\{[^{}]*\})*)\}|[{}]/g, (all, field: string | undefined) => {
      if (field === undefined && all.length === 2) return all.charAt(0);
      const match = /^(\w*)((?:\[[^\]]+\])*)(?:!([rs]))?(?::(.*))?$/s.exec(field ?? "{");
      if (!match) return fail("The format string has an invalid field.");
      const [, name = "", path = "", conversion, specification = ""] = match;
      let value =
        name === "" ? args[position++] : /^\d+$/.test(name) ? args[Number(name)] : keywords.get(name);
      for (const [, key = ""] of path.matchAll(/\[([^\]]+)\]/g))
        if (value !== undefined) value = getMember(value, /^\d{1,18}$/.test(key) ? BigInt(key) : key);
      if (value === undefined) return fail("The format string refers to an argument that does not exist.");
      if (conversion) value = conversion === "r" ? toRepr(value) : toText(value);
      const result = formatValue(value, expand(specification));
      checkMarkup(template, result);
      reserveString(result.length);
      return result;
    });
  return expand(template);
}
