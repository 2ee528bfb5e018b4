/** @module The values of plain scalars in YAML 1.1, as PyYAML reads them. */
import { findYamlScalarType } from "../../regexp/yaml-scalar-type.ts";
import { fail, failUnsupported } from "../python/marker.ts";
import { parseInteger } from "../python/numbers.ts";
import type { Scalar } from "../python/value.ts";

/** Returns whether text without quotes is read as a string. */
export const isPlainString = (text: string): boolean => findYamlScalarType(text) === undefined;

/** Returns the value of a scalar without quotes. */
export function readPlainScalar(text: string): Scalar {
  const sign = text.startsWith("-") ? -1 : 1;
  const digits = text.replace(/^[-+]|_/g, "").toLowerCase();
  switch (findYamlScalarType(text)) {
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
