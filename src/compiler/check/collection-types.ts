/** @module Reports a list or scalar in `hosts` or `for_each`. These arguments need keys to identify their instances. */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import type { CircuitDeclaration } from "../declare/declaration.ts";
import type { VariablesAndLocals } from "../hosts/infer-shape.ts";
import { isKnownString } from "../hosts/literal-expressions.ts";
import { memoiseLocalAnalysis } from "../hosts/local-value-analysis.ts";
import { describeLiteral } from "./literal-values.ts";

/** Functions whose result is always a list. */
const listFunctions: readonly string[] = [
  "chunklist",
  "compact",
  "concat",
  "distinct",
  "flatten",
  "keys",
  "range",
  "reverse",
  "slice",
  "sort",
  "split",
  "tolist",
  "values",
];

/** Functions whose result is always a set. */
const setFunctions: readonly string[] = ["setintersection", "setsubtract", "setunion", "toset"];

/**
 * Reports type errors that are visible at compile time: `hosts` must be a map, and `for_each` must be a map or a set.
 */
export function checkCollectionTypes(
  { hosts, steps, calls }: CircuitDeclaration,
  values: VariablesAndLocals,
  report: DiagnosticCallback,
): void {
  if (hosts !== undefined) checkHosts(hosts, values, report);
  for (const { forEach } of [...steps, ...calls])
    if (forEach !== undefined) checkForEach(forEach, values, report);
}

function checkHosts(hosts: Expression, values: VariablesAndLocals, report: DiagnosticCallback): void {
  const collection = inferCollectionType(hosts, values);
  const kind = describeScalar(hosts);
  if (collection !== undefined) {
    const advice =
      'The "hosts" argument must be a map keyed by host name, such as hosts = { web1 = "192.0.2.5" }. To convert a list of addresses, use { for address in [ … ] : address => address }.';
    report(
      errorDiagnostic("invalid-hosts", `"hosts" must be a map, not a ${collection}`, advice, {
        range: hosts,
      }),
    );
  } else if (kind !== undefined) {
    const advice =
      'The "hosts" argument maps host names to addresses, for example hosts = { web1 = "192.0.2.5" }.';
    report(errorDiagnostic("invalid-hosts", '"hosts" must be a map', advice, { range: hosts }));
  }
}

function checkForEach(forEach: Expression, values: VariablesAndLocals, report: DiagnosticCallback): void {
  const requirement =
    'The "for_each" argument must be a map or a set of strings. Its keys identify the instances.';
  const fail = (code: string, summary: string, detail: string, range: Expression): void =>
    report(errorDiagnostic(code, summary, detail, { range }));
  const kind = describeScalar(forEach);
  if (kind !== undefined) fail("invalid-for-each", `"for_each" cannot be ${kind}`, requirement, forEach);
  else if (inferCollectionType(forEach, values) === "list") {
    fail(
      "invalid-for-each",
      '"for_each" cannot be a list',
      `${requirement} Convert the list with toset(…).`,
      forEach,
    );
  }
  for (const item of getSetItems(forEach)) {
    const itemKind = describeLiteral(item);
    if (itemKind === "null" || itemKind === "a list" || itemKind === "an object") {
      fail("invalid-for-each", 'Invalid "for_each" key', `This key is ${itemKind}. ${requirement}`, item);
    }
  }
}

/**
 * Describes a value that is known to be a scalar, for example as `null` or `a string`. Returns undefined for other
 * values.
 */
function describeScalar(expression: Expression): string | undefined {
  if (isKnownString(expression)) return "a string";
  const kind = describeLiteral(expression);
  return kind === "a list" || kind === "an object" ? undefined : kind;
}

/** Returns the elements of a `toset([…])` expression, or an empty list for any other expression. */
function getSetItems(expression: Expression): readonly Expression[] {
  if (expression.kind === "parentheses") return getSetItems(expression.inner);
  if (expression.kind !== "call" || expression.name !== "toset") return [];
  const [list] = expression.args;
  return list?.kind === "tuple" ? list.items : [];
}

type CollectionType = "list" | "set";

/** Infers whether an expression is a list or a set. Returns undefined if it is neither, or if the type is unknown. */
function inferCollectionType(
  expression: Expression,
  { variables, locals }: VariablesAndLocals,
): CollectionType | undefined {
  const names: CollectionInferenceContext = {
    variables,
    ofLocal: memoiseLocalAnalysis(locals, (local) => inferFromExpression(local, names), undefined),
  };
  return inferFromExpression(expression, names);
}

interface CollectionInferenceContext extends Pick<VariablesAndLocals, "variables"> {
  ofLocal(name: string): CollectionType | undefined;
}

function inferFromExpression(
  expression: Expression,
  names: CollectionInferenceContext,
): CollectionType | undefined {
  switch (expression.kind) {
    case "parentheses":
      return inferFromExpression(expression.inner, names);
    case "tuple":
    case "splat":
      return "list";
    case "for":
      return expression.key === undefined ? "list" : undefined;
    case "call":
      if (setFunctions.includes(expression.name)) return "set";
      return listFunctions.includes(expression.name) ? "list" : undefined;
    case "conditional": {
      const then = inferFromExpression(expression.then, names);
      return inferFromExpression(expression.otherwise, names) === then ? then : undefined;
    }
    case "attributeAccess":
      return inferFromNamedValue(expression.object, expression.name, names);
    default:
      return undefined;
  }
}

/**
 * Infers the collection type of `var.NAME` from its type constraint or default, and of `local.NAME` from its
 * expression.
 */
function inferFromNamedValue(
  root: Expression,
  name: string,
  names: CollectionInferenceContext,
): CollectionType | undefined {
  if (root.kind !== "variable") return undefined;
  if (root.name === "var") {
    const variable = names.variables.get(name);
    if (variable?.type !== undefined) return inferFromTypeConstraint(variable.type);
    return variable?.default?.kind === "tuple" ? "list" : undefined;
  }
  return root.name === "local" ? names.ofLocal(name) : undefined;
}

function inferFromTypeConstraint(type: Expression): CollectionType | undefined {
  if (type.kind !== "call") return undefined;
  if (type.name === "set") return "set";
  return type.name === "list" || type.name === "tuple" ? "list" : undefined;
}
