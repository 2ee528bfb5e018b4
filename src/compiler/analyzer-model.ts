/**
 * @module The parts of the model that only analyzers use.
 */
import type { SourceRange } from "../diagnostics/source.ts";
import type { Expression } from "../lang/hcl/tree.ts";

/** An `analyzer` block. */
export interface AnalyzerBlock {
  readonly name: string;
  /** Path of its file. Undefined: it is shipped, or a program. */
  readonly source: string | undefined;
  /** All other arguments. */
  readonly settings: ReadonlyMap<string, Expression>;
  readonly range: SourceRange;
}

/** What only analyzers need to know of a circuit or a member. */
export interface AnalyzerAnnotations {
  readonly allowances?: readonly Allowance[] | undefined;
  /** The settings of its own `ssh` block, as written. */
  readonly writtenLogin?: ReadonlyMap<string, Expression> | undefined;
}

/** An entry of `allow_findings`. */
export interface Allowance {
  /** `security/world-writable` */
  readonly rule: string;
  readonly reason: string;
  readonly range: SourceRange;
}
