import { applyPlugin, toShortName } from "../filters/apply-plugin.ts";
import { joinStrings, reserveList, reserveString, spend, stepCost } from "../python/budget.ts";
import { compare, contains, isEqual } from "../python/compare.ts";
import { noKeywords } from "../python/define-builtin.ts";
import { capture, fail, failUnsupported, Marker } from "../python/marker.ts";
import { getAttribute, getItem, getSlice, MutatingMethod } from "../python/members.ts";
import { asFloat } from "../python/numbers.ts";
import { calculate } from "../python/operators.ts";
import { toRepr, toText } from "../python/to-text.ts";
import {
  asInteger,
  asMapping,
  asString,
  createDict,
  createTuple,
  emptyUndefined,
  failType,
  isTruthy,
  type Keywords,
  listEntries,
  listItems,
  PythonObject,
  use,
  type Value,
} from "../python/value.ts";
import type { ArgumentList, CallExpression, ComparisonOperator, Expression } from "../syntax/syntax-tree.ts";

/** The surroundings of an expression. */
export interface Scope {
  readonly file: string;
  /** Returns the value of a local variable, a variable or a global function. */
  readonly resolve: (name: string) => Value | undefined;
  /** Ensures that the template works on its own copies of the variables, which it may modify. */
  readonly requireCopies: () => void;
  /** The subexpressions that MiniJinja has evaluated because they call macros. */
  readonly known?: ReadonlyMap<Expression, Value> | undefined;
}

/** A function that receives markers as arguments, instead of returning the first one. */
export class MarkerAwareFunction extends PythonObject {}

/**
 * Evaluates an expression with the semantics of Python and Ansible.
 * @throws {Marker} if an operator fails or uses a marker. A failed filter or call returns its marker instead.
 */
export function evaluate(node: Expression, scope: Scope): Value {
  try {
    spend(stepCost);
    const known = scope.known?.get(node);
    const value = known === undefined ? evaluateNode(node, scope) : known;
    if (value instanceof Marker) value.location ??= { file: scope.file, line: node.line };
    return value;
  } catch (error) {
    if (error instanceof Marker) error.location ??= { file: scope.file, line: node.line };
    throw error;
  }
}

function evaluateNode(node: Expression, scope: Scope): Value {
  const run = (child: Expression | undefined): Value => (child ? evaluate(child, scope) : null);
  switch (node.kind) {
    case "literal":
      return node.value;
    case "name":
      return orUndefined(scope.resolve(node.name), node);
    case "list":
      return node.items.map(run);
    case "tuple":
      return createTuple(node.items.map(run));
    case "dict":
      return createDict(node.entries.map(({ key, value }) => [run(key), run(value)]));
    case "attribute":
      return orUndefined(getAttribute(run(node.object), node.name), node);
    case "index":
      return orUndefined(getItem(run(node.object), run(node.index)), node);
    case "slice":
      return charge(getSlice(run(node.object), run(node.start), run(node.stop), run(node.step)));
    case "call":
      return charge(evaluateCall(node, scope));
    case "filter":
    case "test": {
      const operand = run(node.operand);
      const { args, keywords } = evaluateArguments(node, scope);
      // These filters detect shared lists and dictionaries, which must not depend on how the caller stores variables.
      if (/^to_(nice_)?yaml$/.test(toShortName(node.name))) scope.requireCopies();
      return charge(applyPlugin(node.kind, node.name, [operand, ...args], keywords));
    }
    case "spread":
      return run(node.operand);
    case "unary": {
      const operand = run(node.operand);
      if (node.operator === "not") return !isTruthy(operand);
      const number =
        typeof operand === "bigint" || typeof operand === "boolean" ? asInteger(operand) : asFloat(operand);
      return node.operator === "-" ? -number : number;
    }
    case "binary": {
      const left = run(node.left);
      if (node.operator === "and") return isTruthy(left) ? run(node.right) : left;
      if (node.operator === "or") return isTruthy(left) ? left : run(node.right);
      if (node.operator === "~") return joinStrings([left, run(node.right)].map(toText));
      return charge(calculate(node.operator, left, run(node.right)));
    }
    case "compare": {
      let left = run(node.left);
      for (const comparison of node.comparisons) {
        const right = run(comparison.right);
        if (!holds(comparison.operator, left, right)) return false;
        left = right;
      }
      return true;
    }
    case "conditional":
      if (isTruthy(run(node.condition))) return run(node.then);
      return node.otherwise ? run(node.otherwise) : emptyUndefined;
  }
}

function charge(value: Value): Value {
  if (typeof value === "string") reserveString(value.length);
  else if (Array.isArray(value)) reserveList(value.length);
  return value;
}

function holds(operator: ComparisonOperator, a: Value, b: Value): boolean {
  if (operator === "==" || operator === "!=") return isEqual(a, b) === (operator === "==");
  if (operator === "in" || operator === "not in") return contains(b, a) === (operator === "in");
  const order = compare(a, b);
  return operator === "<"
    ? order < 0
    : operator === "<="
      ? order <= 0
      : operator === ">"
        ? order > 0
        : order >= 0;
}

function orUndefined(value: Value | undefined, node: Expression): Value {
  if (value !== undefined) return value;
  const subject = node.kind === "name" ? `The variable "${node.name}"` : describe(node);
  return new Marker("undefined", `${subject} is undefined.`);
}

/** Describes a reference as the template spells it, so that the description contains no computed key. */
function describe(node: Expression): string {
  if (node.kind === "name") return node.name;
  if (node.kind === "literal") return toRepr(node.value);
  if (node.kind === "attribute") return `${describe(node.object)}.${node.name}`;
  return node.kind === "index" ? `${describe(node.object)}[${describe(node.index)}]` : "(...)";
}

/** Evaluates the arguments of a call, and expands `*list` and `**dict`. */
export function evaluateArguments(list: ArgumentList, scope: Scope): { args: Value[]; keywords: Keywords } {
  const args: Value[] = [];
  const entries: [string, Value][] = [];
  for (const node of list.args) {
    const value = evaluate(node, scope);
    if (node.kind !== "spread") args.push(value);
    else if (node.operator === "*") for (const item of listItems(value)) args.push(item);
    else for (const [key, item] of listEntries(asMapping(value))) entries.push([asString(key), item]);
  }
  const all = [
    ...list.keywords.map(({ name, value }) => [name, evaluate(value, scope)] as const),
    ...entries,
  ];
  const keywords = all.length > 0 ? new Map(all) : noKeywords;
  return keywords.size < all.length ? fail("A keyword argument is repeated.") : { args, keywords };
}

function evaluateCall(node: CallExpression, scope: Scope): Value {
  const callee = evaluate(node.callee, scope);
  const { args, keywords } = evaluateArguments(node, scope);
  return capture(() => {
    if (!(callee instanceof MarkerAwareFunction))
      for (const value of [...args, ...keywords.values()]) use(value);
    if (!(callee instanceof PythonObject)) return failType("a function", callee);
    if (callee.typeName === "Macro") failUnsupported("Calling a macro in this way", "Call it by its name.");
    if (callee instanceof MutatingMethod) scope.requireCopies();
    for (const value of args) if (typeof value === "string") spend(value.length / 16);
    return callee.call ? callee.call(args, keywords) : failType("a function", callee);
  });
}
