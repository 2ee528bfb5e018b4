/** @module The declarations of a test file. Expressions are evaluated when their run starts. */
import type { SourceFile, SourceRange } from "../diagnostics/source.ts";
import type { Attribute, Block, Expression } from "../lang/hcl/syntax-tree.ts";

export const testFileSuffix = ".circuittest.hcl";

export interface TestFile {
  readonly file: SourceFile;
  /** The `variable` blocks, which declare the inputs of the test file. */
  readonly inputs: readonly Block[];
  /** The module's inputs for all runs. */
  readonly variables: readonly Attribute[];
  readonly hosts: readonly HostBlock[];
  readonly runs: readonly RunBlock[];
}

export const hostTypes = ["mock", "container", "existing"] as const;

export interface HostBlock {
  readonly name: string;
  readonly type: (typeof hostTypes)[number];
  /** The arguments in the block of the type. */
  readonly settings: readonly Attribute[];
  /** The arguments `vars` and `groups`. */
  readonly properties: readonly Attribute[];
  readonly range: SourceRange;
}

/** A part of a run that applies to some of its hosts. */
interface ForHosts {
  readonly hosts: readonly string[];
  readonly range: SourceRange;
}

export interface RunBlock extends ForHosts {
  readonly name: string;
  readonly command: "plan" | "apply";
  /** The source of the module under test. */
  readonly source: string;
  readonly variables: readonly Attribute[];
  readonly setups: readonly StepBlock[];
  readonly reads: readonly StepBlock[];
  readonly assertions: readonly Assertion[];
  readonly expectedFailures: readonly ExpectedFailure[];
  /** Whether the plan after the apply must be empty. */
  readonly isIdempotent: boolean;
}

/** A `setup` or `read` block. Its items are those of a step. */
export interface StepBlock extends ForHosts {
  readonly name: string;
  readonly items: readonly (Attribute | Block)[];
}

export interface Assertion extends ForHosts {
  readonly condition: Expression;
  readonly message: Expression | undefined;
}

/** The block types of a module that can fail, by the name with which `expect_failures` refers to them. */
export const checkableBlocks: ReadonlyMap<string, string> = new Map([
  ["var", "variable"],
  ["step", "step"],
  ["handler", "handler"],
  ["output", "output"],
  ["check", "check"],
]);

export interface ExpectedFailure {
  /** A key of {@link checkableBlocks}. */
  readonly root: string;
  readonly name: string;
  readonly range: SourceRange;
}
