/**
 * @module Checks `required_version` against the OpenTofu version whose language the embedded engine implements.
 * Source: https://opentofu.org/docs/language/expressions/version-constraints/, and hashicorp/go-version for the syntax.
 */
import type { Attribute, Block } from "../../lang/hcl/syntax-tree.ts";
import { isNullLiteral, literalString } from "../hosts/literal-expressions.ts";

/** The OpenTofu version whose language the embedded engine implements and is tested against. */
const languageVersion = [1, 12, 6];

/**
 * Matches one version constraint, such as `>= 1.11`. Prerelease versions do not match, because OpenTofu rejects them in
 * `required_version`.
 */
const constraintSyntax =
  /^\s*(<=|>=|!=|~>|<|>|=|)\s*v?(\d+(?:\.\d+)*)(?:\+[\dA-Za-z~-]+(?:\.[\dA-Za-z~-]+)*)?\s*$/;

/**
 * Checks the `required_version` of a `terraform` block against the OpenTofu version that the embedded engine
 * implements.
 *
 * @returns an explanation if the constraint is not met, and otherwise undefined
 */
export function checkRequiredVersion({ body }: Block): string | undefined {
  const expression = body.items.find(
    (item): item is Attribute => item.kind === "attribute" && item.name === "required_version",
  )?.expression;
  if (expression === undefined || isNullLiteral(expression)) return undefined;
  const text = expression.kind === "number" ? expression.text : literalString(expression);
  const results = text?.split(",").map(isSatisfied);
  if (results === undefined || results.includes(undefined))
    return 'The required_version argument is not a literal version constraint such as ">= 1.11, < 2.0".';
  return results.includes(false)
    ? `The required_version constraint is "${text}", but the embedded engine implements OpenTofu ${languageVersion.join(".")}. Change the constraint, or run an engine that satisfies it.`
    : undefined;
}

/** Evaluates a single constraint such as `~> 1.12`. Returns undefined if its syntax is invalid. */
function isSatisfied(constraint: string): boolean | undefined {
  const [, operator, version] = constraintSyntax.exec(constraint) ?? [];
  if (version === undefined) return undefined;
  const segments = version.split(".").map(Number);
  const differences = Array.from(
    { length: Math.max(segments.length, languageVersion.length) },
    (_, index) => (languageVersion[index] ?? 0) - (segments[index] ?? 0),
  );
  const order = differences.find((difference) => difference !== 0) ?? 0;
  switch (operator) {
    case "!=":
      return order !== 0;
    case ">":
      return order > 0;
    case ">=":
      return order >= 0;
    case "<":
      return order < 0;
    case "<=":
      return order <= 0;
    case "~>":
      // Only the rightmost segment may increase, so `~> 1.11` allows 1.12 but `~> 1.11.0` does not.
      return (
        order >= 0 &&
        segments.length <= languageVersion.length &&
        differences.slice(0, segments.length - 1).every((difference) => difference === 0)
      );
    default:
      return order === 0;
  }
}
