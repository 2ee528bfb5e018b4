/**
 * @module Treats a reference as unknown if its target is unsupported by the embedded engine or failed to compile. This
 * avoids misleading follow-up errors.
 */

import {
  type Configuration,
  mayBeSkippedDeclaration,
  type SkippedDeclarations,
} from "../../../compiler/index.ts";
import type { ReferenceResolution } from "../../../lang/eval/scope.ts";
import type { Block } from "../../../lang/hcl/syntax-tree.ts";
import { invalidExpressionRoot } from "../../../lang/hcl/syntax-tree.ts";
import type { PathStep } from "../../../values/path.ts";
import { dynamicType } from "../../../values/type.ts";
import { unknownValue } from "../../../values/value.ts";

/**
 * Creates a function that resolves references to unsupported or invalid blocks as unknown values. It returns undefined
 * for all other references, so that they are resolved normally.
 */
export function createUnknownNameResolver(
  configuration: Configuration,
): (root: string, steps: readonly PathStep[]) => ReferenceResolution | undefined {
  const { unsupportedBlocks, skipped } = configuration;
  const isMissing = skipped === undefined ? () => false : createLostNameCheck(configuration, skipped);
  const addresses = new Set(unsupportedBlocks.flatMap(({ block }) => blockAddress(block) ?? []));
  const types = new Set(unsupportedBlocks.flatMap(({ block }) => otherProviderType(block) ?? []));
  const declared = new Set(configuration.resources.map(({ type }) => type));
  const ephemeral = new Set(configuration.ephemeralResources?.map(({ address }) => address));
  // The compiler has already reported references to undeclared resource types.
  const isUndeclared = (root: string): boolean => root.includes("_") && !declared.has(root);
  return (root, steps) => {
    const [first, second] = steps;
    const name =
      first === undefined || "index" in first ? "" : "attribute" in first ? first.attribute : first.key;
    if (
      root === "ephemeral" &&
      second !== undefined &&
      "attribute" in second &&
      ephemeral.has(`${root}.${name}.${second.attribute}`)
    )
      return undefined;
    return root === invalidExpressionRoot ||
      alwaysUnknownRoots.has(root) ||
      types.has(root) ||
      isUndeclared(root) ||
      addresses.has(`${root}.${name}`) ||
      isMissing(root, name)
      ? { value: unknownValue(dynamicType), consumed: steps.length }
      : undefined;
  };
}

/** The reference prefixes that need no declaration, such as `each` in `each.key`. */
const builtinRoots: ReadonlySet<string> = new Set(["each", "count", "self", "path", "terraform", "tofu"]);

/**
 * Returns a function that checks whether an unresolved reference might point to a block that the compiler skipped
 * because of an error.
 */
function createLostNameCheck(
  { variables, locals, modules, resources }: Configuration,
  skipped: SkippedDeclarations,
): (root: string, name: string) => boolean {
  const values: Readonly<Record<string, ReadonlyMap<string, unknown>>> = {
    var: variables,
    local: locals,
    module: modules,
  };
  const understood = resources.filter(({ name }) => !skipped.members.has(name));
  const addresses = new Set(understood.map(({ address }) => address));
  return (root, name) => {
    if (builtinRoots.has(root) || !mayBeSkippedDeclaration(root, name, skipped)) return false;
    return Object.hasOwn(values, root) ? !values[root]!.has(name) : !addresses.has(`${root}.${name}`);
  };
}

const alwaysUnknownRoots: ReadonlySet<string> = new Set(["data", "ephemeral"]);

/**
 * Returns the full address of an unsupported `resource` or `module` block. The type alone would be ambiguous, because
 * other blocks of that type may be supported.
 */
function blockAddress({ type, labels }: Block): string | undefined {
  const names = labels.map(({ value }) => value).join(".");
  return type === "resource" ? names : type === "module" ? `module.${names}` : undefined;
}

const otherProviderType = ({ type, labels }: Block): string | undefined =>
  type === "resource" && !labels[0]?.value.startsWith("conn3x_") ? labels[0]?.value : undefined;
