/** The members of an ESTree node that the repository tests read. */
export interface SyntaxNode {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly name?: string;
  readonly value?: unknown;
  readonly operator?: string;
  readonly left?: SyntaxNode;
  readonly right?: SyntaxNode;
  readonly object?: SyntaxNode;
  readonly property?: SyntaxNode;
  readonly callee?: SyntaxNode;
  readonly arguments?: readonly SyntaxNode[];
  readonly discriminant?: SyntaxNode;
}

export interface ParsedSource {
  /** The file's path, relative to the repository root. */
  readonly path: string;
  readonly text: string;
  readonly nodes: readonly SyntaxNode[];
}

export interface CodeUse {
  readonly path: string;
  /** The name of the top-level function or constant that contains the code. */
  readonly declaration: string | undefined;
  /** The literal's value, or the source text of any other expression. */
  readonly code: string;
}

export function parseSources(pattern?: RegExp): readonly ParsedSource[];
export function findDiagnosticCodes(allSources?: readonly ParsedSource[]): readonly CodeUse[];
export function codesModule(uses: readonly CodeUse[]): string;
