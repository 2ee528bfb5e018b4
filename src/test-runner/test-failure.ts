import { type Diagnostic, hasErrors } from "../diagnostics/diagnostic.ts";

/** Ends a run or a test file because of errors that the user must see. */
export class TestFailure extends Error {
  readonly diagnostics: readonly Diagnostic[];

  constructor(diagnostics: readonly Diagnostic[]) {
    super("The test cannot continue");
    this.diagnostics = diagnostics;
  }
}

/** Throws a {@link TestFailure} if there are errors among the diagnostics. */
export function throwIfFailed(diagnostics: readonly Diagnostic[]): void {
  if (hasErrors(diagnostics)) throw new TestFailure(diagnostics);
}

/** Returns the diagnostics of a {@link TestFailure}, and throws any other error again. */
export function toDiagnostics(error: unknown): readonly Diagnostic[] {
  if (error instanceof TestFailure) return error.diagnostics;
  throw error;
}
