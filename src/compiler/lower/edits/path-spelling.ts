/** @module Converts expressions to text, so that the paths of two steps can be compared before they are evaluated. */
import type { SourceRange } from "../../../diagnostics/source.ts";
import type { Expression } from "../../../lang/hcl/syntax-tree.ts";

/** Returns the source code of a range, with white space collapsed. */
export const getText = (range: SourceRange | undefined): string | undefined =>
  range?.file.text.slice(range.start, range.end).replace(/\s+/g, " ");

/** Returns the literal text of a path, with the source code of each other part between NUL characters. */
export function spell(expression: Expression): string {
  if (expression.kind === "parentheses") return spell(expression.inner);
  const code = (range: SourceRange) => `\0${getText(range)}\0`;
  if (expression.kind !== "template") return code(expression);
  return expression.parts
    .map((part) =>
      part.kind === "literal"
        ? part.value
        : part.kind === "interpolation"
          ? spell(part.expression)
          : code(part),
    )
    .join("");
}
