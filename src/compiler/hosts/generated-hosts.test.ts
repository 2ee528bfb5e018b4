/**
 * Checks that the inference of host settings never drops a setting. The oracle is the evaluated value of a generated
 * expression, to which the inference has no access.
 */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { evaluate } from "../../lang/eval/evaluate.ts";
import { createFunctionTable } from "../../lang/eval/functions/function-table.ts";
import { applyDefaults } from "../../lang/eval/optional-attribute-defaults.ts";
import { createScope } from "../../lang/eval/scope.ts";
import { parseTestExpression as parse } from "../../lang/eval/testing.ts";
import { parseTypeConstraint } from "../../lang/eval/type-constraint.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { convert, isConversionError } from "../../values/convert.ts";
import { toPlain } from "../../values/plain-data.ts";
import { objectValue, type Value } from "../../values/value.ts";
import { normaliseHosts } from "./hosts.ts";
import { inferAttributes, inferElementShape, inferShape } from "./infer-shape.ts";

const functions = createFunctionTable({ baseDirectory: "/nonexistent" });
const constant = (text: string): Value => evaluate(parse(text), createScope({}, functions)).value;

/** The depth of a value is 0 for a host, 1 for a map of hosts and 2 for a map of such maps. */
type Names = Readonly<Record<string, number>>;

const pair = (a: string, b = a) => `{ a = ${a}, b = ${b} }`;
const actual = pair('{ address = "v1", user = "set" }', '{ address = "v2", password = "set" }');
const hostType = 'object({ address = string, user = optional(string), host_id = optional(string, "id") })';
/** The depth, type and value of each variable. The value has settings that the default lacks. */
const variables: Readonly<Record<string, readonly [number, string | undefined, string]>> = {
  untyped: [1, undefined, actual],
  loose: [1, "object({ a = any, b = any })", actual],
  typed: [1, `map(${hostType})`, actual],
  strings: [1, "map(string)", pair('"s"')],
  nested: [
    2,
    `object({ a = map(${hostType}), b = optional(map(string), ${pair('"d"')}) })`,
    `{ a = ${actual} }`,
  ],
};
const variableValues = Object.entries(variables).map(([name, [, type = "any", text]]) => {
  const constraint = parseTypeConstraint(parse(type));
  const converted = convert(applyDefaults(constant(text), constraint.defaults), constraint.type);
  if (isConversionError(converted)) throw new Error(converted.error);
  return [name, converted.value] as const;
});
const roots = {
  var: objectValue({ ...Object.fromEntries(variableValues), key: constant('"b"') }),
  data: constant('{ external = { host = { result = { address = "r", become_user = "root" } } } }'),
  aws_instance: constant('{ web = { public_ip = "ip" } }'),
};

const literalHosts = [
  '"address"',
  '{ address = "h" }',
  '{ address = "h", user = "u" }',
  '{ "address" = "h", password = "p", proxy_jump = "j" }',
  '{ address = "h", (lower("HOST_KEY")) = "k" }',
  "aws_instance.web.public_ip",
  "data.external.host.result",
];
/** A loop variable may shadow a root, a key of the maps, another loop variable or a name like that of a resource type. */
const loopNames = ["a", "b", "each_host", "aws_instance", "data", "local", "var", "name", "host"];

const [positions] = await fc.sample(
  fc.noBias(fc.iterator(fc.noBias(fc.nat(9999)), { minLength: Infinity })),
  { numRuns: 1 },
);
const pick = <T>(choices: readonly T[]): T => choices[positions!.next().value! % choices.length]!;

/** @param names the depth of each reference in scope */
function generate(depth: number, size: number, names: Names): string {
  const part = (at = depth, inner = names) => generate(at, size - 1, inner);
  const references = Object.keys(names).filter((name) => names[name] === depth);
  const literal = () => (depth === 0 ? pick(literalHosts) : pair(part(depth - 1), part(depth - 1)));
  const reference = () => (references.length === 0 ? literal() : pick(references));
  if (size <= 0) return pick([literal, reference])();
  const [key, value] = [pick(["k", "a"]), pick(loopNames)];
  const filter = () => pick(["", ` if ${key} != "a"`, ` if ${key} != "c"`]);
  const outer = Object.entries(names).filter(([name]) => ![key, value].includes(name.split(".")[0]!));
  const inLoop = (more: Names = {}) => ({ ...Object.fromEntries(outer), ...more });
  const common = [
    literal,
    reference,
    () => `(${pick(["true", "false"])} ? ${part()} : ${part()})`,
    () => `merge(${part()}, ${depth === 0 ? '{ become_method = "su" }' : part()})`,
    () => `"\${${part()}}"`,
  ];
  const selections = [".a", ".b", '["a"]', '["b"]', "[var.key]", '[lower("A")]'].map(
    (step) => () => part(depth + 1) + step,
  );
  const maps = [
    () => `{ for ${key}, ${value} in ${part()} : ${key} => ${value}${filter()} }`,
    () => {
      const from = pick([1, 2]);
      const result = part(depth - 1, inLoop({ [value]: from - 1 }));
      return `{ for ${key}, ${value} in ${part(from)} : ${key} => ${result}${filter()} }`;
    },
    () => `{ for ${key} in ["a", "b"] : ${key} => ${part(depth, inLoop())}[${key}]${filter()} }`,
    () => `{ for ${key}, v in toset([${part(depth - 1)}]) : "a" => ${key} }`,
    () => `{ a = ${part(depth - 1)}, (${pick(['"b"', 'lower("A")', "var.key"])}) = ${part(depth - 1)} }`,
    () => `tomap(${part()})`,
    () => `merge([${part()}, ${part()}]...)`,
  ];
  return pick([...common, ...(depth < 2 ? selections : []), ...(depth > 0 ? maps : [])])();
}

const variableDepths = Object.fromEntries(
  Object.entries(variables).map(([name, [at]]) => [`var.${name}`, at]),
);

/** Generates an expression and two local values that it can refer to. */
const generateCase = (depth: number) => ({
  hosts: generate(1, 1, variableDepths),
  groups: generate(2, 1, variableDepths),
  text: generate(depth, 3, { ...variableDepths, "local.hosts": 1, "local.groups": 2 }),
});

/** Returns the generated cases that can be evaluated, each with its value. */
const listCases = (depth: number) =>
  Array.from({ length: 1000 }, () => generateCase(depth)).flatMap(({ text, ...written }) => {
    const locals = new Map(Object.entries(written).map(([name, one]) => [name, parse(one)]));
    const local = [...locals].flatMap(([name, one]) => {
      const { value, diagnostics } = evaluate(one, createScope(roots, functions));
      return diagnostics.length === 0 ? [[name, value] as const] : [];
    });
    const scope = createScope({ ...roots, local: objectValue(Object.fromEntries(local)) }, functions);
    const read = (expression: Expression) => {
      const { value, diagnostics } = evaluate(expression, scope);
      return diagnostics.length === 0 ? toPlain(value) : undefined;
    };
    const declared = Object.entries(variables).map(([name, [, type]]) => {
      const block = { sensitive: false, type: type === undefined ? undefined : parse(type) };
      return [name, { ...block, default: parse(pair('"default"')) }] as const;
    });
    const [expression, values] = [parse(text), { variables: new Map(declared), locals }];
    const [value, title] = [read(expression), `${text} with ${JSON.stringify(written)}`];
    return value === undefined ? [] : [{ expression, values, value, read, title }];
  });

const listSettings = (host: unknown): Record<string, unknown> =>
  Object.fromEntries(
    Object.entries(typeof host === "string" ? { address: host } : host!).filter(([, one]) => one !== null),
  );

it("keeps every setting of every host in a hosts expression", { timeout: 60_000 }, () => {
  const cases = listCases(1);
  for (const { expression, values, value, read, title } of cases) {
    const normalised = normaliseHosts(expression, values, () => undefined);
    const result = read(normalised.expression) as Record<string, object>;
    expect(Object.keys(result ?? {}).sort(), title).toEqual(Object.keys(value!).sort());
    for (const [name, host] of Object.entries(value!)) {
      const { name: _, vars, groups, address, ...settings } = listSettings(result[name]);
      // A resource attribute that turns out to be an object becomes the address, which the provider rejects.
      if (typeof address === "object" && title.includes("data.external"))
        expect(address, title).toEqual(host);
      else expect({ address, ...settings }, title).toEqual(listSettings(host));
      expect([...normalised.settings], title).toEqual(expect.arrayContaining(Object.keys(settings)));
    }
  }
  const inferred = cases.filter(({ expression, values }) => inferElementShape(expression, values));
  expect(inferred.length).toBeGreaterThan(100);
});

it("infers every attribute of a single host, as in ssh and run_on", { timeout: 60_000 }, () => {
  const inferred = listCases(0).filter(({ expression, values }) => inferAttributes(expression, values));
  for (const { expression, values, value, title } of inferred) {
    const { mayBeString, attributes } = inferShape(expression, values)!;
    if (typeof value === "string") expect(mayBeString, title).toBe(true);
    else expect([...attributes], title).toEqual(expect.arrayContaining(Object.keys(value!)));
  }
  expect(inferred.length).toBeGreaterThan(100);
});
