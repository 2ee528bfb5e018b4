/**
 * @module Adds fallback values for OpenTofu and Terraform, which evaluate the settings of a skipped step too (rule L4).
 * The embedded engine does the same while it decodes a step.
 *
 *     path = try(var.site.path, var.site != null ? var.site.path : null)
 *
 * The second argument repeats the error of the first one, unless the condition is false. Without `try`, the
 * conditional would make the path unknown while the condition is unknown, which would replace the object.
 */

import { type Expression, findAttribute, type HclBody } from "../../lang/hcl/syntax-tree.ts";
import { isKnownString } from "../hosts/literal-expressions.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import { type Configuration, isGuardedStep, type Resource } from "../model.ts";
import { expressionToJson } from "./json-expression.ts";

/** The length up to which a value is repeated. It is measured in JSON, which does not depend on the source's syntax. */
const maxRepeatedLength = 120;

/** The arguments that the compiler generates from the step's identity and login. */
const unguardedNames = [
  "when",
  "ssh",
  "credentials",
  "delegated",
  "removal_scopes",
  "restored_by",
  "migration_scope",
  "step_address",
  "sensitive_values",
  "execution",
];

/**
 * Returns the body of a resource. In a step with a condition, each setting that can fail is null if the step is skipped.
 *
 * @param locals the local values of the resource's module
 */
export function addSettingFallbacks(resource: Resource, locals: Configuration["locals"]): HclBody {
  const { body, origin } = resource;
  const condition = isGuardedStep(resource) ? findAttribute(body, "when")?.expression : undefined;
  if (condition === undefined) return body;
  const host = origin!.ownKeys ? "each.value.host" : "each.value";
  const strings = new Set(["each.key", "each.value.key", `${host}.name`, `${host}.address`]);
  const isString = (node: Expression): boolean =>
    strings.has(spell(node)) || /^path\.\w+$/.test(spell(node)) || isStringLocal(node, locals);
  const items = body.items.map((item) => {
    if (item.kind === "block" || unguardedNames.includes(item.name) || !canFail(item.expression, isString))
      return item;
    const build = buildAt(item.expression);
    const test = condition.kind === "conditional" ? build.parentheses(condition) : condition;
    // A value such as a script is too long to repeat, so an index that is out of range provides the error.
    const fallback =
      JSON.stringify(expressionToJson(item.expression)).length > maxRepeatedLength
        ? build.index(
            build.tuple([build.nullValue()]),
            build.conditional(test, build.number(1), build.number(0)),
          )
        : build.conditional(test, item.expression, build.nullValue());
    return { ...item, expression: build.call("try", item.expression, fallback) };
  });
  return { ...body, items };
}

/**
 * Checks whether the evaluation of an expression can fail. Most settings cannot, and are written as they are.
 *
 * @param isString recognises the references that are known to be strings other than null
 */
function canFail(node: Expression, isString: (reference: Expression) => boolean): boolean {
  switch (node.kind) {
    case "number":
    case "keyword":
      return false;
    case "template":
      return !node.parts.every(
        (part) => part.kind === "literal" || (part.kind === "interpolation" && isString(part.expression)),
      );
    case "tuple":
      return node.items.some((item) => canFail(item, isString));
    case "object":
      return node.items.some(({ key, value }) => key.kind !== "variable" || canFail(value, isString));
    case "call":
      return node.name !== "try" || node.expandFinal || node.args.every((one) => canFail(one, isString));
    default:
      return !isString(node) && !/^(?:(?:var|local)\.[\w-]+|each\.value\.value)$/.test(spell(node));
  }
}

/** Checks whether an expression refers to a local value that is a string template, and so is never null. */
function isStringLocal(node: Expression, locals: Configuration["locals"]): boolean {
  if (node.kind !== "attributeAccess" || spell(node.object) !== "local") return false;
  const local = locals.get(node.name);
  return local !== undefined && isKnownString(local.expression);
}

/** Returns a reference such as `var.port` as a string. Any other expression yields a string that is not a reference. */
const spell = (node: Expression): string =>
  node.kind === "variable"
    ? node.name
    : node.kind === "attributeAccess"
      ? `${spell(node.object)}.${node.name}`
      : "?";
