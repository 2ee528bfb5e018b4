/** @module Runs the statements of a template, with the effects of the Python code that Jinja2 generates for them. */
import { failLimit, spend, stepCost } from "../python/budget.ts";
import { wrapOutput } from "../python/literal-containers.ts";
import { fail, isSensitive, isUndefined, Marker, toMarker } from "../python/marker.ts";
import { asString, failType, isTruthy, PythonObject, type Value } from "../python/value.ts";
import { capturedName, type Expression, type Statement } from "../syntax/syntax-tree.ts";
import { evaluate } from "./evaluate.ts";
import { Namespace } from "./globals.ts";
import { Loop } from "./loop.ts";
import { createMacro } from "./macro.ts";
import { concatenate } from "./output.ts";
import { type Context, createContext, Scope } from "./scope.ts";
import type { Section, Template } from "./template-cache.ts";

type StatementOf<Kind> = Extract<Statement, { kind: Kind }>;

/** Ends a recursion before the stack overflows, which could happen in the caller's resolver. */
const maxDepth = 200;

/**
 * Runs a template and the templates that it extends, and appends the values that they output.
 * @throws {Marker} if a statement fails
 */
export function runTemplate(template: Template, context: Context, output: Value[]): void {
  addBlocks(template, context);
  for (let next: Template | undefined = template, count = 0; next; count++) {
    if (count >= maxDepth) failLimit("Templates extend each other in a loop.");
    const scope = openSection(next, context);
    scope.isTopLevel = true;
    runScope(scope, output);
    next = scope.base;
  }
}

function runScope(scope: Scope, output: Value[]): void {
  const { run } = scope.context;
  if (run.depth >= maxDepth)
    failLimit("Macros, loops or templates call each other endlessly, or too deeply.");
  run.depth++;
  try {
    runStatements(scope.body, scope, output);
  } finally {
    run.depth--;
  }
}

/** Runs the body of a scope, and returns its output as one value. */
function renderScope(scope: Scope): Value {
  const output: Value[] = [];
  runScope(scope, output);
  return concatenate(output);
}

function runStatements(body: readonly Statement[], scope: Scope, output: Value[]): void {
  for (const node of body) {
    try {
      spend(stepCost);
      runStatement(node, scope, output);
    } catch (thrown) {
      const error = toMarker(thrown);
      if (error instanceof Marker) error.location ??= { file: scope.file, line: node.line };
      throw error;
    }
  }
}

function runStatement(node: Statement, scope: Scope, output: Value[]): void {
  switch (node.kind) {
    case "text":
      if (!scope.base) output.push(node.text);
      break;
    case "output":
      if (!scope.base) output.push(wrapOutput(evaluateValue(node.expression, scope)));
      break;
    case "if": {
      const branch = node.branches.find(({ condition }) => isTruthy(evaluate(condition, scope)));
      runStatements(branch?.body ?? node.otherwise, scope, output);
      break;
    }
    case "for":
      if (node.isRecursive) output.push(renderLoop(node, evaluate(node.items, scope), 0, scope));
      else runLoop(node, evaluate(node.items, scope), 0, scope, output);
      break;
    case "set":
      runSet(node, scope);
      break;
    case "filter":
      output.push(filterOutput(node.value, scope.enter(node.body)));
      break;
    case "with": {
      const inner = scope.enter(node.body);
      for (const { target, value } of node.assignments) inner.assign(target, evaluate(value, scope));
      runScope(inner, output);
      break;
    }
    case "macro":
      scope.assign(node.name, createMacro(node, scope, renderScope));
      break;
    case "call":
      output.push(renderCall(node, scope));
      break;
    case "block":
      if (!(scope.isTopLevel && scope.base)) runBlock(node, scope, output);
      break;
    case "extends":
      if (!scope.isTopLevel || scope.base)
        fail('A template can have only one "extends" tag, at its top level.');
      scope.base = findTemplate(node.template, scope) ?? failMissing(node.template);
      addBlocks(scope.base, scope.context);
      break;
    case "include": {
      const template = findTemplate(node.template, scope);
      if (template) runTemplate(template, chooseContext(node, scope), output);
      else if (!node.ignoreMissing) failMissing(node.template);
      break;
    }
    case "import":
      runImport(node, scope);
  }
}

/** Evaluates an expression that is output or assigned. If it uses a withheld secret, its value is a secret too. */
function evaluateValue(expression: Expression, scope: Scope): Value {
  try {
    return evaluate(expression, scope);
  } catch (error) {
    if (isSensitive(error)) return error;
    throw error;
  }
}

function runLoop(node: StatementOf<"for">, items: Value, depth: number, scope: Scope, output: Value[]): void {
  const accepts = (item: Value): boolean => {
    if (!node.condition) return true;
    const inner = scope.enter();
    inner.assign(node.target, item);
    return isTruthy(evaluate(node.condition, inner));
  };
  scope.chargeRetention();
  const loop = new Loop(items, accepts, depth, (children) =>
    node.isRecursive
      ? renderLoop(node, children, depth + 1, scope)
      : fail('Only a "recursive" loop can be called.'),
  );
  for (let item = loop.next(); item !== undefined; item = loop.next()) {
    const inner = scope.enter(node.body);
    inner.assign(node.target, item);
    // An included template can observe whether `loop` is defined.
    if (node.isRecursive || inner.names.used.has("loop")) inner.assign("loop", loop);
    runScope(inner, output);
  }
  if (!loop.hasIterated) runScope(scope.enter(node.otherwise), output);
}

function renderLoop(node: StatementOf<"for">, items: Value, depth: number, scope: Scope): Value {
  const output: Value[] = [];
  runLoop(node, items, depth, scope, output);
  return concatenate(output);
}

function runSet({ target, attribute, value, body, line }: StatementOf<"set">, scope: Scope): void {
  const inner = body && scope.enter(body);
  if (inner) inner.base = undefined;
  const result = inner ? filterOutput(value, inner) : evaluateValue(value, scope);
  if (attribute === undefined) scope.assign(target, result);
  else {
    const namespace = evaluate({ kind: "name", name: String(target), line }, scope);
    if (!(namespace instanceof Namespace)) failType("a namespace", namespace);
    namespace.attributes.set(attribute, result);
  }
}

/** Runs the body of a filter block or a set block, and applies the block's filters to the output. */
function filterOutput(filters: Expression, scope: Scope): Value {
  scope.assign(capturedName, renderScope(scope));
  return evaluate(filters, scope);
}

/** Passes the body of a call block to its macro as the keyword argument `caller`. */
function renderCall(node: StatementOf<"call">, scope: Scope): Value {
  const inner = scope.enter();
  inner.assign(capturedName, createMacro(node, scope, renderScope));
  const value: Expression = { kind: "name", name: capturedName, line: node.line };
  return evaluate({ ...node.call, keywords: [...node.call.keywords, { name: "caller", value }] }, inner);
}

function addBlocks(template: Template, { blocks }: Context): void {
  spend(template.blocks.size * 4 * stepCost);
  for (const [name, block] of template.blocks) blocks.set(name, [...(blocks.get(name) ?? []), block]);
}

function runBlock({ name, isScoped }: StatementOf<"block">, scope: Scope, output: Value[]): void {
  const { blocks } = scope.context;
  const [block, ...overridden] = blocks.get(name)!;
  const context = isScoped ? { ...scope.deriveContext(), blocks } : scope.context;
  runScope(openSection(block!, context, overridden), output);
}

/** Returns the outermost scope of a template, or of a block that overrides the given definitions. */
function openSection(section: Section, context: Context, overridden?: readonly Section[]): Scope {
  const scope = new Scope(section, context);
  if (scope.names.used.has("self")) {
    const findBlock = (name: string) => referToBlock(context.blocks.get(name) ?? [], context);
    scope.assign("self", new PythonObject("TemplateReference", findBlock));
  }
  if (overridden && scope.names.used.has("super")) scope.assign("super", referToBlock(overridden, context));
  return scope;
}

/** Returns the value of `super` or `self.NAME`, which renders the first of a block's definitions. */
function referToBlock([block, ...overridden]: readonly Section[], context: Context): Value {
  if (!block) return new Marker("undefined", 'The block that "super" or "self" refers to does not exist.');
  return new PythonObject(
    "BlockReference",
    (name) => (name === "super" ? referToBlock(overridden, context) : undefined),
    () => renderScope(openSection(block, context, overridden)),
  );
}

function runImport(node: StatementOf<"import">, scope: Scope): void {
  const context = chooseContext(node, scope);
  runTemplate(findTemplate(node.template, scope) ?? failMissing(node.template), context, []);
  const module = new PythonObject("TemplateModule", (name) => {
    const variable = context.variables.get(name);
    return variable?.isExported && !name.startsWith("_") ? variable.value : undefined;
  });
  for (const { name, alias } of node.bindings) {
    const value = name === undefined ? module : module.getAttribute(name);
    const reason = `The imported template does not define "${name}".`;
    scope.assign(alias, value === undefined ? new Marker("undefined", reason) : value, false);
  }
}

const chooseContext = ({ withContext }: StatementOf<"include" | "import">, scope: Scope): Context =>
  withContext ? scope.deriveContext() : createContext(scope.context.run, () => undefined);

/** Loads the template that an expression names, or the first existing one in a list. */
function findTemplate(name: Expression, scope: Scope): Template | undefined {
  const value = evaluate(name, scope);
  for (const candidate of Array.isArray(value) ? value.filter((item) => !isUndefined(item)) : [value]) {
    const template = scope.context.run.load(asString(candidate));
    if (template) return template;
  }
  return undefined;
}

function failMissing(name: Expression): never {
  const subject =
    name.kind === "literal" ? `The template "${name.value}"` : "The template that this tag names";
  throw new Marker("file", `${subject} is not in the search path.`);
}
