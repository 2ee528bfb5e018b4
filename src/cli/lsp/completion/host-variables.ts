/** @module Finds the names in `host.vars` without evaluating the configuration. Values are never shown. */
import { literalKey, visitExpression } from "../../../compiler/index.ts";
import { type Block, type Expression, findAttribute } from "../../../lang/hcl/syntax-tree.ts";
import { readSegments } from "../navigation/occurrence.ts";
import { getName } from "./declarations.ts";
import type { Entry } from "./entry.ts";

/**
 * Returns the variables that any host of a circuit declares. The search follows local values, and the types and
 * defaults of variables. An inventory is not loaded, so the names that the circuit already uses are added.
 *
 * @param listDeclared returns the module's top-level blocks of one type
 */
export function listHostVariables(
  circuit: Block | undefined,
  listDeclared: (type: string) => readonly Block[],
): readonly Entry[] {
  if (circuit === undefined) return [];
  const findDefinitions = (node: Expression): readonly Expression[] => {
    const [root, { name = "" } = {}] = readSegments(node);
    const variables =
      root?.name === "var" ? listDeclared("variable").filter((one) => getName(one) === name) : [];
    return [
      ...(root?.name === "local" ? listDeclared("locals") : []).map(({ body }) => findAttribute(body, name)),
      ...variables.flatMap(({ body }) => [findAttribute(body, "type"), findAttribute(body, "default")]),
    ].flatMap((attribute) => attribute?.expression ?? []);
  };
  const hosts = findAttribute(circuit.body, "hosts")?.expression;
  const sources = new Set(hosts && [hosts]);
  const values: Expression[] = [];
  for (const source of sources)
    visitExpression(source, (node) => {
      for (const definition of findDefinitions(node)) sources.add(definition);
      for (const { key, value } of node.kind === "object" ? node.items : [])
        if (literalKey(key) === "vars") values.push(value);
    });
  const declared = describeKeys(values, findDefinitions);
  const used = circuit.file.text.slice(circuit.start, circuit.end).matchAll(/\bhost\.vars\.([\w-]+)/g);
  return [
    ...declared,
    ...[...used].map(([, name = ""]): Entry => ({ name, role: "value", notes: ["used in this circuit"] })),
  ];
}

/** Describes the keys of objects, including those in calls such as `merge(…)` and in types such as `object(…)`. */
function describeKeys(
  values: readonly Expression[],
  findDefinitions: (node: Expression) => readonly Expression[],
): readonly Entry[] {
  const parts = new Set(values);
  for (const part of parts) {
    const isWholeValue = readSegments(part).length === 2;
    for (const inner of part.kind === "call" ? part.args : isWholeValue ? findDefinitions(part) : [])
      parts.add(inner);
  }
  const items = [...parts].flatMap((part) => (part.kind === "object" ? part.items : []));
  return [...Map.groupBy(items, ({ key }) => literalKey(key) ?? "")].map(([name, own]) => ({
    name,
    role: "value",
    notes: ["host variable"],
    listMembers: () =>
      describeKeys(
        own.map(({ value }) => value),
        findDefinitions,
      ),
  }));
}
