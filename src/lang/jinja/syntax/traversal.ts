/** @module Lists the children of the nodes of a syntax tree. */
import type { ArgumentList, Expression, Statement, Target } from "./syntax-tree.ts";

/** Returns the expressions in an argument list. */
function listArguments({ args, keywords }: ArgumentList): Expression[] {
  return [...args, ...keywords.map(({ value }) => value)];
}

/** Returns the direct children of an expression, in the order of evaluation. */
function listSubexpressions(node: Expression): readonly Expression[] {
  switch (node.kind) {
    case "literal":
    case "name":
      return [];
    case "list":
    case "tuple":
      return node.items;
    case "dict":
      return node.entries.flatMap(({ key, value }) => [key, value]);
    case "attribute":
      return [node.object];
    case "index":
      return [node.object, node.index];
    case "slice":
      return [node.object, node.start, node.stop, node.step].filter((child) => child !== undefined);
    case "call":
      return [node.callee, ...listArguments(node)];
    case "filter":
    case "test":
      return [node.operand, ...listArguments(node)];
    case "spread":
    case "unary":
      return [node.operand];
    case "binary":
      return [node.left, node.right];
    case "compare":
      return [node.left, ...node.comparisons.map(({ right }) => right)];
    case "conditional":
      return [node.condition, node.then, node.otherwise].filter((child) => child !== undefined);
  }
}

/** Returns an expression and all its descendants. */
export function flattenExpression(root: Expression): Expression[] {
  const nodes = [root];
  for (const node of nodes) for (const child of listSubexpressions(node)) nodes.push(child);
  return nodes;
}

/** Returns the names that the expressions refer to, without duplicates. */
export function listNames(expressions: readonly Expression[]): string[] {
  const nodes = expressions.flatMap(flattenExpression);
  return [...new Set(nodes.flatMap((node) => (node.kind === "name" ? [node.name] : [])))];
}

/** Returns the expressions of a statement, without those in its body. */
export function listExpressions(node: Statement): Expression[] {
  switch (node.kind) {
    case "text":
    case "block":
      return [];
    case "output":
      return [node.expression];
    case "if":
      return node.branches.map(({ condition }) => condition);
    case "for":
      return node.condition ? [node.items, node.condition] : [node.items];
    case "set":
      if (node.attribute === undefined) return [node.value];
      return [node.value, { kind: "name", name: String(node.target), line: node.line }];
    case "filter":
      return [node.value];
    case "with":
      return node.assignments.map(({ value }) => value);
    case "macro":
    case "call":
      return [
        ...node.parameters.flatMap(({ fallback }) => fallback ?? []),
        ...(node.kind === "call" ? [node.call] : []),
      ];
    case "extends":
    case "include":
    case "import":
      return [node.template];
  }
}

/** Returns the statements and all statements that are nested in them. */
export function flattenStatements(body: readonly Statement[]): Statement[] {
  return body.flatMap((node) => [
    node,
    ...flattenStatements([
      ...(node.kind === "if" ? node.branches.flatMap((branch) => branch.body) : []),
      ...(("body" in node && node.body) || []),
      ...("otherwise" in node ? node.otherwise : []),
    ]),
  ]);
}

/** Returns the names in the target of an assignment. */
export function listTargetNames(target: Target): string[] {
  return typeof target === "string" ? [target] : target.flatMap(listTargetNames);
}

/** Returns the names that a statement assigns in the scope that contains it. */
export function listAssignedNames(node: Statement): string[] {
  if (node.kind === "set" && node.attribute === undefined) return listTargetNames(node.target);
  if (node.kind === "macro") return [node.name];
  return node.kind === "import" ? node.bindings.map(({ alias }) => alias) : [];
}

/** Returns the names that a statement binds for its own body. */
export function listBoundNames(node: Statement): string[] {
  if (node.kind === "for") return [...listTargetNames(node.target), "loop"];
  if (node.kind === "with") return node.assignments.flatMap(({ target }) => listTargetNames(target));
  if (node.kind !== "macro" && node.kind !== "call") return [];
  return [...node.parameters.map(({ name }) => name), "varargs", "kwargs", "caller"];
}
