/** @module The interface between a compiled template and the run that executes it. */
import type { JinjaLocation } from "../jinja-error.ts";
import type { Value } from "../python/value.ts";
import type { SyntaxOptions } from "../syntax/syntax-options.ts";
import type { Statement } from "../syntax/syntax-tree.ts";
import type { HandleTable } from "./handle-table.ts";
import type { Slot } from "./minijinja.ts";

/** The circumstances of a template that affect how it is compiled. */
export interface Variant {
  readonly origin: JinjaLocation;
  readonly syntax: SyntaxOptions;
  readonly literalBackslashes: boolean;
  /** The local variables of the templates that include or import this one. */
  readonly inherited: readonly string[];
  /** A template that is extended shares the inherited variables. An included or imported one wraps or hides them. */
  readonly context: "shared" | "wrapped" | "hidden";
  /** Whether the template sees the caller's variables. This is false in and below a template `without context`. */
  readonly seesVariables: boolean;
}

/** The services of a run that operations use. */
export interface Run {
  readonly handles: HandleTable;
  /** Returns a variable or a global function. */
  resolve(name: string, seesVariables: boolean): Value | undefined;
  /** Whether the template works on its own copies of the variables, which it may modify. */
  readonly copiesVariables: boolean;
  /** Restarts the run with copies of the variables, unless it has them. */
  requireCopies(): void;
  /** Loads a template from the search path, and returns its name in MiniJinja, or `undefined` if it does not exist. */
  load(name: string, variant: Omit<Variant, "origin">): string | undefined;
  /** The operand of the last `and` or `or` that MiniJinja evaluated. */
  lastTested: Slot;
}

/** A piece of Python semantics that a compiled template calls. */
export interface Operation {
  readonly location: JinjaLocation;
  readonly execute: (run: Run, operands: readonly Slot[]) => Slot;
}

/** The operations and the literal text of all compiled templates, which refer to them by index. */
export interface ConstantPool {
  readonly operations: Operation[];
  readonly texts: string[];
}

/** A parsed template. */
export interface ParsedTemplate {
  readonly body: readonly Statement[];
  readonly variant: Variant;
}
