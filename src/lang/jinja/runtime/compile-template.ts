import { JinjaError } from "../jinja-error.ts";
import { spend } from "../python/budget.ts";
import { fail, failUnsupported, isUndefined, Marker } from "../python/marker.ts";
import { asString, createTuple, failType, isTruthy, type Value } from "../python/value.ts";
import {
  capturedName,
  type Expression,
  type MacroDefinition,
  type Statement,
  type Target,
} from "../syntax/syntax-tree.ts";
import {
  flattenStatements,
  listAssignedNames,
  listBoundNames,
  listExpressions,
  listNames,
  listTargetNames,
} from "../syntax/traversal.ts";
import { evaluate, passOn, type Scope } from "./evaluate.ts";
import { ExpressionCompiler, type MacroArguments } from "./expression-compiler.ts";
import { Namespace } from "./globals.ts";
import { toLocalName } from "./handle-table.ts";
import { Loop, unpack } from "./loop.ts";
import type { ConstantPool, ParsedTemplate, Variant } from "./program.ts";
import { listMentionedNames, listScopeNames, listShadowedNames, listUsedNames } from "./scopes.ts";

type StatementOf<Kind> = Extract<Statement, { kind: Kind }>;

/**
 * Translates a template to MiniJinja. The result has the same statements, but its values are handles, and its output is
 * a list of handles. Its operations and literal text are added to the pool.
 */
export function compileTemplate({ body, variant }: ParsedTemplate, pool: ConstantPool): string {
  return new TemplateCompiler(body, variant, pool).compile();
}

function tag(code: string): string {
  spend(code.length);
  return `{% ${code} %}`;
}

const assign = (name: string, code: string): string => tag(`set ${toLocalName(name)} = ${code}`);
const assignAll = (names: readonly string[], list: string): string =>
  names.map((name, i) => assign(name, `${list}[${i}]`)).join("");
const inScope = (code: string): string => tag("with") + code + tag("endwith");
const print = (code: string): string => `{{ ${code} }},`;

class TemplateCompiler {
  private readonly body: readonly Statement[];
  private readonly variant: Variant;
  private readonly pool: ConstantPool;
  private readonly expressions: ExpressionCompiler;
  /** All names that this template and its includers assign. A module also appears with a dot after its name. */
  private readonly locals: readonly string[];
  /** The names of the enclosing scopes, without the top level. */
  private enclosing: readonly string[] = [];
  /** The names that the enclosing scopes mention, with the top level. */
  private mentioned: readonly string[] = [];
  /** Whether output is discarded, because it follows `extends` outside a block. */
  private isDiscarding = false;

  constructor(body: readonly Statement[], variant: Variant, pool: ConstantPool) {
    this.body = body;
    this.variant = variant;
    this.pool = pool;
    const names = flattenStatements(body).flatMap((node) => [
      ...listAssignedNames(node),
      ...listBoundNames(node),
      ...(node.kind === "import" ? node.bindings.map(({ alias }) => `${alias}.`) : []),
    ]);
    this.locals = [...new Set([...(variant.context === "hidden" ? [] : variant.inherited), ...names])].sort();
    this.expressions = new ExpressionCompiler(pool, variant, new Set(this.locals));
  }

  compile(): string {
    const { context, inherited, origin } = this.variant;
    const used = new Set(listUsedNames(this.body));
    const hide = (name: string) => assign(name, "undefined");
    const wrap = (name: string) => {
      const local = toLocalName(name);
      const copy = this.expressions.emit(origin.line, [local], (run, [slot]) =>
        run.handles.add(passOn(run.handles.read(slot) ?? null, { run })),
      );
      return tag(`if ${local} is number`) + assign(name, copy) + tag("endif");
    };
    const prologue =
      context === "hidden"
        ? [...inherited, ...used].map(hide)
        : context === "wrapped"
          ? inherited.filter((name) => used.has(name)).map(wrap)
          : [];
    return prologue.join("") + this.compileScope(this.body, []);
  }

  private compileScope(body: readonly Statement[], names: readonly string[]): string {
    const { mentioned } = this;
    spend(mentioned.length * 4);
    const shadows = listShadowedNames(body, [...mentioned, ...names]).map((name) =>
      assign(name, this.expressions.emitUnassigned(name, body[0]!.line)),
    );
    this.mentioned = [...mentioned, ...names, ...listMentionedNames(body)];
    const code = shadows.join("") + this.compileBody(body);
    this.mentioned = mentioned;
    return code;
  }

  private compileBody(body: readonly Statement[]): string {
    return body.map((node) => this.compileStatement(node)).join("");
  }

  /** Compiles a body that has its own scope, in which `names` are bound. */
  private compileInner(
    body: readonly Statement[],
    names: readonly string[] = [],
    isCaptured = false,
  ): string {
    const { enclosing, isDiscarding } = this;
    this.enclosing = [...enclosing, ...names, ...listScopeNames(body)];
    this.isDiscarding &&= !isCaptured;
    const code = this.compileScope(body, names);
    [this.enclosing, this.isDiscarding] = [enclosing, isDiscarding];
    return code;
  }

  private capture(code: string): string {
    return tag(`set ${toLocalName(capturedName)}`) + inScope(code) + tag("endset");
  }

  private compileStatement(node: Statement): string {
    const { expressions } = this;
    if (this.isDiscarding && ["include", "call", "filter"].includes(node.kind))
      this.failUnsupported(
        `A "${node.kind}" tag outside the blocks of a template that extends another`,
        node.line,
      );
    switch (node.kind) {
      case "text":
        return this.isDiscarding ? "" : `-${this.pool.texts.push(node.text)},`;
      case "output":
        return this.isDiscarding ? "" : print(expressions.emitOutput(node.expression));
      case "if": {
        const { isDiscarding } = this;
        const branches = [...node.branches, { condition: undefined, body: node.otherwise }].map(
          ({ condition, body }, i) => {
            const opening = condition
              ? `${i === 0 ? "if" : "elif"} ${expressions.emitCondition(condition)}`
              : "else";
            const code = tag(opening) + this.compileBody(body);
            this.isDiscarding = isDiscarding;
            return code;
          },
        );
        return branches.join("") + tag("endif");
      }
      case "for":
        return this.compileFor(node);
      case "set":
        return (
          (node.body ? this.capture(this.compileInner(node.body, [], true)) : "") + this.compileSet(node)
        );
      case "filter":
        return this.capture(this.compileInner(node.body)) + print(expressions.emitValue(node.value));
      case "with": {
        // All values are evaluated before the first name is bound.
        const values = node.assignments.map(({ target, value }) => this.emitUnpacked(target, value));
        const bindings = node.assignments.map(({ target }, i) =>
          assignAll(listTargetNames(target), `t[${i}]`),
        );
        const body = this.compileInner(node.body, listBoundNames(node));
        return inScope(tag(`set t = [${values.join(",")}]`) + bindings.join("") + body);
      }
      case "macro":
        return tag(`macro ${toLocalName(node.name)}(a)`) + this.compileMacroBody(node) + tag("endmacro");
      case "call": {
        const call =
          tag(`call(a) ${expressions.emitCall(node.call)}`) + this.compileMacroBody(node) + tag("endcall");
        const output = expressions.emit(node.line, [toLocalName(capturedName)], (run, [slot]) =>
          /\d$/.test(String(slot))
            ? fail('A "call" tag must call a macro.')
            : run.handles.add(run.handles.read(slot) ?? null),
        );
        return this.capture(call) + print(output);
      }
      case "block":
        return this.compileBlock(node);
      case "extends": {
        if (this.enclosing.length > 0)
          this.failUnsupported('An "extends" tag inside another statement', node.line);
        this.isDiscarding = true;
        return tag(`extends ${this.emitTemplateName(node)}`);
      }
      case "include": {
        const name = this.emitTemplateName(node);
        return inScope(tag(`set t = ${name}`) + tag("if t") + tag("include t") + tag("endif"));
      }
      case "import":
        return this.compileImport(node);
    }
  }

  private emitUnpacked(target: Target, value: Expression): string {
    return this.expressions.emitScoped(value.line, [value], (scope, run) =>
      unpack(target, evaluate(value, scope)).map((item) => run.handles.add(item)),
    );
  }

  private compileSet(node: StatementOf<"set">): string {
    const { target, attribute, value } = node;
    if (attribute === undefined) {
      if (typeof target === "string") return assign(target, this.expressions.emitValue(value));
      return tag(`set t = ${this.emitUnpacked(target, value)}`) + assignAll(listTargetNames(target), "t");
    }
    const operands = listExpressions(node);
    const code = this.expressions.emitScoped(node.line, operands, (scope) => {
      const namespace = evaluate(operands[1]!, scope);
      if (!(namespace instanceof Namespace)) return failType("a namespace", namespace);
      namespace.attributes.set(attribute, evaluate(value, scope));
      return true;
    });
    return tag(`set t = ${code}`);
  }

  private compileFor(node: StatementOf<"for">): string {
    const { expressions } = this;
    const { target, condition, line } = node;
    if (condition && expressions.hasMacroCall(condition))
      this.failUnsupported("A macro call in the condition of a loop", line);
    const names = listTargetNames(target);
    const accepts = (item: Value, scope: Scope): boolean => {
      if (!condition) return true;
      const values = unpack(target, item);
      const resolve = (name: string) =>
        names.includes(name) ? values[names.lastIndexOf(name)] : scope.resolve(name);
      return isTruthy(evaluate(condition, { ...scope, resolve }));
    };
    const start = expressions.emitScoped(
      line,
      condition ? [condition] : [],
      (scope, { handles }, [items, parent]) => {
        const outer = handles.read(parent);
        const depth = outer instanceof Loop ? outer.depth + 1 : 0;
        return handles.add(new Loop(handles.read(items) ?? null, (item) => accepts(item, scope), depth));
      },
      node.isRecursive ? ["a", "parent"] : [expressions.emitValue(node.items)],
    );
    const withLoop = (execute: (loop: Loop, add: (value: Value) => number) => string | boolean | number[]) =>
      expressions.emit(line, ["l"], ({ handles }, [slot]) =>
        execute(handles.read(slot) as Loop, (value) => handles.add(value)),
      );
    // MiniJinja iterates over the characters of a string, which is the cheapest sequence to pass to it.
    const turns = withLoop((loop) => ".".repeat(loop.capacity));
    const next = withLoop((loop, add) => {
      const item = loop.next();
      return item !== undefined && unpack(target, item).map(add);
    });
    const isEmpty = withLoop((loop) =>
      loop.next() === undefined
        ? !loop.hasIterated
        : failUnsupported("Extending a list in a loop over that list"),
    );
    // Jinja2 defines `loop` only if the body needs it, which an included template can observe.
    const needsLoop =
      listUsedNames(node.body).includes("loop") ||
      flattenStatements(node.body).some((inner) => inner.kind === "block" && inner.isScoped);
    const body =
      assignAll(names, "t") +
      (needsLoop ? assign("loop", "l") : "") +
      this.compileInner(node.body, listBoundNames(node));
    const iteration = inScope(tag(`set t = ${next}`) + tag("if t") + body + tag("endif"));
    const otherwise = tag(`if ${isEmpty}`) + this.compileInner(node.otherwise) + tag("endif");
    const code = inScope(
      tag(`set l = ${start}`) + tag(`for turn in ${turns}`) + iteration + tag("endfor") + otherwise,
    );
    if (!node.isRecursive) return code;
    const macro = tag("macro recurse(a, parent)") + this.enclose([node]) + code + tag("endmacro");
    const call = expressions.emit(
      line,
      [`recurse(${expressions.emitValue(node.items)},none)`],
      ({ handles }, [slot]) => handles.add(handles.read(slot) ?? null),
    );
    return inScope(macro + print(call));
  }

  /**
   * Returns dead code that refers to the names that a macro's body needs. MiniJinja would not capture a name that the
   * body also assigns, or that only an included template uses.
   */
  private enclose(body: readonly Statement[], more: readonly string[] = []): string {
    const loadsTemplates = flattenStatements(body).some((node) => "template" in node);
    const names = new Set([...listUsedNames(body), ...more, ...(loadsTemplates ? this.locals : [])]);
    return tag(`if false and [${[...names].map(toLocalName).join(",")}]`) + tag("endif");
  }

  private compileMacroBody(node: StatementOf<"macro" | "call">): string {
    const { parameters, body, line } = node;
    const used = listUsedNames(body);
    const declared = parameters.map(({ name }) => name);
    const takes = (name: string) => used.includes(name) && !declared.includes(name);
    const bind = this.expressions.emit(line, ["a"], ({ handles }, [slot]) =>
      bindParameters(parameters, handles.read(slot) as MacroArguments, takes).map((value) =>
        value === undefined ? 0 : handles.add(value),
      ),
    );
    const defaults = parameters.map(({ name, fallback }, i) =>
      fallback ? assign(name, `t[${i}] or ${this.expressions.emitValue(fallback)}`) : "",
    );
    const special = ["varargs", "kwargs"].map((name, i) =>
      takes(name) ? assign(name, `t[${declared.length + i}]`) : "",
    );
    return [
      this.enclose(body, listNames(parameters.flatMap(({ fallback }) => fallback ?? []))),
      tag(`set t = ${bind}`),
      assignAll(declared, "t"),
      ...special,
      ...defaults,
      used.includes("caller") ? assign("caller", "caller") : "",
      this.compileInner(body, listBoundNames(node), true),
    ].join("");
  }

  private compileBlock(node: StatementOf<"block">): string {
    // MiniJinja shows a block all variables around it. Jinja2 shows it only those of the top level, unless it is scoped.
    const hidden = node.isScoped ? [] : this.enclosing;
    spend(hidden.length * this.locals.length);
    if (hidden.length > 0 && listScopeNames(this.body).some((name) => hidden.includes(name)))
      this.failUnsupported("A block inside a scope that redefines a top-level variable", node.line);
    // For the same reason, the parent's block must be rendered before this block assigns variables.
    const inner = flattenStatements(node.body);
    const isHoisted =
      listUsedNames(node.body).includes("super") &&
      inner.some((statement) => listAssignedNames(statement).length + listBoundNames(statement).length > 0) &&
      !inner.some((statement) => statement.kind === "block");
    const { mentioned } = this;
    const { superCall, unit } = this.expressions;
    this.expressions.unit = Symbol();
    this.mentioned = [];
    this.expressions.superCall = isHoisted ? "inherited" : "super()";
    const body =
      (isHoisted ? tag("set inherited = super()") : "") + this.compileInner(node.body, [capturedName], true);
    Object.assign(this.expressions, { superCall, unit });
    this.mentioned = mentioned;
    const block = tag(`block ${toLocalName(node.name)}`) + body + tag("endblock");
    return inScope(hidden.map((name) => assign(name, "undefined")).join("") + block);
  }

  private compileImport(node: StatementOf<"import">): string {
    const bindings = node.bindings.map(({ name, alias }) => {
      if (name === undefined) return assign(alias, "module");
      const missing = this.expressions.emit(node.line, [], (run) =>
        run.handles.add(new Marker("undefined", `The imported template does not define "${name}".`)),
      );
      return assign(alias, `module.${toLocalName(name)} or ${missing}`);
    });
    return tag(`import ${this.emitTemplateName(node)} as module`) + bindings.join("");
  }

  /** Returns the code for the name under which MiniJinja has a template, or for false if a missing one is ignored. */
  private emitTemplateName(statement: StatementOf<"extends" | "include" | "import">): string {
    const node = statement.template;
    const context = statement.kind === "extends" ? "shared" : statement.withContext ? "wrapped" : "hidden";
    const variant: Omit<Variant, "origin"> = {
      syntax: this.variant.syntax,
      literalBackslashes: false,
      inherited: this.locals,
      context,
      seesVariables: context !== "hidden" && this.variant.seesVariables,
    };
    return this.expressions.emitScoped(node.line, [node], (scope, run) => {
      const value = evaluate(node, scope);
      for (const candidate of Array.isArray(value) ? value.filter((item) => !isUndefined(item)) : [value]) {
        const name = run.load(asString(candidate), variant);
        if (name !== undefined) return name;
      }
      if (statement.kind === "include" && statement.ignoreMissing) return false;
      const subject =
        node.kind === "literal" ? `The template "${node.value}"` : "The template that this tag names";
      throw new Marker("file", `${subject} is not in the search path.`);
    });
  }

  private failUnsupported(feature: string, line: number): never {
    throw new JinjaError("unsupported", `${feature} is not supported.`, {
      file: this.variant.origin.file,
      line,
    });
  }
}

/** Returns the values of a macro's parameters, `varargs` and `kwargs`. A parameter that needs its default is undefined. */
function bindParameters(
  parameters: MacroDefinition["parameters"],
  { args, keywords }: MacroArguments,
  takes: (name: string) => boolean,
): (Value | undefined)[] {
  const rest = new Map(keywords);
  const values = parameters.map(({ name, fallback }, i) => {
    if (i < args.length) return args[i];
    const value = rest.get(name);
    if (rest.delete(name) || fallback) return value;
    return new Marker("undefined", `The macro's parameter "${name}" has no argument.`);
  });
  if (args.length > parameters.length && !takes("varargs"))
    fail("The macro is called with too many arguments.");
  if (rest.size > 0 && !takes("kwargs"))
    fail("The macro is called with an unknown or repeated keyword argument.");
  return [...values, createTuple(args.slice(parameters.length)), rest];
}
