/** @module Orders the `encryption` blocks of a module. The engine validates and merges their contents. */
import { type DiagnosticCallback, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { Block } from "../../../lang/hcl/syntax-tree.ts";
import { isOverride } from "../../source/configuration-files.ts";

/** Returns the blocks with those of override files last, and reports the duplicates that OpenTofu rejects. */
export function orderEncryptionBlocks(
  blocks: readonly Block[],
  report: DiagnosticCallback,
): readonly Block[] {
  const overrides = blocks.filter(({ file }) => isOverride(file.name));
  const primary = blocks.filter((block) => !overrides.includes(block));
  const repeated = overrides.filter(({ file }, index) => overrides[index - 1]?.file === file);
  for (const { header } of [...primary.slice(1), ...repeated])
    report(
      errorDiagnostic(
        "duplicate-encryption-block",
        "Duplicate encryption block",
        "A module may have only one encryption block, plus one in each override file. Merge the blocks.",
        { range: header },
      ),
    );
  return [...primary, ...overrides];
}
