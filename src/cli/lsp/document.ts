/** @module A parsed file, and the conversion between its offsets and the positions of the protocol. */
import { pathToFileURL } from "node:url";
import type { Location, Position, Range } from "vscode-languageserver";
import { TextDocument } from "vscode-languageserver-textdocument";
import { readHeader } from "../../compiler/index.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { SourceFile, type SourceRange } from "../../diagnostics/source.ts";
import { parseFile } from "../../lang/hcl/parse/parse.ts";
import type { HclBody } from "../../lang/hcl/syntax-tree.ts";
import { memoize } from "../../values/memoize.ts";

export interface Document {
  /** The text. Its name is the absolute path of the file. */
  readonly file: SourceFile;
  /** The syntax tree, without the parts that the parser had to skip. */
  readonly body: HclBody;
  readonly syntaxErrors: readonly Diagnostic[];
}

export function parseDocument(path: string, text: string): Document {
  const file = new SourceFile(path, text);
  const { body, diagnostics } = parseFile(file);
  return { file, body, syntaxErrors: diagnostics };
}

/** Checks whether `conn3x compile` wrote a file. It repeats the declarations of its source. */
export const isGenerated = (text: string): boolean => readHeader(text) !== undefined;

/** Both offsets and the protocol's columns count UTF-16 code units. */
const indexLines = memoize((file: SourceFile) => TextDocument.create("", "", 0, file.text));

export const toOffset = (file: SourceFile, position: Position): number => indexLines(file).offsetAt(position);

export const toRange = ({ file, start, end }: SourceRange): Range => ({
  start: indexLines(file).positionAt(start),
  end: indexLines(file).positionAt(end),
});

export const toUri = ({ name }: SourceFile): string => pathToFileURL(name).href;

export const toLocation = (range: SourceRange): Location => ({
  uri: toUri(range.file),
  range: toRange(range),
});
