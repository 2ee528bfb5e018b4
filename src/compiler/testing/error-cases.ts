/** @module A test helper that runs a table of invalid configurations, each with an expected diagnostic and location. */
import { describe, expect, it } from "vitest";
import { diagnose } from "./marked-source.ts";

export interface ErrorCase {
  /** The configuration source, with the expected location of the diagnostic enclosed in «…». */
  readonly text: string;
  readonly summary: string;
  /** A substring that the detail of the diagnostic must contain. */
  readonly detail: string;
  readonly severity?: "warning";
}

/**
 * Defines one test for each case, which checks that compiling produces only the expected diagnostic at the marked
 * location.
 */
export function testErrors(title: string, cases: Readonly<Record<string, ErrorCase>>): void {
  describe(title, () => {
    for (const [name, { text, summary, detail, severity }] of Object.entries(cases)) {
      it(name, () => {
        const { diagnostics, expected } = diagnose(text);
        expect(diagnostics.map((diagnostic) => diagnostic.summary)).toEqual([summary]);
        const [found] = diagnostics;
        expect(found!.severity).toBe(severity ?? "error");
        expect(found!.detail).toContain(detail);
        expect({ start: found!.range!.start, end: found!.range!.end }).toEqual(expected);
      });
    }
  });
}
