/** @module Reads the `verify` blocks of a handler. */
import { type DiagnosticCallback, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Block } from "../../lang/hcl/syntax-tree.ts";
import { getEffectiveBlockType, readDynamicBlock } from "./dynamic-block.ts";

/** Checks whether a block is a `verify` block, or a `dynamic` block that generates them. */
export const isVerifyBlock = (block: Block): boolean => getEffectiveBlockType(block) === "verify";

/** Returns the `verify` blocks of a handler. Empty ones would always succeed, so they are reported and omitted. */
export function declareVerification(blocks: readonly Block[], report: DiagnosticCallback): readonly Block[] {
  return blocks.filter(isVerifyBlock).filter((block) => {
    // Errors in a dynamic block are reported when the handler's settings are checked.
    const content = block.type === "dynamic" ? readDynamicBlock(block, () => undefined)?.content : block;
    if (content?.body.items.length !== 0 || content.body.gaps !== undefined) return true;
    report(
      errorDiagnostic(
        "missing-kind",
        'Missing check in "verify"',
        "A verify block must contain a check. Add wait_for { … } or command { … }.",
        { range: content.header },
      ),
    );
    return false;
  });
}
