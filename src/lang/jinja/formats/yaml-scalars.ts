/** @module The types of plain scalars in YAML 1.1, as PyYAML resolves them. */
import { fail, failUnsupported } from "../python/marker.ts";
import { parseInteger } from "../python/numbers.ts";
import type { Scalar } from "../python/value.ts";

const types = [
  ["null", /^(~|null|Null|NULL|)$/],
  ["bool", /^(yes|Yes|YES|no|No|NO|true|True|TRUE|false|False|FALSE|on|On|ON|off|Off|OFF)$/],
  ["int", /^[-+]?(0b[01_]+|0[0-7_]*|[1-9][\d_]*(:[0-5]?\d)*|0x[\da-fA-F_]+)$/],
  [
    "float",
    /^(([-+]?\d[\d_]*\.[\d_]*|\.\d[\d_]*)([eE][-+]\d+)?|[-+]?\d[\d_]*(:[0-5]?\d)+\.[\d_]*|[-+]?\.(inf|Inf|INF)|\.(nan|NaN|NAN))$/,
  ],
  [
    "other",
    /^(<<|=|\d{4}-\d\d-\d\d|\d{4}-\d\d?-\d\d?([Tt]|[ \t]+)\d\d?:\d\d:\d\d(\.\d*)?([ \t]*(Z|[-+]\d\d?(:\d\d)?))?)$/,
  ],
] as const;

const findType = (text: string) => types.find(([, pattern]) => pattern.test(text))?.[0];

/** Returns whether text without quotes is read as a string. */
export const isPlainString = (text: string): boolean => findType(text) === undefined;

/** Returns the value of a scalar without quotes. */
export function readPlainScalar(text: string): Scalar {
  const sign = text.startsWith("-") ? -1 : 1;
  const digits = text.replace(/^[-+]|_/g, "").toLowerCase();
  switch (findType(text)) {
    case undefined:
      return text;
    case "null":
      return null;
    case "bool":
      return /^(yes|true|on)$/i.test(text);
    case "int": {
      const parts = digits.replace(/^0(?=\d)/, "0o").split(":");
      if (parts.length > 100) failUnsupported("A very long sexagesimal number");
      const values = parts.map(
        (part, i) => parseInteger(part, i === 0 ? 0 : 10) ?? fail("A YAML integer is invalid."),
      );
      return BigInt(sign) * values.reduce((sum, part) => sum * 60n + part);
    }
    case "float":
      return (
        sign *
        digits
          .replace(".inf", "Infinity")
          .split(":")
          .reduce((sum, part) => sum * 60 + Number(part), 0)
      );
    case "other":
      return failUnsupported('A date, "=" or "<<" as a YAML value', "Put it in quotes.");
  }
}
