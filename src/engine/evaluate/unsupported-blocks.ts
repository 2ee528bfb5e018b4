/** @module Finds the configuration blocks that the embedded engine does not support. */
import type { Configuration } from "../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { isSupportedBackend } from "../state/backend/backends.ts";

/** A block that the embedded engine does not support. */
export interface UnsupportedBlock {
  /** The source location of the block's header. All calls of a module share the same range object. */
  readonly range: SourceRange;
  /** A sentence that explains which feature the embedded engine lacks. */
  readonly reason: string;
}

/**
 * Returns the blocks of one module that the embedded engine does not support.
 *
 * @param isCalled whether the configuration is a child module, which must not configure the provider
 */
export function findUnsupportedBlocks(
  { unsupportedBlocks, backend, providers }: Configuration,
  isCalled: boolean,
): readonly UnsupportedBlock[] {
  const found: UnsupportedBlock[] = unsupportedBlocks.map(({ block, reason }) => ({
    range: block.header,
    reason,
  }));
  if (backend !== undefined && !isSupportedBackend(backend.type)) {
    const reason = `The embedded engine does not support the ${quoted(backend.type)} backend.`;
    found.push({ range: backend.range, reason });
  }
  if (isCalled)
    for (const { header } of providers)
      found.push({
        range: header,
        reason: "The embedded engine allows provider blocks only in the root module.",
      });
  return found;
}

/** Returns an error for each block that the embedded engine does not support. These errors prevent planning. */
export const checkUnsupportedBlocks = (
  configuration: Configuration,
  isCalled: boolean,
): readonly Diagnostic[] =>
  findUnsupportedBlocks(configuration, isCalled).map(({ range, reason }) =>
    errorDiagnostic("external-engine-required", "External engine required", `${reason} Use -engine=tofu.`, {
      range,
    }),
  );
