/** @module Detects settings that prevent the embedded engine from reading or writing a state in any backend. */
import { type Configuration, checkRequiredVersion, isOverride } from "../../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { Block } from "../../../lang/hcl/syntax-tree.ts";

/**
 * Checks for a `required_version` that the embedded engine does not satisfy. Commands such as `state push` never
 * evaluate the configuration, so this is their only check.
 *
 * @returns the error, or undefined if the state may be used
 */
export function checkStateRestrictions(
  configuration: Pick<Configuration, "unsupportedBlocks" | "diagnostics">,
): Diagnostic | undefined {
  for (const block of settingsBlocks(configuration)) {
    const problem = checkRequiredVersion(block);
    if (problem !== undefined)
      return errorDiagnostic("unsupported-required-version", "Unsupported required_version", problem, {
        range: block.header,
      });
  }
  // Refuse to use the state if an override file such as `override.tf` has errors, because they could hide an encryption
  // or backend setting.
  return configuration.diagnostics.find(
    ({ severity, range }) => severity === "error" && range !== undefined && isOverride(range.file.name),
  );
}

/** Checks whether a `terraform` block contains a `cloud` block, which the embedded engine does not support. */
export const hasCloudBlock = (configuration: Pick<Configuration, "unsupportedBlocks">): boolean =>
  settingsBlocks(configuration).some(({ body }) =>
    body.items.some((item) => item.kind === "block" && item.type === "cloud"),
  );

const settingsBlocks = ({ unsupportedBlocks }: Pick<Configuration, "unsupportedBlocks">): readonly Block[] =>
  unsupportedBlocks.map(({ block }) => block).filter(({ type }) => type === "terraform" || type === "tofu");
