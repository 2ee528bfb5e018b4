/**
 * @module The source of a `module` block.
 */
import type { Block, Expression } from "../../lang/hcl/tree.ts";
import { literalString } from "../hosts/literal.ts";
import { compiledSource } from "./ready-made.ts";

/** The expression of `source` in a `module` block. */
export function sourceOf(block: Block): Expression | undefined {
  const source = block.body.items.find((item) => item.kind === "attribute" && item.name === "source");
  return source?.kind === "attribute" ? source.expression : undefined;
}

/** The `source` of a `module` block, if it is a string without `${…}`. */
export function moduleSource(block: Block): string | undefined {
  const source = sourceOf(block);
  return source && literalString(source);
}

/** Whether a source needs no fetching: a directory relative to the calling module (`./`, `../`), or a ready-made circuit. */
export const isLocalSource = (source: string): boolean => /^\.\.?\//.test(compiledSource(source));
