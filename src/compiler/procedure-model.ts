/** @module The parts of the compiled model that describe procedures. */
import type { SourceRange } from "../diagnostics/source.ts";
import type { Block } from "../lang/hcl/syntax-tree.ts";

/** A `procedure` block that has not been compiled. `loadProcedure` compiles it to a configuration of its own. */
export interface ProcedureSummary {
  readonly name: string;
  readonly nameRange: SourceRange;
  /** The `description` argument, or an empty string. */
  readonly description: string;
  readonly block: Block;
}

/** The purpose of a step of a procedure that is not an ordinary `step` block. */
export type ProcedureStepRole =
  | { readonly phase: "on_error" | "finally" }
  | {
      readonly phase: "before" | "after";
      /** The name of the `maintenance` block that contains the action. */
      readonly maintenance: string;
      /** The addresses of the watched resources and module calls. Undefined means all of them. */
      readonly watch: readonly string[] | undefined;
    };
