/** @module Detects settings that prevent the embedded engine from reading or writing a state in any backend. */
import { type Configuration, checkRequiredVersion, isOverride } from "../../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { Block } from "../../../lang/hcl/syntax-tree.ts";

/**
 * Checks for state encryption, which is not implemented, and for a `required_version` that the embedded engine does not
 * satisfy. Commands such as `state push` never evaluate the configuration, so this is their only check.
 *
 * @returns the error, or undefined if the state may be used
 */
export function checkStateRestrictions(
  configuration: Pick<Configuration, "unsupportedBlocks" | "diagnostics">,
  environment: NodeJS.ProcessEnv,
): Diagnostic | undefined {
  // Treat a blank TF_ENCRYPTION as unset, as OpenTofu does. Never print its value, because it contains encryption keys.
  if (environment.TF_ENCRYPTION?.trim())
    return unsupportedEncryption("The environment variable TF_ENCRYPTION");
  if (hasSettingsBlock(configuration, "encryption")) return unsupportedEncryption("An encryption block");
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

/** Tests whether a `terraform` block contains a block that the embedded engine does not support. */
export const hasSettingsBlock = (
  configuration: Pick<Configuration, "unsupportedBlocks">,
  type: "cloud" | "encryption",
): boolean => listSettingsBlocks(configuration, type).length > 0;

/** Returns the blocks of a type that are nested in the `terraform` blocks. */
export const listSettingsBlocks = (
  configuration: Pick<Configuration, "unsupportedBlocks">,
  type: "cloud" | "encryption",
): readonly Block[] =>
  settingsBlocks(configuration).flatMap(({ body }) =>
    body.items.flatMap((item) => (item.kind === "block" && item.type === type ? [item] : [])),
  );

const settingsBlocks = ({ unsupportedBlocks }: Pick<Configuration, "unsupportedBlocks">): readonly Block[] =>
  unsupportedBlocks.map(({ block }) => block).filter(({ type }) => type === "terraform" || type === "tofu");

const unsupportedEncryption = (source: string): Diagnostic =>
  errorDiagnostic(
    "unsupported-state-encryption",
    "Unsupported state encryption",
    `${source} configures encryption, but the embedded engine can store states and plans only in clear text. Nothing was changed. Use -engine=tofu, or remove the setting if this state does not need encryption.`,
  );
