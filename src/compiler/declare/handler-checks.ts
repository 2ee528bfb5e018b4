/** @module Reads the `check` and `verify` blocks of a handler, and explains where its restore settings belong. */
import { type DiagnosticCallback, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Block } from "../../lang/hcl/syntax-tree.ts";
import { getEffectiveBlockType, readDynamicBlock } from "./dynamic-block.ts";

/** The types of the blocks that contain the checks before and after a handler's action. */
export const checkBlockTypes: readonly string[] = ["check", "verify"];

/** The advice for `restore_on_failure`, if it is written in the wrong place. */
export const restoreAdvice = {
  restore_on_failure: 'The "restore_on_failure" argument belongs directly in a handler block. Move it there.',
};

/** Checks whether a block is a `check` or `verify` block, or a `dynamic` block that generates them. */
export const isCheckBlock = (block: Block): boolean => checkBlockTypes.includes(getEffectiveBlockType(block));

/** Returns the `check` and `verify` blocks. Empty ones would always succeed, so they are reported and omitted. */
export function declareHandlerChecks(blocks: readonly Block[], report: DiagnosticCallback): readonly Block[] {
  return blocks.filter(isCheckBlock).filter((block) => {
    // Errors in a dynamic block are reported when the handler's settings are checked.
    const content = block.type === "dynamic" ? readDynamicBlock(block, () => undefined)?.content : block;
    if (content?.body.items.length !== 0 || content.body.gaps !== undefined) return true;
    const type = getEffectiveBlockType(block);
    report(
      errorDiagnostic(
        "missing-kind",
        `Missing check in "${type}"`,
        `A ${type} block must not be empty. Add wait_for { … } or command { … }.`,
        { range: content.header },
      ),
    );
    return false;
  });
}
