/**
 * @module Builds the syntax tree of a template by matching each `%{ if }` and `%{ for }` with its `%{ endif }` or
 * `%{ endfor }`.
 */

import type { SourceRange } from "../../../diagnostics/source.ts";
import type {
  Expression,
  TemplateFor,
  TemplateIf,
  TemplateInterpolation,
  TemplateLiteral,
  TemplatePart,
  TemplateStripMarkers,
} from "../syntax-tree.ts";
import { checkDepth, describeLine, fail, type Parser } from "./parser.ts";

/**
 * A piece of literal text, an interpolation or a single `%{…}` directive, before the template is assembled into a tree.
 */
export type UnassembledTemplatePart = TemplateLiteral | TemplateInterpolation | TemplateDirective;

/** A single `%{ … }` sequence: `if`, `else`, `endif`, `for` or `endfor`. */
export type TemplateDirective = SourceRange & { readonly strip: TemplateStripMarkers } & (
    | { readonly kind: "if"; readonly condition: Expression }
    | {
        readonly kind: "for";
        readonly keyName: string | undefined;
        readonly valueName: string;
        readonly collection: Expression;
      }
    | { readonly kind: "else" | "endif" | "endfor" }
  );

type OpeningDirective = TemplateDirective & { kind: "if" | "for" };

/** An `if` or `for` template directive whose `endif` or `endfor` has not been parsed yet. */
interface UnclosedDirective {
  readonly opening: OpeningDirective;
  /**
   * The text, interpolations and nested directives parsed so far in the current `if` branch, `else` branch or loop
   * body.
   */
  parts: TemplatePart[];
  then: TemplatePart[] | undefined;
  elseStrip: TemplateStripMarkers | undefined;
}

/**
 * Builds a template's syntax tree from a flat list of text, interpolations and directives. If the directives do not
 * match, such as an `if` without `endif`, it reports an error and returns a partial tree.
 */
export function buildTemplate(
  p: Parser,
  pieces: readonly UnassembledTemplatePart[],
  opener: number,
): TemplatePart[] {
  const root: TemplatePart[] = [];
  const open: UnclosedDirective[] = [];
  const parts = (): TemplatePart[] => open[open.length - 1]?.parts ?? root;
  for (const piece of pieces) {
    const { start, end } = piece;
    switch (piece.kind) {
      case "literal":
      case "interpolation":
        parts().push(piece);
        break;
      case "if":
      case "for":
        open.push({ opening: piece as OpeningDirective, parts: [], then: undefined, elseStrip: undefined });
        if (!checkDepth(p, open.length, start, end)) return root;
        break;
      case "else":
        if (!startElse(p, piece, open[open.length - 1])) return root;
        break;
      case "endif":
      case "endfor": {
        const directive = open.pop();
        const expected = piece.kind === "endif" ? "if" : "for";
        if (directive?.opening.kind !== expected) {
          failAtEnd(p, piece, directive);
          return root;
        }
        parts().push(closeDirective(p, directive, piece));
      }
    }
  }
  const unclosed = open.pop();
  if (unclosed !== undefined) failUnclosed(p, unclosed, opener);
  return root;
}

function startElse(p: Parser, piece: TemplateDirective, open: UnclosedDirective | undefined): boolean {
  if (open?.opening.kind === "if" && open.then === undefined) {
    open.then = open.parts;
    open.parts = [];
    open.elseStrip = piece.strip;
    return true;
  }
  const detail =
    open === undefined
      ? 'This else has no matching "%{ if … }".'
      : open.opening.kind === "for"
        ? `The innermost open directive is the for directive on ${describeLine(p, open.opening.start)}, which cannot have an else.`
        : `The if directive on ${describeLine(p, open.opening.start)} already has an else.`;
  fail(
    p,
    "unexpected-template-directive",
    "Unexpected else directive",
    `${detail} Remove this else, or add the missing directives.`,
    piece.start,
    piece.end,
  );
  return false;
}

function closeDirective(
  p: Parser,
  { opening, ...open }: UnclosedDirective,
  end: TemplateDirective,
): TemplateIf | TemplateFor {
  const range = { file: p.file, start: opening.start, end: end.end };
  if (opening.kind === "for") {
    const { keyName, valueName, collection, strip } = opening;
    const strips = { for: strip, endfor: end.strip };
    return { kind: "for", keyName, valueName, collection, body: open.parts, strips, ...range };
  }
  const otherwise = open.then === undefined ? undefined : open.parts;
  const strips = {
    if: opening.strip,
    ...(open.elseStrip === undefined ? {} : { else: open.elseStrip }),
    endif: end.strip,
  };
  return {
    kind: "if",
    condition: opening.condition,
    then: open.then ?? open.parts,
    otherwise,
    strips,
    ...range,
  };
}

function failAtEnd(p: Parser, piece: TemplateDirective, open: UnclosedDirective | undefined): void {
  const detail =
    open === undefined
      ? "This directive has no matching opening directive."
      : `The innermost open directive is the ${open.opening.kind} directive on ${describeLine(p, open.opening.start)}, which must end with "%{ end${open.opening.kind} }".`;
  fail(
    p,
    "unexpected-template-directive",
    `Unexpected ${piece.kind} directive`,
    detail,
    piece.start,
    piece.end,
  );
}

function failUnclosed(p: Parser, { opening }: UnclosedDirective, opener: number): void {
  const container = opener === -1 ? "template" : "enclosing string";
  fail(
    p,
    "unclosed-template-directive",
    `Unclosed ${opening.kind} directive`,
    `The ${opening.kind} directive on ${describeLine(p, opening.start)} needs a "%{ end${opening.kind} }" before the ${container} ends.`,
    opening.start,
    opening.end,
  );
}
