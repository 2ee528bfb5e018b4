/**
 * @module Reads the `conn3x` entry of `required_providers`, and determines the provider's source address for a whole
 * configuration.
 * Source: OpenTofu's "Provider Requirements".
 */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Attribute, Block, Expression, HclBody } from "../../lang/hcl/syntax-tree.ts";
import { formatFileAndLine } from "../declare/labels.ts";
import { literalKey, literalString } from "../hosts/literal-expressions.ts";
import type { Configuration } from "../model.ts";
import { collectConfigurations } from "./collect-configurations.ts";
import { isOverride } from "./configuration-files.ts";

/**
 * The provider's source address if the configuration declares none. It includes the registry host so that OpenTofu and
 * Terraform record the same provider in the state.
 */
export const providerSource = "registry.opentofu.org/conn3x/conn3x";

/** The `conn3x` entry that the user wrote in `required_providers`. */
export interface ProviderRequirement {
  readonly entry: Attribute;
  /** The expression of the `source` argument. The legacy form `conn3x = "~> 1.0"` has none. */
  readonly sourceExpression: Expression | undefined;
  /** The source address as written, or undefined if the entry has no literal `source`. */
  readonly source: string | undefined;
}

/** Returns the entries of all `required_providers` blocks in a module. */
export const listRequiredProviders = ({ sources }: Pick<Configuration, "sources">): readonly Attribute[] =>
  sources
    .flatMap(({ body }) => findBlocks(body, "terraform", "tofu"))
    .flatMap(({ body }) => findBlocks(body, "required_providers"))
    .flatMap(({ body }) => body.items)
    .filter((item) => item.kind === "attribute");

/** Returns the entry that applies to a module. An entry in an override file replaces all earlier entries. */
export function findProviderRequirement(
  module: Pick<Configuration, "sources">,
): ProviderRequirement | undefined {
  const entries = listRequiredProviders(module).filter(({ name }) => name === "conn3x");
  const entry = entries.findLast(({ file }) => isOverride(file.name)) ?? entries[0];
  if (entry === undefined) return undefined;
  const { expression } = entry;
  const items = expression.kind === "object" ? expression.items : [];
  const sourceExpression = items.findLast(({ key }) => literalKey(key) === "source")?.value;
  return { entry, sourceExpression, source: sourceExpression && literalString(sourceExpression) };
}

const findBlocks = ({ items }: HclBody, ...types: readonly string[]): readonly Block[] =>
  items.filter((item): item is Block => item.kind === "block" && types.includes(item.type));

const listRequirements = (root: Configuration): readonly ProviderRequirement[] =>
  collectConfigurations(root).flatMap((module) => findProviderRequirement(module) ?? []);

/**
 * Returns the source address that the root module declares, as written. If it declares none, the address comes from a
 * local module. Returns undefined if no module declares one.
 */
export const findDeclaredProviderSource = (root: Configuration): string | undefined =>
  listRequirements(root).find(({ source }) => source !== undefined)?.source;

/**
 * Converts a source address to the form `HOST/NAMESPACE/TYPE` that states and plans use.
 *
 * @param registry the host of the engine's default registry
 */
export function qualifyProviderSource(source: string, registry = "registry.opentofu.org"): string {
  const parts = source.toLowerCase().replace(":443/", "/").split("/");
  return [...[registry, "hashicorp"].slice(0, Math.max(0, 3 - parts.length)), ...parts].join("/");
}

/** Returns the provider's full source address for a configuration, as OpenTofu reports it. */
export const getProviderName = (root: Configuration): string =>
  qualifyProviderSource(findDeclaredProviderSource(root) ?? providerSource);

/** Reports the entries that would make a module use a different provider than the rest of the configuration. */
export function checkProviderRequirements(root: Configuration): readonly Diagnostic[] {
  const requirements = listRequirements(root);
  const first = requirements.find(({ source }) => source !== undefined);
  const expected = first?.source ?? providerSource;
  return requirements.flatMap(({ entry, sourceExpression, source }) => {
    const range = sourceExpression ?? entry.nameRange;
    const fix = `Set source = "${expected}".`;
    if (source === undefined) {
      // The generated override file cannot supply the source. It would replace the whole entry, so OpenTofu would
      // ignore an edited version until the next compilation.
      const detail = `The conn3x entry in required_providers needs a source that is a literal string. Write the entry as an object that contains this line:\n\n  source = "${expected}"`;
      return [errorDiagnostic("missing-provider-source", "Missing provider source", detail, { range })];
    }
    if (qualifyProviderSource(source) === qualifyProviderSource(expected)) return [];
    const detail = `This module requires conn3x from "${source}", but ${formatFileAndLine(first!.entry)} requires it from "${expected}". OpenTofu would treat them as two providers, and the module would not receive the provider's configuration. ${fix}`;
    return [
      errorDiagnostic("conflicting-provider-source", "Conflicting provider sources", detail, { range }),
    ];
  });
}
