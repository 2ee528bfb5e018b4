/** @module Translates the filters, tests and string methods of Jinja that have an exact equivalent in HCL. */
import { call, type Expr, hcl, literal, literalValue, type StaticType } from "../expression/expr.ts";
import { and, conditional, equals, not, or } from "../expression/logic.ts";
import { asBool } from "../expression/parameter-types.ts";
import { dependsOnItem } from "../expression/placeholders.ts";
import type { Binding, Frame } from "../frame.ts";
import { evaluateConstant } from "./constant-values.ts";
import { factsSource } from "./special-variables.ts";

/** Returns the translation, or undefined if HCL has no equivalent for operands of these types. */
type Translation = (operand: Binding, ...args: readonly Expr[]) => Expr | undefined;

const is = (type: StaticType, ...exprs: readonly (Expr | undefined)[]): boolean =>
  exprs.every((one) => one?.type === type && !one.nullable);

/** Returns Python's truth value. */
export function toCondition({ value, presumed }: Binding): Expr | undefined {
  const known = literalValue(value);
  if (known !== undefined) return literal(Boolean(known));
  if (value.nullable) return undefined;
  // A value that is not a boolean is an error in HCL, as it is in the conditions of current versions of Ansible.
  if (value.type === "any") return presumed === "bool" ? { ...value, type: "bool" } : undefined;
  if (value.type === "bool") return value;
  if (value.shape?.kind === "list") return literal(value.shape.items.length > 0);
  return not(
    value.type === "string"
      ? equals(value, "")
      : equals(value.type === "number" ? value : call("number", "length", value), 0),
  );
}

/**
 * Returns a value that HCL prints as Python does.
 *
 * @param isName whether the text is a path or a name, in which a value of unknown type is taken not to be a boolean
 */
export function toText({ value, presumed }: Binding, isName = false): Expr | undefined {
  if (value.nullable || value.type === "list" || value.type === "map") return undefined;
  if (value.type === "bool") return conditional(value, "True", "False");
  return value.type !== "any" || presumed === "number" || (isName && presumed !== "bool") ? value : undefined;
}

function changeCase(name: "lower" | "upper"): Translation {
  return ({ value }, ...args) => {
    const known = literalValue(value);
    if (typeof known === "string")
      return literal(name === "lower" ? known.toLowerCase() : known.toUpperCase());
    return args.length === 0 && (is("string", value) || (name === "lower" && is("bool", value)))
      ? call("string", name, value)
      : undefined;
  };
}

const replace: Translation = ({ value }, from, to, ...rest) =>
  // HCL reads a string between slashes as a regular expression.
  rest.length === 0 &&
  is("string", value, from, to) &&
  /^(?!\/.*\/$)./s.test(String(literalValue(from) ?? ""))
    ? call("string", "replace", value, from!, to!)
    : undefined;

const split: Translation = ({ value }, separator, ...rest) =>
  rest.length === 0 && is("string", value, separator) && literalValue(separator)
    ? { ...call("list", "split", separator!, value), element: "string" }
    : undefined;

const trim: Translation = ({ value }, ...args) =>
  args.length === 0 && is("string", value) ? call("string", "trimspace", value) : undefined;

const length: Translation = ({ value }) =>
  value.nullable || value.type === "number" || value.type === "bool"
    ? undefined
    : call("number", "length", value);

const toBool: Translation = ({ value }) =>
  value.nullable || value.type === "list" || value.type === "map"
    ? undefined
    : asBool(value, ["true", "yes", "on", "1"]);

export const filters: ReadonlyMap<string, Translation> = new Map<string, Translation>([
  ["bool", toBool],
  ["lower", changeCase("lower")],
  ["upper", changeCase("upper")],
  ["replace", replace],
  ["split", split],
  ["trim", trim],
  ["length", length],
  ["count", length],
  ["flatten", ({ value }) => (is("list", value) && value.element === "string" ? value : undefined)],
  ["mandatory", ({ value }) => value],
  ["list", ({ value }) => (is("list", value) ? value : undefined)],
  [
    "string",
    ({ value }) =>
      is("string", value) ? value : is("number", value) ? call("string", "tostring", value) : undefined,
  ],
  [
    "b64encode",
    ({ value }, ...args) =>
      args.length === 0 && is("string", value) ? call("string", "base64encode", value) : undefined,
  ],
  [
    "b64decode",
    ({ value }, ...args) =>
      args.length === 0 && is("string", value) ? call("string", "base64decode", value) : undefined,
  ],
  [
    "int",
    ({ value }, ...args) => {
      if (args.length > 0) return undefined;
      if (value.source === `${factsSource}.distribution_major_version`)
        return hcl("number")`try(tonumber(${value}), 0)`;
      return is("number", value) &&
        (value.source.startsWith(factsSource) || Number.isInteger(literalValue(value)))
        ? value
        : undefined;
    },
  ],
  [
    "join",
    ({ value }, separator = literal(""), ...rest) =>
      rest.length === 0 && is("list", value) && value.element === "string" && is("string", separator)
        ? call("string", "join", separator, value)
        : undefined,
  ],
  [
    "ternary",
    (operand, yes, no, ...rest) => {
      const condition = toCondition(operand);
      return condition && yes && no && rest.length === 0 ? conditional(condition, yes, no) : undefined;
    },
  ],
]);

/** Translates `dirname` or `basename`. HCL's functions agree with Python's only for a normalised absolute path. */
export const splitPath =
  (frame: Frame, name: "dirname" | "basename"): Translation =>
  ({ value }) => {
    const known = evaluateConstant(frame, value);
    if (typeof known === "string" && /^(\/\.?[^/.][^/]*)+$/.test(known)) return call("string", name, value);
    return name === "basename"
      ? call("string", "regex", "[^/]*$", value)
      : call("string", "replace", value, "/^(/+)[^/]*$|/*[^/]*$/", "$1");
  };

/**
 * Translates the test `version` with `>=` or `<` and a numeric limit. Ansible fails if it has to compare anything but
 * numbers with such a limit, so the other parts of a version do not matter.
 */
export const testVersion =
  (frame: Frame): Translation =>
  ({ value }, limit, operator, ...rest) => {
    const { unit } = frame.body;
    const [text, sign] = [limit, operator].map((one) => String(one && evaluateConstant(frame, one)));
    if (rest.length > 0 || dependsOnItem(value) || !/^\d+(\.\d+)* (>=|ge|<|lt)$/.test(`${text} ${sign}`))
      return undefined;
    const numbers = text!.split(".").map(Number);
    const majors = frame.run.systems.map((facts) => Number(facts.get("distribution_major_version")));
    const orient = (test: Expr) => (sign === ">=" || sign === "ge" ? test : not(test));
    if (value.source === `${factsSource}.distribution_version` && majors.length > 0) {
      if (majors.every((one) => one < numbers[0]!)) return orient(literal(false));
      if (majors.every((one) => one >= numbers[0]! + Number(numbers.length > 1)))
        return orient(literal(true));
    }
    const name = /\.([a-z_]\w*)\)*$/i.exec(value.source)?.[1] ?? "version";
    const parts = unit.defineLocal(`${name}_parts`, hcl("list")`try(regexall("[0-9]+", ${value}), [])`);
    const isAtLeast = (at: number): Expr => {
      const [part, number] = [hcl("number")`try(${parts}[${at}], -1)`, numbers[at]!];
      const reaches = hcl("bool")`${part} >= ${number}`;
      return at === numbers.length - 1
        ? reaches
        : or(hcl("bool")`${part} > ${number}`, and(reaches, isAtLeast(at + 1)));
    };
    return orient(unit.defineLocal(`${name}_at_least_${text}`, isAtLeast(0)));
  };

const affixTest =
  (name: string): Translation =>
  ({ value }, affix, ...rest) =>
    rest.length === 0 && is("string", value, affix) ? call("bool", name, value, affix!) : undefined;

const stringMethods = new Map<string, Translation>([
  ["lower", changeCase("lower")],
  ["upper", changeCase("upper")],
  ["replace", replace],
  ["split", split],
  ["strip", trim],
  ["startswith", affixTest("startswith")],
  ["endswith", affixTest("endswith")],
  [
    "join",
    ({ value }, items) =>
      is("string", value) && is("list", items) && items!.element === "string"
        ? call("string", "join", value, items!)
        : undefined,
  ],
]);

/** Only strings have these methods, so an operand of unknown type must be a string. */
export const methods: ReadonlyMap<string, Translation> = new Map(
  [...stringMethods].map(([name, translate]): [string, Translation] => [
    name,
    (operand, ...args) =>
      translate(
        operand.value.type === "any" ? { ...operand, value: { ...operand.value, type: "string" } } : operand,
        ...args,
      ),
  ]),
);

const typeTest =
  (...types: readonly StaticType[]): Translation =>
  ({ value }) =>
    value.type === "any" || value.nullable ? undefined : literal(types.includes(value.type));

/** Translates a pattern without special characters. */
const patternTest =
  (name: string): Translation =>
  ({ value }, pattern, ...rest) =>
    rest.length === 0 && is("string", value) && /^[\w/ :=@,-]+$/.test(String(literalValue(pattern) ?? ""))
      ? call("bool", name, value, pattern!)
      : undefined;

export const tests: ReadonlyMap<string, Translation> = new Map<string, Translation>([
  [
    "truthy",
    (operand, ...args) => (args.length === 0 ? toCondition({ ...operand, presumed: undefined }) : undefined),
  ],
  ["none", ({ value }) => equals(value, null)],
  ["string", typeTest("string")],
  ["number", typeTest("number", "bool")],
  ["boolean", typeTest("bool")],
  ["mapping", typeTest("map")],
  ["iterable", typeTest("string", "list", "map")],
  ["sequence", typeTest("string", "list", "map")],
  ["match", patternTest("startswith")],
  ["search", patternTest("strcontains")],
]);

/** Translates `==`. HCL's equality differs from Python's for collections, and between booleans and numbers. */
export function testEquality(left: Binding, right: Binding): Expr | undefined {
  const [a, b] = [left.value, right.value];
  if (is("list", a) && b.source === "[]") return equals(call("number", "length", a), 0);
  const types = [left, right].map(({ value, presumed }) =>
    value.type === "any" && presumed === "bool" ? "bool" : value.type,
  );
  const isExact =
    types.includes("string") ||
    types.every((type) => type === "bool") ||
    (types.includes("number") && !types.includes("bool")) ||
    literalValue(b) === null;
  return isExact ? equals(a, b) : undefined;
}

/** Translates `in`. */
export function testMembership(
  { value: element }: Binding,
  { value: collection }: Binding,
): Expr | undefined {
  if (collection.nullable) return undefined;
  if (collection.type === "string")
    return is("string", element) ? call("bool", "strcontains", collection, element) : undefined;
  if (collection.type === "map")
    return is("string", element) ? hcl("bool")`contains(keys(${collection}), ${element})` : undefined;
  const isScalar = (type: StaticType | undefined) => type === "string" || type === "number";
  if (collection.type !== "list" || !(isScalar(element.type) || isScalar(collection.element)))
    return undefined;
  const { shape } = collection;
  return shape?.kind === "list" && literalValue(element) !== undefined
    ? or(...shape.items.map((item) => equals(item, element)))
    : call("bool", "contains", collection, element);
}
