import { applyPlugin, toShortName } from "../filters/apply-plugin.ts";
import type { JinjaLocation } from "../jinja-error.ts";
import { joinStrings, reserveList, reserveString, spend, stepCost } from "../python/budget.ts";
import { compare, contains, isEqual } from "../python/compare.ts";
import { noKeywords } from "../python/define-builtin.ts";
import { isLiteral, markLiteral } from "../python/literal-containers.ts";
import { capture, fail, Marker } from "../python/marker.ts";
import { getAttribute, getItem, getSlice, MutatingMethod } from "../python/members.ts";
import { asFloat } from "../python/numbers.ts";
import { calculate } from "../python/operators.ts";
import { toRepr, toText } from "../python/to-text.ts";
import {
  asInteger,
  asMapping,
  asString,
  type Builtin,
  createDict,
  createTuple,
  emptyUndefined,
  failType,
  isList,
  isTruthy,
  type Keywords,
  listEntries,
  listItems,
  PythonObject,
  use,
  type Value,
} from "../python/value.ts";
import { isTemplate } from "../syntax/syntax-options.ts";
import type { ArgumentList, CallExpression, ComparisonOperator, Expression } from "../syntax/syntax-tree.ts";
import { flattenExpression } from "../syntax/traversal.ts";
import { passOn, type Scope } from "./scope.ts";

/** `lookup` or `query`. Ansible evaluates a string literal in their arguments as a template. */
export class LookupFunction extends PythonObject {
  readonly renderLiteral: (source: string, origin: JinjaLocation) => Value;

  constructor(call: Builtin, renderLiteral: LookupFunction["renderLiteral"]) {
    super("function", undefined, call);
    this.renderLiteral = renderLiteral;
  }
}

/**
 * Evaluates an expression with the semantics of Python and Ansible.
 * @throws {Marker} if an operator fails or uses a marker. A failed filter or call returns its marker instead.
 */
export function evaluate(node: Expression, scope: Scope): Value {
  try {
    spend(stepCost);
    const value = evaluateNode(node, scope);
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
      return markLiteral(node.items.map(run));
    case "tuple":
      return createTuple(node.items.map(run));
    case "dict":
      return markLiteral(createDict(node.entries.map(({ key, value }) => [run(key), run(value)])));
    case "attribute":
      return orUndefined(getAttribute(run(node.object), node.name), node);
    case "index":
      return orUndefined(getItem(run(node.object), run(node.index)), node);
    case "slice": {
      const object = run(node.object);
      const part = charge(getSlice(object, run(node.start), run(node.stop), run(node.step)));
      return isLiteral(object) ? markLiteral(part) : part;
    }
    case "call":
      return charge(evaluateCall(node, scope));
    case "filter":
    case "test": {
      const operand = passOn(run(node.operand), scope);
      const { args, keywords } = evaluateArguments(node, scope);
      // These filters detect shared lists and dictionaries, which must not depend on how the caller stores variables.
      if (/^to_(nice_)?yaml$/.test(toShortName(node.name))) scope.context.run.requireCopies();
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
      const right = run(node.right);
      if (node.operator === "~") return joinStrings([left, right].map(toText));
      if ([left, right].every((operand) => !isList(operand) || isLiteral(operand)))
        return markLiteral(charge(calculate(node.operator, left, right)));
      return charge(calculate(node.operator, passOn(left, scope), passOn(right, scope)));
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
function evaluateArguments(list: ArgumentList, scope: Scope): { args: Value[]; keywords: Keywords } {
  const args: Value[] = [];
  const entries: [string, Value][] = [];
  for (const node of list.args) {
    const value = passOn(evaluate(node, scope), scope);
    if (node.kind !== "spread") args.push(value);
    else if (node.operator === "*") for (const item of listItems(value)) args.push(item);
    else for (const [key, item] of listEntries(asMapping(value))) entries.push([asString(key), item]);
  }
  const all = [
    ...list.keywords.map(({ name, value }) => [name, passOn(evaluate(value, scope), scope)] as const),
    ...entries,
  ];
  const keywords = all.length > 0 ? new Map(all) : noKeywords;
  return keywords.size < all.length ? fail("A keyword argument is repeated.") : { args, keywords };
}

function evaluateCall(node: CallExpression, scope: Scope): Value {
  const callee = evaluate(node.callee, scope);
  const { args, keywords } = evaluateArguments(node, scope);
  return capture(() => {
    if (callee instanceof LookupFunction) {
      const literals = new Set(
        node.args.flatMap(flattenExpression).map((part) => part.kind === "literal" && part.value),
      );
      const render = (term: Value): Value => {
        spend(1);
        if (isList(term)) return term.map(render);
        const isEmbedded = typeof term === "string" && literals.has(term) && isTemplate(term);
        return isEmbedded ? callee.renderLiteral(term, { file: scope.file, line: node.line }) : term;
      };
      return callee.call!(args.map(render), keywords);
    }
    // Only a macro accepts undefined arguments.
    if (!(callee instanceof PythonObject && callee.typeName === "Macro"))
      for (const value of [...args, ...keywords.values()])
        spend(typeof use(value) === "string" ? String(value).length / 16 : 1);
    if (!(callee instanceof PythonObject) || !callee.call) return failType("a function", callee);
    if (callee instanceof MutatingMethod) scope.context.run.requireCopies();
    const result = callee.call(args, keywords);
    // These methods return a new container, whose items may be literals.
    const isNew = node.callee.kind === "attribute" && ["copy", "items", "values"].includes(node.callee.name);
    return passOn(isNew ? markLiteral(result) : result, scope);
  });
}
