/**
 * @module Compiles the root modules that a test needs, such as the circuit that calls the module under test. Each line
 * comes from a part of the test file, to which its errors point.
 */
import { type Configuration, formatFileAndLine, loadParsedFile } from "../compiler/index.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { SourceFile, type SourceRange } from "../diagnostics/source.ts";
import { parseFile } from "../lang/hcl/parse/parse.ts";
import { quote } from "../lang/hcl/print/quote.ts";
import { kinds } from "../resources/index.ts";
import { BigFloat } from "../values/big-float.ts";
import { isEntries } from "../values/compact-entries.ts";
import { unmark } from "../values/marks.ts";
import { isElements } from "../values/nested-values.ts";
import type { Value } from "../values/value.ts";

/** One line of HCL, and the place in the test file that it stands for. */
export type Line = readonly [text: string, origin: SourceRange];

export interface GeneratedRoot {
  readonly configuration: Configuration;
  /** Moves the diagnostics about generated lines to the test file, so that no generated text is ever shown. */
  relocate(diagnostics: readonly Diagnostic[]): readonly Diagnostic[];
}

export async function compileRoot(lines: readonly Line[]): Promise<GeneratedRoot> {
  const file = new SourceFile("<test>.circuit.hcl", lines.map(([text]) => `${text}\n`).join(""));
  const { body, comments, diagnostics: syntaxErrors } = parseFile(file);
  const configuration = await loadParsedFile(".", { file, body, comments }, { kinds });
  const findOrigin = (line: number): SourceRange => (lines[line - 1] ?? lines.at(-1)!)[1];
  const relocateOne = ({ range, detail, ...rest }: Diagnostic): Diagnostic => ({
    ...rest,
    detail: detail.replace(/<test>\.circuit\.hcl:(\d+)/g, (_, line) =>
      formatFileAndLine(findOrigin(Number(line))),
    ),
    ...(range && { range: range.file === file ? findOrigin(file.lineOf(range.start)) : range }),
  });
  return {
    configuration: syntaxErrors.length > 0 ? { ...configuration, diagnostics: syntaxErrors } : configuration,
    relocate: (diagnostics) => diagnostics.map(relocateOne),
  };
}

/** Returns the lines of a block. */
export const printBlock = (
  header: string,
  origin: SourceRange,
  ...body: readonly Line[]
): readonly Line[] => [[`${header} {`, origin], ...body, ["}", origin]];

/** Prints a known value as an expression on one line. Secret parts stay sensitive. */
export function printValue(value: Value): string {
  const { data, type, marks } = value;
  if (marks !== undefined) return `sensitive(${printValue(unmark(value))})`;
  if (typeof data === "string") return quote(data);
  if (isEntries(data))
    return `{ ${[...data].map(([key, item]) => `${quote(key)} = ${printValue(item)}`).join(", ")} }`;
  if (!isElements(data)) return data instanceof BigFloat ? data.toString() : String(data);
  const tuple = `[${data.map(printValue).join(", ")}]`;
  return type.kind === "set" ? `toset(${tuple})` : tuple;
}
