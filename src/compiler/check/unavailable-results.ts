/** @module Rejects references to results that are always null or turn out incomplete, such as a truncated `stdout`. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { type AttributeAccess, type Expression, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { dataSources } from "../../resources/index.ts";
import { displayName } from "../../values/step-name.ts";
import { stringType } from "../../values/type.ts";
import type { KindRegistry } from "../declare/declaration.ts";
import { parseGeneratedExpression } from "../lower/parse-generated-expression.ts";
import { rewriteExpression } from "../lower/rewrite-expression.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import type { Resource } from "../model.ts";
import {
  addLoopVariables,
  convertSplatToFor,
  findResource,
  type LoopVariableResources,
} from "./find-resource.ts";

/** The references to attributes, by resource address. */
export type ResultReferences = ReadonlyMap<string, readonly AttributeAccess[]>;

/** The attribute name that stands for a use of the whole object, for example as a local value or in `for_each`. */
const wholeObject = "*";

/** Returns the operands from which an expression only selects, or of which it only checks the keys or the presence. */
function listSelectedOperands(node: Expression, isInstance: boolean): readonly Expression[] {
  if (node.kind === "attributeAccess") return [node.object];
  if (node.kind === "binary") return [node.left, node.right];
  if (node.kind === "call") return isInstance || /^(length|keys|can)$/.test(node.name) ? node.args : [];
  if (node.kind === "for") return isInstance ? [node.value] : [];
  if (node.kind === "index") return [node.collection];
  if (node.kind === "splat") return [node.source];
  return node.kind === "parentheses" ? [node.inner] : node.kind === "meant" ? [node.written] : [];
}

/** Finds the attributes that expressions read, where their syntax shows the resource. */
export function findResultReferences(expressions: readonly Expression[]): ResultReferences {
  const found = new Map<string, AttributeAccess[]>();
  const selected = new Set<Expression>();
  const add = (address: string | undefined, node: AttributeAccess) =>
    address && found.getOrInsert(address, []).push(node);
  const search = (expression: Expression, outer: LoopVariableResources): void =>
    void rewriteExpression(expression, (node, bound) => {
      const loops =
        bound.size === 0
          ? outer
          : new Map([...outer, ...[...bound].map((name) => [name, undefined] as const)]);
      const whole = findResource(node, loops);
      if (whole && !selected.has(node)) add(whole, { ...(node as AttributeAccess), name: wholeObject });
      for (const operand of listSelectedOperands(node, whole !== undefined)) selected.add(operand);
      if (node.kind === "attributeAccess") add(findResource(node.object, loops), node);
      if (node.kind !== "for" && node.kind !== "splat") return undefined;
      const loop = node.kind === "for" ? node : convertSplatToFor(node);
      if (loop === undefined) return undefined;
      selected.add(loop.collection);
      search(loop.collection, loops);
      const inner = addLoopVariables(loop, loops);
      for (const part of [loop.key, loop.value, loop.condition]) if (part !== undefined) search(part, inner);
      return node;
    });
  for (const expression of expressions) search(expression, new Map());
  return found;
}

/** Returns an error for each reference to a result whose `availableIf` condition is false for literal settings. */
export const findUnavailableResults = (
  references: ResultReferences,
  resources: readonly Resource[],
  kinds: KindRegistry,
): readonly Diagnostic[] =>
  resources.flatMap(
    (one) => references.get(one.address)?.flatMap((node) => checkResult(node, one, kinds)) ?? [],
  );

/** Adds a postcondition to a step for each used result that may be `incomplete`. An unused result never fails. */
export function withResultChecks(
  step: Resource,
  references: ResultReferences,
  kinds: KindRegistry,
): Resource {
  const { address, mode, range, type, lifecycle } = step;
  const build = buildAt(range);
  const { attributes = {} } = (mode === "data" ? dataSources : kinds).get(type)?.schema ?? {};
  const used = new Set(references.get(address)?.map(({ name }) => name));
  const checks = (used.has(wholeObject) ? Object.keys(attributes) : [...used]).flatMap((name) => {
    const { incomplete, type: resultType } = attributes[name] ?? {};
    if (!incomplete) return [];
    const text = resultType === stringType ? `self.${name}` : `jsonencode(self.${name})`;
    const condition = `!can(regex("${incomplete.pattern}", ${text}))`;
    const message = `The "${name}" is used, but it is masked or incomplete. ${incomplete.advice}`;
    return build.block("postcondition", [
      build.attribute("condition", parseGeneratedExpression(condition, range)),
      build.attribute("error_message", parseGeneratedExpression(JSON.stringify(message), range)),
    ]);
  });
  return checks.length === 0
    ? step
    : { ...step, lifecycle: build.body([...(lifecycle?.items ?? []), ...checks]) };
}

/** The computed attributes that are not results from a host. */
const bookkeepingAttributes: ReadonlySet<string> = new Set(["id", "revision", "skipped", "applied"]);

/** Records which results of a step are used, so that the provider does not postpone the step without them (rule P10). */
export function withUsedResults(step: Resource, references: ResultReferences, kinds: KindRegistry): Resource {
  const { address, type, body, origin } = step;
  if (origin === undefined || type === "conn3x_facts") return step;
  const { attributes = {} } = kinds.get(type)?.schema ?? {};
  const isResult = (name: string): boolean =>
    attributes[name]?.computed === true && !bookkeepingAttributes.has(name) && !findAttribute(body, name);
  const used = new Set(references.get(address)?.map(({ name }) => name));
  const usedResults = used.has(wholeObject) ? [wholeObject] : [...used].filter(isResult).sort();
  return usedResults.length === 0 ? step : { ...step, origin: { ...origin, usedResults } };
}

function checkResult(
  { name, nameRange: range }: AttributeAccess,
  { type, mode, address, origin, body }: Resource,
  kinds: KindRegistry,
): readonly Diagnostic[] {
  const condition = (mode === "data" ? dataSources : kinds).get(type)?.schema.attributes[name]?.availableIf;
  if (condition === undefined) return [];
  const value = findAttribute(body, condition.setting)?.expression;
  if (value !== undefined && value.kind !== "keyword") return [];
  if ((value?.value === true) === condition.is) return [];
  return [
    errorDiagnostic(
      "unsupported-attribute",
      `Result "${name}" is not available`,
      `The "${name}" of ${displayName({ ...origin, address })} is always null, because "${condition.setting}" is ${condition.is ? "not set" : "set"}. ${condition.advice}`,
      { range },
    ),
  ];
}
