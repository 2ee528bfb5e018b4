/**
 * @module Formats expressions for OpenTofu's JSON format, as either a constant value or a list of references.
 * Source: https://opentofu.org/docs/internals/json-format/#expression-representation, and the output of
 * `tofu show -json`.
 */
import { evaluate } from "../../lang/eval/evaluate.ts";
import { type ExpressionReference, findReferences } from "../../lang/eval/references.ts";
import { createScope } from "../../lang/eval/scope.ts";
import type { Expression, HclBody } from "../../lang/hcl/syntax-tree.ts";
import { withKey } from "../../values/address.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import type { PathStep } from "../../values/path.ts";
import type { BlockSchema } from "../../values/schema/schema.ts";
import { arrayJson, exactJson, objectJson, plainJson } from "./exact-json.ts";

/**
 * Formats an expression as the `constant_value` and `references` fields of a JSON plan. As in OpenTofu, a function call
 * does not count as a constant.
 */
export function expressionJson(expression: Expression): string {
  const named = findReferences(expression).flatMap(listReferencePrefixes);
  return objectJson({
    constant_value: constantJson(expression),
    references: named.length === 0 ? undefined : plainJson(named),
  });
}

function constantJson(expression: Expression): string | undefined {
  const { value, diagnostics } = evaluate(expression, createScope({}));
  return diagnostics.length > 0 || !isWhollyKnown(value) ? undefined : exactJson(value);
}

/**
 * Formats the arguments and nested blocks of a body as a JSON object. Items that are not in the schema, including
 * `dynamic` blocks, are omitted.
 */
export function bodyJson(body: HclBody, schema: BlockSchema): string {
  const members: Record<string, string> = {};
  const repeated = new Map<string, string[]>();
  for (const item of body.items) {
    if (item.kind === "attribute") {
      if (item.name in schema.attributes || item.name in schema.blocks)
        members[item.name] = expressionJson(item.expression);
      continue;
    }
    const block = schema.blocks[item.type];
    if (block === undefined) continue;
    const text = bodyJson(item.body, block);
    if (!isRepeated(block)) members[item.type] = text;
    else repeated.getOrInsert(item.type, []).push(text);
  }
  for (const [type, texts] of repeated) members[type] = arrayJson(texts);
  return objectJson(members);
}

const isRepeated = ({ repeated }: BlockSchema & { readonly repeated?: boolean }): boolean =>
  repeated === true;

/** Returns a reference and its prefixes. For example, `a.b["c"].d` yields `a.b["c"].d`, `a.b["c"]` and `a.b`. */
function listReferencePrefixes({ root, steps }: ExpressionReference): readonly string[] {
  const { subject, rest, containers } = splitReference(root, steps);
  const inside = rest.map((_, i) => rest.slice(0, rest.length - i).reduce(appendStep, subject));
  return [...inside, subject, ...containers];
}

interface ParsedExpressionReference {
  /** The address that the reference points to, such as `var.a`, `a.b["c"]` or `module.m.out`. */
  readonly subject: string;
  /** The attribute and index accesses after the address, such as `.d` in `a.b["c"].d`. */
  readonly rest: readonly PathStep[];
  /** The enclosing resource or module instance, if any, such as `a.b` for `a.b["c"]`. */
  readonly containers: readonly string[];
}

function splitReference(root: string, steps: readonly PathStep[]): ParsedExpressionReference {
  const [name, ...after] = steps;
  if (name === undefined) return { subject: root, rest: [], containers: [] };
  if (root === "data" || root === "ephemeral") return splitReference(appendStep(root, name), after);
  const first = appendStep(root, name);
  if (rootsWithoutInstances.has(root)) return { subject: first, rest: after, containers: [] };
  const key = getStepKey(after[0]);
  const one = withKey(first, key);
  const afterKey = key === undefined ? after : after.slice(1);
  const [output, ...read] = afterKey;
  if (root === "module" && output !== undefined)
    return { subject: appendStep(one, output), rest: read, containers: [one] };
  return { subject: one, rest: afterKey, containers: key === undefined ? [] : [first] };
}

/** The reference prefixes that never take an instance key. In `var.a[0]`, for example, `[0]` is an ordinary index. */
const rootsWithoutInstances = new Set(["var", "local", "each", "count", "path", "terraform", "tofu", "self"]);

const getStepKey = (step: PathStep | undefined): string | number | undefined =>
  step === undefined || "attribute" in step ? undefined : "index" in step ? step.index : step.key;

const appendStep = (before: string, step: PathStep): string =>
  "attribute" in step ? `${before}.${step.attribute}` : withKey(before, getStepKey(step));
