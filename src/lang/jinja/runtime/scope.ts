import { containerCost, spend, stepCost } from "../python/budget.ts";
import { wrapLiterals } from "../python/literal-containers.ts";
import { fail, Marker } from "../python/marker.ts";
import { listItems, type Value } from "../python/value.ts";
import type { Statement, Target } from "../syntax/syntax-tree.ts";
import { getScopeNames, type ScopeNames } from "./scope-names.ts";
import type { Section, Template } from "./template-cache.ts";

/** The services of one rendering, which all its templates share. */
export interface Run {
  /** Whether the template works on its own copies of the variables, which it may modify. */
  readonly copiesVariables: boolean;
  /** Restarts the run with copies of the variables, unless it has them. */
  requireCopies(): void;
  getGlobal(name: string): Value | undefined;
  /** Loads a template from the search path, or returns `undefined` if it does not exist. */
  load(name: string): Template | undefined;
  /** The number of scopes whose statements are running. */
  depth: number;
}

/** The state that a template shares with its blocks and with the templates that it extends. */
export interface Context {
  readonly run: Run;
  /** Returns a variable of the caller or of the including template. */
  readonly inherit: (name: string) => Value | undefined;
  /** The variables that were assigned at the top level. An importing template sees the exported ones. */
  readonly variables: Map<string, { readonly value: Value; readonly isExported: boolean }>;
  /** The definitions of each block. Each one overrides the next. */
  readonly blocks: Map<string, readonly Section[]>;
}

/** Creates a context that has no variables of its own. */
export function createContext(run: Run, inherit: Context["inherit"]): Context {
  spend(2 * containerCost);
  return { run, inherit, variables: new Map(), blocks: new Map() };
}

/** Returns a value as Ansible passes it on. Copies make a difference only in a run that modifies containers. */
export const passOn = (value: Value, { context }: Scope): Value =>
  context.run.copiesVariables ? wrapLiterals(value) : value;

/** The local variables of a template, a block, a macro call, an iteration, or another body except that of an `if`. */
export class Scope implements Section {
  readonly file: string;
  readonly body: readonly Statement[];
  readonly context: Context;
  readonly names: ScopeNames;
  /** The number of scopes around the body in the source, including this one. */
  private readonly level: number;
  isTopLevel = false;
  /** The template that an earlier `extends` tag has named. While it is set, text and expressions are not output. */
  base: Template | undefined;
  private readonly outer: Scope | undefined;
  private readonly locals = new Map<string, Value>();

  constructor({ file, body }: Section, context: Context, outer?: Scope) {
    spend(2 * stepCost);
    this.file = file;
    this.body = body;
    this.context = context;
    this.names = getScopeNames(body);
    this.level = (outer?.level ?? 0) + 1;
    this.base = outer?.base;
    this.outer = outer;
  }

  /** Returns a new inner scope. By default, it has no statements. */
  enter(body = noStatements): Scope {
    return new Scope({ file: this.file, body }, this.context, this);
  }

  /** Charges for a value that can keep this scope and the outer ones in memory, such as a macro. */
  chargeRetention(): void {
    spend((this.level + 1) * containerCost);
  }

  /** Returns the value of a local variable, a variable or a global function. */
  resolve(name: string): Value | undefined {
    // If the outermost scope that mentions a name begins by assigning it, Jinja2 never reads the variable of that name.
    let isHidden = false;
    for (let scope: Scope | undefined = this; scope; scope = scope.outer) {
      const value = scope.locals.get(name);
      if (value !== undefined) return value;
      isHidden = scope.names.isAssignedFirst.get(name) ?? isHidden;
    }
    if (isHidden)
      return new Marker(
        "undefined",
        `The variable "${name}" is undefined here, because the template assigns it later.`,
      );
    const { variables, inherit, run } = this.context;
    const variable = variables.get(name);
    const value = variable ? variable.value : inherit(name);
    return value === undefined ? run.getGlobal(name) : value;
  }

  /** Assigns a value to a name, or its items to a tuple of targets. */
  assign(target: Target, value: Value, isExported = true): void {
    spend(stepCost);
    if (typeof target === "string") {
      this.locals.set(target, value);
      if (this.isTopLevel) this.context.variables.set(target, { value, isExported });
      return;
    }
    const items = listItems(value);
    if (items.length !== target.length)
      fail(`Expected ${target.length} values to unpack, but got ${items.length}.`);
    for (const [i, inner] of target.entries()) this.assign(inner, items[i]!);
  }

  /** Returns the context for another template or a scoped block, which inherits the variables that are visible now. */
  deriveContext(): Context {
    const { run, inherit } = this.context;
    const visible = this.collectVariables();
    this.chargeRetention();
    spend(visible.size * stepCost);
    return createContext(run, (name) => {
      spend(1);
      if (!visible.has(name)) return inherit(name);
      visible.set(name, passOn(visible.get(name)!, this));
      return visible.get(name);
    });
  }

  private collectVariables(): Map<string, Value> {
    const visible =
      this.outer?.collectVariables() ??
      new Map([...this.context.variables].map(([name, { value }]) => [name, value]));
    for (const [name, value] of this.locals) visible.set(name, value);
    return visible;
  }
}

const noStatements: readonly Statement[] = [];
