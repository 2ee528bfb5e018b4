import type { JinjaLocation } from "../jinja-error.ts";
import { spend, stepCost, withBudget } from "../python/budget.ts";
import { findBuiltin } from "../python/define-builtin.ts";
import { capture, Marker, toMarker } from "../python/marker.ts";
import { clearMarkup } from "../python/markup.ts";
import { copyValue, type Value } from "../python/value.ts";
import { defaultSyntax, isTemplate, readHeader, type SyntaxOptions } from "../syntax/syntax-options.ts";
import { LookupFunction } from "./evaluate.ts";
import { globals, lookupFunctions } from "./globals.ts";
import { type LookupContext, runLookup } from "./lookups.ts";
import { concatenate, restoreNewlines } from "./output.ts";
import { runTemplate } from "./run-template.ts";
import { createContext, type Run } from "./scope.ts";
import type { SearchPath } from "./search-path.ts";
import { getTemplate, type Template } from "./template-cache.ts";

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
  /** The run whose lookup renders this template. They exchange values, so either both or neither copy variables. */
  readonly outer?: Run;
}

/**
 * Runs a function within the limits of an evaluation.
 * @throws {JinjaError} if the function throws a marker or overflows the stack
 */
export function limitEvaluation<T>(origin: JinjaLocation, run: () => T): T {
  try {
    return withBudget((isOutermost) => {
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

/** Renders a template to a value of any type. If the template fails, the result is a marker. */
export function render(request: RenderRequest): Value {
  const { source } = request;
  spend(8 * stepCost + source.length / 16);
  if (!isTemplate(source, request.syntax)) return source;
  const output = listOutput(request);
  const result = output instanceof Marker ? output : concatenate(output);
  return restoreNewlines(result, source, request.syntax.newline_sequence);
}

/** Runs a template, and returns the values that it outputs, or a marker if it fails. */
export function listOutput(request: RenderRequest): readonly Value[] | Marker {
  const { syntax, body, origin } = readHeader(request.source, request.syntax, request.origin);
  const template = getTemplate(body, { origin, syntax, literalBackslashes: request.form === "string" });
  return capture(() => new TemplateRun(request, syntax).execute(template));
}

/** Thrown to start a run again. Rendering has no side effects, so this is invisible to the template. */
const restart = Symbol("restart");

/** One rendering of a template. */
class TemplateRun implements Run {
  depth = 0;
  private readonly request: RenderRequest;
  private readonly variables = new Map<string, Value | undefined>();
  /** Whether variables are copied, which only a template that modifies a list or a dictionary needs. */
  copiesVariables = false;
  /** The settings after the template's header, which also apply to the templates that it loads. */
  private readonly syntax: SyntaxOptions;

  constructor(request: RenderRequest, syntax: SyntaxOptions) {
    this.request = request;
    this.syntax = syntax;
  }

  /** Returns the output of the template. */
  execute(template: Template): Value[] {
    this.copiesVariables = this.request.outer?.copiesVariables ?? template.needsCopies;
    const context = createContext(this, (name) => this.getVariable(name));
    const output: Value[] = [];
    try {
      runTemplate(template, context, output);
      return output;
    } catch (error) {
      if (error !== restart || this.request.outer) throw error;
      template.needsCopies = true;
      this.variables.clear();
      return this.execute(template);
    }
  }

  getGlobal(name: string): Value | undefined {
    if (!lookupFunctions.includes(name)) return findBuiltin(globals, name);
    return new LookupFunction(
      (args, keywords) => runLookup(this.createLookupContext(), name !== "lookup", args, keywords),
      (source, origin) =>
        withBudget(() =>
          render({ ...this.request, source, origin, form: "string", syntax: defaultSyntax, outer: this }),
        ),
    );
  }

  requireCopies(): void {
    if (!this.copiesVariables) throw restart;
  }

  load(name: string): Template | undefined {
    spend(8 * stepCost);
    const file = this.request.searchPath.findTemplate(name, this.request.firstDirectory);
    if (!file) return undefined;
    const origin = { file: file.path, line: 1 };
    return getTemplate(file.text, { origin, syntax: this.syntax, literalBackslashes: false });
  }

  private getVariable(name: string): Value | undefined {
    return this.variables.getOrInsertComputed(name, () => {
      const value = this.request.variables(name);
      return this.copiesVariables && value !== undefined ? copyValue(value) : value;
    });
  }

  private createLookupContext(): LookupContext {
    const { searchPath, variables } = this.request;
    return {
      searchPath,
      getVariable: (name) => this.getVariable(name),
      variables,
      renderFile: (file) => withBudget(() => render({ ...file, form: "file", searchPath, outer: this })),
    };
  }
}
