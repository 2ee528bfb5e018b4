import { findBuiltin } from "../python/define-builtin.ts";
import { wrapOutput } from "../python/literal-containers.ts";
import { Marker } from "../python/marker.ts";
import { methodTables } from "../python/members.ts";
import { isTruthy, type Keywords, PythonObject, type Value } from "../python/value.ts";
import type { CallExpression, Expression } from "../syntax/syntax-tree.ts";
import { listArguments, listNames, listSubexpressions } from "../syntax/traversal.ts";
import { evaluate, evaluateArguments, type Scope } from "./evaluate.ts";
import { isGlobal } from "./globals.ts";
import { toLocalName } from "./handle-table.ts";
import type { Slot } from "./minijinja.ts";
import type { ConstantPool, Operation, Run, Variant } from "./program.ts";

/** The arguments of a macro. They cross to MiniJinja as one handle, because it has no `varargs` and `kwargs`. */
export class MacroArguments extends PythonObject {
  readonly args: readonly Value[];
  readonly keywords: Keywords;

  constructor({ args, keywords }: { args: readonly Value[]; keywords: Keywords }) {
    super("arguments");
    this.args = args;
    this.keywords = keywords;
  }
}

/** The value of a local variable before its assignment. Blocks and other templates do not see such a variable. */
class Unassigned extends Marker {
  readonly unit: symbol;

  constructor(name: string, unit: symbol) {
    super("undefined", `The variable "${name}" is undefined here, because the template assigns it later.`);
    this.unit = unit;
  }
}

/**
 * Translates expressions to MiniJinja. An expression becomes one callback that receives the local variables it uses.
 * Only MiniJinja can call a macro, so an expression with such a call is split into a callback for each level above it.
 */
export class ExpressionCompiler {
  /** Replaces the call of `super()` in the current block. */
  superCall = "super()";
  /** Identifies the template, or the current block in it. */
  unit = Symbol();
  private readonly pool: ConstantPool;
  private readonly variant: Variant;
  private readonly locals: ReadonlySet<string>;
  private readonly macroCalls = new Map<Expression, boolean>();

  /** @param locals all names that the template or its includers assign */
  constructor(pool: ConstantPool, variant: Variant, locals: ReadonlySet<string>) {
    this.pool = pool;
    this.variant = variant;
    this.locals = locals;
  }

  /** Returns the code that calls an operation with the results of the code in `operands`. */
  emit(line: number, operands: readonly string[], execute: Operation["execute"]): string {
    const index =
      this.pool.operations.push({ location: { file: this.variant.origin.file, line }, execute }) - 1;
    return `${index}|c(${operands.join(",")})`;
  }

  /** Returns the code for an operation that needs a scope in which it can evaluate the given expressions. */
  emitScoped(
    line: number,
    expressions: readonly Expression[],
    execute: (scope: Scope, run: Run, extra: readonly Slot[]) => Slot,
    extra: readonly string[] = [],
  ): string {
    const split = expressions.filter((node) => this.hasMacroCall(node));
    const names = listNames(expressions.filter((node) => !this.hasMacroCall(node)));
    const operands = [...names.map(toLocalName), ...split.map((node) => this.emitSplit(node)), ...extra];
    const positions = new Map(names.map((name, i) => [name, i]));
    const { origin, seesVariables } = this.variant;
    const { unit } = this;
    return this.emit(line, operands, (run, slots) => {
      const read = (index: number) => run.handles.read(slots[index]);
      const scope: Scope = {
        file: origin.file,
        resolve: (name) => {
          const local = read(positions.get(name) ?? -1);
          const isHidden = local instanceof Unassigned && local.unit !== unit;
          return local === undefined || isHidden ? run.resolve(name, seesVariables) : local;
        },
        run,
        known:
          split.length > 0
            ? new Map(split.map((node, i) => [node, read(names.length + i) ?? null]))
            : undefined,
      };
      return execute(scope, run, slots.slice(names.length + split.length));
    });
  }

  /** Returns the code for the handle of an expression's value. */
  emitValue(node: Expression): string {
    return this.emitScoped(node.line, [node], (scope, run) => run.handles.add(evaluate(node, scope)));
  }

  /** Returns the code for the value of a local variable that is assigned later. */
  emitUnassigned(name: string, line: number): string {
    const { unit } = this;
    return this.emit(line, [], (run) => run.handles.add(new Unassigned(name, unit)));
  }

  /** Returns the code that outputs an expression. */
  emitOutput(node: Expression): string {
    return this.emitScoped(node.line, [node], (scope, run) =>
      run.handles.add(wrapOutput(evaluate(node, scope))),
    );
  }

  /** Returns the code for the truth of an expression. */
  emitCondition(node: Expression): string {
    return this.emitScoped(node.line, [node], (scope) => isTruthy(evaluate(node, scope)));
  }

  /** Returns the code for a call. If the callee turns out not to be a macro, the callback makes the call itself. */
  emitCall(node: CallExpression, callee = this.findMacro(node) ?? "undefined"): string {
    const call = this.emitScoped(
      node.line,
      listSubexpressions(node),
      (scope, run, [isMacro]) =>
        run.handles.add(isMacro ? new MacroArguments(evaluateArguments(node, scope)) : evaluate(node, scope)),
      [`${callee} is mapping`],
    );
    return `(${callee} if ${callee} is mapping else identity)(${call})`;
  }

  /** Returns whether an expression contains a call that may be the call of a macro. */
  hasMacroCall(node: Expression): boolean {
    let result = this.macroCalls.get(node);
    if (result === undefined) {
      const isCall = node.kind === "call" && this.findMacro(node) !== undefined;
      result = isCall || listSubexpressions(node).some((child) => this.hasMacroCall(child));
      this.macroCalls.set(node, result);
    }
    return result;
  }

  /** Returns the code for the callee if it may be a macro, which is either `name` or `module.name`. */
  private findMacro({ callee }: CallExpression): string | undefined {
    if (callee.kind === "name")
      return isGlobal(callee.name) && !this.locals.has(callee.name) ? undefined : toLocalName(callee.name);
    if (callee.kind !== "attribute" || callee.object.kind !== "name") return undefined;
    const isMethod = Object.values(methodTables).some((table) => findBuiltin(table, callee.name));
    if (callee.object.name !== "self" && isMethod && !this.locals.has(`${callee.object.name}.`))
      return undefined;
    return `${toLocalName(callee.object.name)}.${toLocalName(callee.name)}`;
  }

  /** Returns the code for an expression that contains a macro call. Its result is a handle or captured output. */
  private emitSplit(node: Expression): string {
    if (node.kind === "call" && this.findMacro(node) !== undefined) return this.emitMacroCall(node);
    if (node.kind === "conditional") {
      const otherwise = node.otherwise ?? {
        ...node,
        condition: falseAt(node.line),
        then: falseAt(node.line),
      };
      return `(${this.emitValue(node.then)} if ${this.emitCondition(node.condition)} else ${this.emitValue(otherwise)})`;
    }
    if (node.kind === "binary" && (node.operator === "and" || node.operator === "or")) {
      const needsRight = this.emitScoped(node.line, [node.left], (scope, run) => {
        const left = evaluate(node.left, scope);
        run.lastTested = run.handles.add(left);
        return isTruthy(left) === (node.operator === "and");
      });
      return `(${this.emitValue(node.right)} if ${needsRight} else ${this.emit(node.line, [], (run) => run.lastTested)})`;
    }
    return this.emitScoped(node.line, listSubexpressions(node), (scope, run) =>
      run.handles.add(evaluate(node, scope)),
    );
  }

  private emitMacroCall(node: CallExpression): string {
    const { callee } = node;
    if (listArguments(node).length === 0) {
      if (callee.kind === "name" && callee.name === "super") return this.superCall;
      if (callee.kind === "attribute" && callee.object.kind === "name" && callee.object.name === "self")
        return `self.${toLocalName(callee.name)}()`;
    }
    if (callee.kind !== "name" || callee.name !== "loop") return this.emitCall(node);
    // A recursive loop is compiled to the macro `recurse`, which also receives the enclosing loop.
    const items = this.emitValue(node.args[0] ?? falseAt(node.line));
    return `recurse(${items},${toLocalName("loop")})`;
  }
}

const falseAt = (line: number): Expression => ({ kind: "literal", value: false, line });
