/** @module The filters that convert, round and format numbers. */
import { type BuiltinTable, defineBuiltin } from "../python/define-builtin.ts";
import { formatPercent } from "../python/format.ts";
import { fail } from "../python/marker.ts";
import {
  absolute,
  asFloat,
  isNegative,
  parseFloatText,
  parseInteger,
  scaleAndRound,
  truncate,
} from "../python/numbers.ts";
import { calculate, raiseFloat } from "../python/operators.ts";
import { toText } from "../python/to-text.ts";
import { asIndex, asInteger, asString, isNumeric, isTruthy, type Value } from "../python/value.ts";

const toFloat = (value: Value): number | undefined =>
  typeof value === "string" ? parseFloatText(value) : isNumeric(value) ? asFloat(value) : undefined;

function round(value: Value, precision: Value = 0n, method: Value = "common"): Value {
  if (method === "ceil" || method === "floor") {
    const scale = calculate("**", 10n, precision);
    const scaled = calculate("*", isNumeric(value) ? value : asFloat(value), scale);
    return calculate("/", typeof scaled === "number" ? truncate(Math[method](scaled)) : scaled, scale);
  }
  if (method !== "common") fail('The method must be "common", "ceil" or "floor".');
  const digits = asIndex(precision);
  if (typeof value === "number")
    return Number.isFinite(value)
      ? Number(`${isNegative(value) ? "-" : ""}${scaleAndRound(value, digits)}e${-digits}`)
      : value;
  const integer = asInteger(value);
  return digits >= 0
    ? integer
    : (integer < 0n ? -1n : 1n) * scaleAndRound(integer, digits) * 10n ** BigInt(-digits);
}

/** The letters of the units of size. Each unit is 1,024 times the one before it. */
const units = "BKMGTPEZY";
const unitNames = ["", "kilo", "mega", "giga", "tera", "peta", "exa", "zeta", "yotta"];

function parseSize(size: Value, defaultUnit: Value = null, isBits: Value = false): Value {
  const [, number, unit = defaultUnit] =
    /^(\d+(?:\.\d+)?|\.\d+)(?:\s*([A-Za-z]+))?\s*$/.exec(toText(size)) ?? fail("The size is invalid.");
  const name = asString(unit ?? "B");
  const power = units.indexOf(name.charAt(0).toUpperCase());
  const [word, symbol] = isTruthy(isBits) ? ["bit", "b"] : ["byte", "B"];
  const isValid =
    name.length === 1 ||
    name.toLowerCase() === unitNames[power] + word ||
    (power > 0 && name === units[power] + symbol);
  const bytes = Number(number) * 2 ** (10 * power);
  return power >= 0 && isValid && Number.isFinite(bytes)
    ? scaleAndRound(bytes, 0)
    : fail("The unit of the size is invalid.");
}

const requirePositive = (value: Value): number =>
  asFloat(value) > 0 ? asFloat(value) : fail("The number must be positive.");

export const numberFilters: BuiltinTable = {
  abs: defineBuiltin("x", (value) =>
    typeof value === "number" ? Math.abs(value) : absolute(asInteger(value)),
  ),
  filesizeformat: defineBuiltin("value binary?", (value, binary = false) => {
    const [bytes, base] = [
      toFloat(value) ?? fail("The size is not a number."),
      isTruthy(binary) ? 1024 : 1000,
    ];
    if (bytes < base) return bytes === 1 ? "1 Byte" : `${truncate(bytes)} Bytes`;
    let power = 1;
    while (power < 8 && bytes >= base ** (power + 1)) power++;
    const unit = base === 1024 ? `${units[power]}iB` : `${units[power]?.replace("K", "k")}B`;
    return formatPercent(`%.1f ${unit}`, (base * bytes) / Number(BigInt(base) ** BigInt(power + 1)));
  }),
  float: defineBuiltin("value default?", (value, fallback = 0) => toFloat(value) ?? fallback),
  human_readable: defineBuiltin("size isbits? unit?", (size, isBits = false, unit = null) => {
    const fits = (letter: string, i: number) =>
      unit === null ? asFloat(size) >= 2 ** (10 * i) : asString(unit).toUpperCase() === letter;
    const power = Math.max([...units].findLastIndex(fits), 0);
    const base = isTruthy(isBits) ? "bits" : "Bytes";
    return formatPercent(
      `%.2f ${power > 0 ? `${units[power]}${base[0]}` : base}`,
      calculate("/", size, 1n << BigInt(10 * power)),
    );
  }),
  human_to_bytes: defineBuiltin("size default_unit? isbits?", parseSize),
  int: defineBuiltin("value default? base?", (value, fallback = 0n, base = 10n) => {
    if (typeof value === "bigint") return value;
    const integer = typeof value === "string" ? parseInteger(value, asIndex(base)) : undefined;
    if (integer !== undefined) return integer;
    const float = toFloat(value) ?? Number.NaN;
    return Number.isNaN(float) || (typeof value === "string" && !Number.isFinite(float))
      ? fallback
      : truncate(float);
  }),
  log: defineBuiltin("x base?", (value, base = Math.E) => {
    if (asFloat(base) === 10) return Math.log10(requirePositive(value));
    return calculate("/", Math.log(requirePositive(value)), Math.log(requirePositive(base)));
  }),
  pow: defineBuiltin("x y", (base, exponent) => raiseFloat(asFloat(base), asFloat(exponent))),
  root: defineBuiltin("x base?", (value, base = 2n) =>
    raiseFloat(asFloat(value), asFloat(calculate("/", 1, asFloat(base)))),
  ),
  round: defineBuiltin("value precision? method?", round),
};
