/** @module Loads MiniJinja on first use, and runs compiled templates in it. */
import * as util from "node:util";
import { compileFunction } from "node:vm";
import type { Environment } from "minijinja-js";
import { Marker } from "../python/marker.ts";
import { getMiniJinjaLibrary } from "./minijinja-library.ts";

/**
 * A value that crosses the boundary to MiniJinja: the handle of a Python value, captured output, a macro or module
 * (which arrive as maps), a condition, a list of handles, or `undefined` for a name that the template has not assigned.
 */
export type Slot = number | string | boolean | undefined | readonly number[] | ReadonlyMap<string, Slot>;

/** A template in MiniJinja's syntax. It calls back with `NUMBER|c(OPERANDS)`. */
export interface MiniJinjaTemplate {
  readonly name: string;
  readonly source: string;
}

type Callback = (operation: number, operands: Slot[]) => Slot;

/** The number of instructions that one run may execute. It also bounds the size of the run's output. */
const fuel = 30_000_000;

let library: { Environment: typeof Environment } | undefined;
/** An environment cannot be used while it renders, so each level of nested evaluation needs its own. */
let idle: Engine[] = [];

/** Evaluates the package's module with a `require` that serves the WebAssembly module from memory. */
function loadLibrary(): NonNullable<typeof library> {
  const { source, wasm } = getMiniJinjaLibrary();
  const modules: Record<string, unknown> = {
    util,
    path: { join: () => "" },
    fs: { readFileSync: () => wasm },
  };
  const module = { exports: {} as NonNullable<typeof library> };
  // After a panic, the package must not print a stack trace, and the garbage collector must not call into it.
  const names = {
    module,
    require: (name: string) => modules[name],
    __dirname: "",
    console: { error() {} },
    FinalizationRegistry: undefined,
  };
  compileFunction(source, Object.keys(names))(...Object.values(names));
  return module.exports;
}

/** A MiniJinja environment with the templates that have been added to it. */
export class Engine {
  private readonly library: NonNullable<typeof library>;
  private readonly environment: Environment;
  private readonly names = new Set<string>();
  private callback: Callback | undefined;
  private failure: { readonly error: unknown } | undefined;

  private constructor() {
    library ??= loadLibrary();
    this.library = library;
    this.environment = new library.Environment();
    this.environment.fuel = fuel;
    this.environment.debug = false;
    this.environment.undefinedBehavior = "chainable";
    this.environment.addGlobal("identity", (slot: Slot) => slot);
    this.environment.addFilter("c", (operation: number, ...operands: Slot[]) => {
      try {
        return this.callback!(operation, operands);
      } catch (error) {
        // An exception would make the bridge panic. A result that it cannot convert ends the run in an orderly way.
        this.failure = { error };
        return Symbol.iterator;
      }
    });
  }

  /** Calls a function with an engine that is not in use. */
  static borrow<T>(use: (engine: Engine) => T): T {
    const engine = idle.pop() ?? new Engine();
    try {
      return use(engine);
    } finally {
      if (engine.library === library) idle.push(engine);
    }
  }

  /** Frees all templates. */
  static clear(): void {
    for (const engine of idle.splice(0)) engine.environment.free();
  }

  has({ name }: MiniJinjaTemplate): boolean {
    return this.names.has(name);
  }

  /** Adds a template. This is impossible during a run. */
  add(template: MiniJinjaTemplate): void {
    if (!this.has(template)) this.guard(() => this.environment.addTemplate(template.name, template.source));
    this.names.add(template.name);
  }

  /** Runs a template that has been added. It throws the exceptions of the callback. */
  run({ name }: MiniJinjaTemplate, callback: Callback): string {
    this.callback = callback;
    try {
      return this.guard(() => this.environment.renderTemplate(name, null));
    } finally {
      this.callback = undefined;
    }
  }

  private guard<T>(operation: () => T): T {
    try {
      return operation();
    } catch (error) {
      const { failure } = this;
      this.failure = undefined;
      if ((error as Error).name !== "Error") {
        // After a trap or a stack overflow, the memory of the WebAssembly instance is inconsistent.
        [library, idle] = [undefined, []];
        throw new Marker("limit", "The template is nested too deeply or needs too much memory.");
      }
      if (failure) throw failure.error;
      // MiniJinja sees only handles and generated names, so its message contains no values.
      const lines = (error as Error).message.split("\n");
      const cause = (lines.findLast((line) => line.startsWith("caused by")) ?? lines[0]!).replace(
        /^caused by: | \(in .*$/g,
        "",
      );
      throw new Marker("limit", `The template engine stopped: ${cause}.`);
    }
  }
}
