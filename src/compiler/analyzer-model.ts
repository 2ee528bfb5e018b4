/** @module Defines the parts of a compiled configuration that only analyzers (lint and policy checks) use. */
import type { SourceRange } from "../diagnostics/source.ts";
import type { Expression } from "../lang/hcl/syntax-tree.ts";

/** An `analyzer` block. */
export interface AnalyzerBlock {
  readonly name: string;
  /** The path of the analyzer's source file, or undefined for a built-in analyzer or an external program. */
  readonly source: string | undefined;
  /** All arguments of the block except `source`. */
  readonly settings: ReadonlyMap<string, Expression>;
  readonly range: SourceRange;
}

/** The details of a circuit, step, handler or module call that only analyzers need, such as `allow_findings`. */
export interface AnalyzerAnnotations {
  readonly allowances?: readonly AllowedFinding[] | undefined;
  /** The unevaluated settings in the `ssh` block of the circuit, step or handler. */
  readonly writtenLogin?: ReadonlyMap<string, Expression> | undefined;
}

/** An entry of `allow_findings`. */
export interface AllowedFinding {
  /** The rule ID, such as `security/world-writable`. */
  readonly rule: string;
  readonly reason: string;
  readonly range: SourceRange;
}
