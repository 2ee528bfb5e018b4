/** @module The patterns by which PyYAML resolves the types of plain scalars in YAML 1.1. */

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

/** Returns the type of a scalar without quotes, or undefined for a string. */
export const findYamlScalarType = (text: string): (typeof types)[number][0] | undefined =>
  types.find(([, pattern]) => pattern.test(text))?.[0];
