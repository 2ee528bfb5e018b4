import { spend } from "../python/budget.ts";
import { compare, isEqual } from "../python/compare.ts";
import { defineBuiltin } from "../python/define-builtin.ts";
import { fail, failUnsupported } from "../python/marker.ts";
import { toText } from "../python/to-text.ts";
import { isTruthy, type Value } from "../python/value.ts";

const invalid = (): never => fail("A version is invalid for its type.");

/** Converts a version to a list that Python's ordering of lists sorts correctly. */
function parseVersion(text: string, type: Value): Value[] {
  spend(text.length * 8);
  if (text.length > 1000) invalid();
  if (type === "loose")
    return text
      .split(/(\d+|[a-z]+)|\./)
      .filter(Boolean)
      .map((part) => (/^\d+$/.test(part) ? BigInt(part) : part));
  if (type === "strict") {
    const [, major = "", minor = "", patch = "0", stage = "final", number = "0"] =
      /^(\d+)\.(\d+)(?:\.(\d+))?(?:([ab])(\d+))?$/.exec(text) ?? invalid();
    return [BigInt(major), BigInt(minor), BigInt(patch), stage, BigInt(number)];
  }
  if (type !== "semver" && type !== "semantic")
    failUnsupported('A "version_type" other than loose, strict and semver');
  const match =
    /^(0|[1-9]\d*)\.(0|[1-9]\d*)\.(0|[1-9]\d*)(?:-([\da-z-]+(?:\.[\da-z-]+)*))?(?:\+[\da-z-]+(?:\.[\da-z-]+)*)?$/i.exec(
      text,
    ) ?? invalid();
  // A pre-release precedes its release, and a numeric identifier precedes any other.
  const identifiers = match[4]
    ?.split(".")
    .map((part) => (/^\d+$/.test(part) ? [0n, BigInt(part)] : [1n, part]));
  return [...match.slice(1, 4).map(BigInt), identifiers === undefined, identifiers ?? []];
}

/** The results of a comparison for which each operator is true. */
const operators = new Map<Value, readonly number[]>(
  Object.entries({
    "== = eq": [0],
    "< lt": [-1],
    "<= le": [-1, 0],
    "> gt": [1],
    ">= ge": [0, 1],
    "!= <> ne": [-1, 1],
  }).flatMap(([names, signs]) => names.split(" ").map((name) => [name, signs] as const)),
);

/** Ansible's `version` test. */
export const versionTest = defineBuiltin(
  "value version operator? strict? version_type?",
  (value, version, operator = "eq", strict = null, type = null) => {
    if (strict !== null && type !== null) fail('Use either "strict" or "version_type".');
    if (!isTruthy(value) || !isTruthy(version)) fail("A version is empty.");
    const signs =
      operators.get(operator) ?? fail(`The operator must be one of ${[...operators.keys()].join(", ")}.`);
    const parse = (text: Value) =>
      parseVersion(toText(text), isTruthy(strict) ? "strict" : isTruthy(type) ? type : "loose");
    const [a, b] = [parse(value), parse(version)];
    return signs.includes(isEqual(a, b) ? 0 : Math.sign(compare(a, b)));
  },
);
