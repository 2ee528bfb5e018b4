import type { JinjaLocation } from "../jinja-error.ts";
import { spend, stepCost, withBudget } from "../python/budget.ts";
import { findBuiltin } from "../python/define-builtin.ts";
import { wrapOutput } from "../python/literal-containers.ts";
import { capture, Marker } from "../python/marker.ts";
import { clearMarkup } from "../python/markup.ts";
import { copyValue, type Value } from "../python/value.ts";
import { defaultSyntax, isTemplate, readHeader, type SyntaxOptions } from "../syntax/syntax-options.ts";
import { evaluate, LookupFunction, type Scope } from "./evaluate.ts";
import { globals, lookupFunctions } from "./globals.ts";
import { HandleTable } from "./handle-table.ts";
import { type LookupContext, runLookup } from "./lookups.ts";
import { Engine, type MiniJinjaTemplate, type Slot } from "./minijinja.ts";
import { concatenate, restoreNewlines } from "./output.ts";
import type { Run, Variant } from "./program.ts";
import type { SearchPath } from "./search-path.ts";
import { type CachedTemplate, getCompiled, getTemplate, pool, trimCache } from "./template-cache.ts";

/**
 * Returns the value of a variable, or `undefined` if there is no such variable. It may return a marker, also inside a
 * list or a mapping. An exception ends the evaluation and reaches the caller unchanged. The result is never modified.
 */
export type VariableResolver = (name: string) => Value | undefined;

/** The source of a template, and everything that it can read. */
export interface RenderRequest {
  readonly source: string;
  readonly form: "file" | "string";
  readonly origin: JinjaLocation;
  readonly syntax: SyntaxOptions;
  readonly variables: VariableResolver;
  readonly searchPath: SearchPath;
  /** A directory in which included templates are looked for first. */
  readonly firstDirectory?: string;
}

/**
 * Runs a function within the limits of an evaluation.
 * @throws {JinjaError} if the function throws a marker or overflows the stack
 */
export function limitEvaluation<T>(origin: JinjaLocation, run: () => T): T {
  try {
    return withBudget((isOutermost) => {
      if (isOutermost) trimCache();
      try {
        return run();
      } finally {
        if (isOutermost) clearMarkup();
      }
    });
  } catch (error) {
    const marker = toMarker(error);
    throw marker instanceof Marker ? marker.toError(origin) : marker;
  }
}

const toMarker = (error: unknown): unknown =>
  error instanceof RangeError
    ? new Marker("limit", "A value or a template is too large or nested too deeply.")
    : error;

/** Renders a template to a value of any type. If the template fails, the result is a marker. */
export function render(request: RenderRequest): Value {
  const { source, form } = request;
  spend(8 * stepCost + source.length / 16);
  if (!isTemplate(source, request.syntax)) return source;
  const { syntax, body, origin } = readHeader(source, request.syntax, request.origin);
  const variant: Variant = {
    origin,
    syntax,
    literalBackslashes: form === "string",
    inherited: [],
    context: "shared",
    seesVariables: true,
  };
  const template = getTemplate(body, variant);
  const result = capture(() => concatenate(new TemplateRun(request).execute(template)));
  return restoreNewlines(result, source, request.syntax.newline_sequence);
}

/** Thrown to start a run again. Rendering has no side effects, so this is invisible to the template. */
const restart = Symbol("restart");

/** One rendering of a template. */
class TemplateRun implements Run {
  handles = new HandleTable(pool.texts);
  lastTested: Slot;
  private readonly request: RenderRequest;
  private readonly variables = new Map<string, Value | undefined>();
  /** Whether variables are copied, which only a template that modifies a list or a dictionary needs. */
  copiesVariables = false;
  private engine: Engine | undefined;
  /** The template that must be added to the engine before the next attempt. */
  private missing: MiniJinjaTemplate | undefined;
  private location: JinjaLocation;

  constructor(request: RenderRequest) {
    this.request = request;
    this.location = request.origin;
  }

  /** Returns the output of the template. */
  execute(template: CachedTemplate): Value[] {
    this.copiesVariables = template.needsCopies ?? false;
    for (;;) {
      try {
        return template.isPlain ? this.evaluatePlain(template) : this.runCompiled(getCompiled(template));
      } catch (thrown) {
        const error = toMarker(thrown);
        if (error instanceof Marker) error.location ??= this.location;
        if (error !== restart) throw error;
        template.needsCopies = this.copiesVariables;
        this.variables.clear();
        this.handles = new HandleTable(pool.texts);
      }
    }
  }

  resolve(name: string, seesVariables: boolean): Value | undefined {
    const variable = seesVariables ? this.getVariable(name) : undefined;
    if (variable !== undefined) return variable;
    if (!lookupFunctions.includes(name)) return findBuiltin(globals, name);
    return new LookupFunction(
      (args, keywords) => runLookup(this.createLookupContext(), name !== "lookup", args, keywords),
      (source, origin) =>
        withBudget(() => render({ ...this.request, source, origin, form: "string", syntax: defaultSyntax })),
    );
  }

  requireCopies(): void {
    if (this.copiesVariables) return;
    this.copiesVariables = true;
    throw restart;
  }

  load(name: string, variant: Omit<Variant, "origin">): string | undefined {
    const file = this.request.searchPath.findTemplate(name, this.request.firstDirectory);
    if (!file) return undefined;
    const template = getCompiled(
      getTemplate(file.text, { ...variant, origin: { file: file.path, line: 1 } }),
    );
    if (this.engine?.has(template)) return template.name;
    // `minijinja-js` has no loader. The engine keeps the template, so only the first host pays for the restart.
    this.missing = template;
    throw restart;
  }

  private getVariable(name: string): Value | undefined {
    if (!this.variables.has(name)) {
      const value = this.request.variables(name);
      this.variables.set(name, this.copiesVariables && value !== undefined ? copyValue(value) : value);
    }
    return this.variables.get(name);
  }

  private createLookupContext(): LookupContext {
    const { searchPath, variables } = this.request;
    return {
      searchPath,
      getVariable: (name) => this.getVariable(name),
      variables,
      renderFile: (file) => withBudget(() => render({ ...file, form: "file", searchPath })),
    };
  }

  private evaluatePlain({ body, variant }: CachedTemplate): Value[] {
    const scope: Scope = {
      file: variant.origin.file,
      resolve: (name) => this.resolve(name, true),
      run: this,
    };
    return body.map((node) =>
      node.kind === "output"
        ? wrapOutput(evaluate(node.expression, scope))
        : node.kind === "text"
          ? node.text
          : null,
    );
  }

  private runCompiled(template: MiniJinjaTemplate): Value[] {
    const output = Engine.borrow((engine) => {
      this.engine = engine;
      engine.add(template);
      if (this.missing) engine.add(this.missing);
      return engine.run(template, (index, operands) => {
        const { location, execute } = pool.operations[index]!;
        this.location = location;
        spend((2 + operands.length) * stepCost);
        return execute(this, operands);
      });
    });
    return this.handles.readOutput(output);
  }
}
