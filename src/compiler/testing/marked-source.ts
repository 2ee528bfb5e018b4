/** @module Test helpers for configuration sources in which `«` and `»` mark the location of an expected diagnostic. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import type { Configuration } from "../model.ts";
import { compileFiles } from "./compile-files.ts";
import { testKinds } from "./kinds.ts";

export const compileText = (text: string): Configuration =>
  compileFiles([new SourceFile("main.circuit.hcl", text)], { directory: ".", kinds: testKinds });

/** Returns the source of a circuit named `web` with one host and the given content. */
export const inCircuit = (content: string): string =>
  `circuit "web" {\n  hosts = { web1 = "10.0.0.1" }\n${content}\n}\n`;

/** Returns the source of a valid `file` step, optionally with extra lines in its body. */
export const validStep = (name: string, more = ""): string =>
  `step "${name}" {\n    file {\n      path = "/srv/${name}"\n    }\n${more}\n  }`;

export interface MarkedSource {
  readonly text: string;
  /** The start and end offsets of the marked range, after the marks are removed. */
  readonly expected: { readonly start: number; readonly end: number };
}

export function readMarks(marked: string): MarkedSource {
  const start = marked.indexOf("«");
  const end = marked.indexOf("»") - 1;
  return { text: marked.replace(/[«»]/g, ""), expected: { start, end } };
}

/** Compiles a marked source, and returns its diagnostics and the marked range. */
export function diagnose(
  marked: string,
): Pick<MarkedSource, "expected"> & { readonly diagnostics: readonly Diagnostic[] } {
  const { text, expected } = readMarks(marked);
  return { diagnostics: compileText(text).diagnostics, expected };
}
