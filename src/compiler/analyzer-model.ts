/**
 * @module The parts of the model that only analyzers use.
 */
import type { SourceRange } from "../diagnostics/source.ts";
import type { Expression } from "../lang/hcl/tree.ts";

/** An `analyzer` block. */
export interface AnalyzerBlock {
  readonly name: string;
  /** The path of the analyzer's source file, or undefined for a built-in analyzer or an external program. */
  readonly source: string | undefined;
  /** All arguments of the block except `source`. */
  readonly settings: ReadonlyMap<string, Expression>;
  readonly range: SourceRange;
}

/** The information about a circuit or one of its members that only analyzers need. */
export interface AnalyzerAnnotations {
  readonly allowances?: readonly Allowance[] | undefined;
  /** The settings in the `ssh` block of the circuit or member, as written. */
  readonly writtenLogin?: ReadonlyMap<string, Expression> | undefined;
}

/** An entry of `allow_findings`. */
export interface Allowance {
  /** The rule ID, such as `security/world-writable`. */
  readonly rule: string;
  readonly reason: string;
  readonly range: SourceRange;
}
