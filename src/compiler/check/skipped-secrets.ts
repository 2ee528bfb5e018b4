/**
 * @module Fails an enabled step that is given a secret result of a skipped step. That result is null, and a null setting or
 * entry counts as omitted, so the step would run without the secret. The provider cannot tell where a null comes from.
 */
import type { AttributeAccess, Expression, HclBody } from "../../lang/hcl/syntax-tree.ts";
import { findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { displayName } from "../../values/step-name.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import type { NamedExpression, Resource } from "../model.ts";
import { findKind } from "./find-resource.ts";
import type { ResultReferences } from "./unavailable-results.ts";

type Locals = ReadonlyMap<string, NamedExpression>;

/** Returns a function that adds a precondition to a step or handler for each secret result that its settings pass on. */
export function createSkippedSecretChecks(
  references: ResultReferences,
  { resources, locals }: { readonly resources: readonly Resource[]; readonly locals: Locals },
): (step: Resource) => Resource {
  const secrets = resources.flatMap(({ address, origin }) =>
    Object.entries(findKind(address)?.schema.attributes ?? {}).flatMap(
      ([name, { sensitive, availableIf }]) => {
        const uses = sensitive && availableIf && references.get(address)?.filter((use) => use.name === name);
        if (!uses || uses.length === 0) return [];
        const message = `The "${name}" of ${displayName({ ...origin, address })} is null, because that step is skipped. Give both steps the same "when" condition, or provide another value with coalesce().`;
        return { uses, message };
      },
    ),
  );
  return (step) => {
    const when = findAttribute(step.body, "when")?.expression;
    const checks = (step.origin ? secrets : []).flatMap(({ uses, message }) =>
      listSettings(step.body).flatMap((setting) => {
        const isMissing = buildMissingTest(setting, uses, locals);
        if (isMissing === undefined) return [];
        const build = buildAt(setting);
        const isDisabled = when && build.equal(build.call("tobool", when), build.keyword(false));
        const isGiven = build.call("try", build.not(isMissing), build.keyword(true));
        return build.block("precondition", [
          build.attribute("condition", isDisabled ? build.binary(isDisabled, "||", isGiven) : isGiven),
          build.attribute("error_message", build.string(message)),
        ]);
      }),
    );
    if (checks.length === 0) return step;
    return { ...step, lifecycle: buildAt(step.range).body([...(step.lifecycle?.items ?? []), ...checks]) };
  };
}

/** `later_edits` is left out, because it repeats the settings of other steps, which may be disabled. */
const listSettings = ({ items }: HclBody): readonly Expression[] =>
  items.flatMap((item) =>
    item.kind === "block" ? listSettings(item.body) : item.name === "later_edits" ? [] : [item.expression],
  );

/**
 * Builds a condition that is true if the value of `setting` is or contains one of `uses` whose step is skipped. Returns
 * undefined if that cannot happen. It follows only expressions that pass a null on. The others reject or handle it.
 */
function buildMissingTest(setting: Expression, uses: readonly AttributeAccess[], locals: Locals) {
  const build = buildAt(setting);
  const no = build.keyword(false);
  const any = (tests: readonly (Expression | undefined)[]) => {
    const found = tests.filter((test) => test !== undefined);
    if (found.length < 2) return found[0];
    return build.call("anytrue", build.tuple(found.map((test) => build.call("try", test, no))));
  };
  // `keys` selects the part of the node's value that the setting uses.
  const visit = (node: Expression, keys: readonly Expression[]): Expression | undefined => {
    const [key, ...rest] = keys;
    switch (node.kind) {
      case "attributeAccess": {
        if (uses.includes(node)) {
          const isNull = build.equal(node, build.nullValue());
          return build.binary(build.attributeOf(node.object, "skipped"), "&&", isNull);
        }
        const local = findLocal(node, locals);
        return local ? visit(local.expression, keys) : visit(node.object, [build.string(node.name), ...keys]);
      }
      case "index":
        return visit(node.collection, [node.key, ...keys]);
      case "parentheses":
        return visit(node.inner, keys);
      case "meant":
        return visit(node.written, keys);
      case "call":
        if (node.name === "try") return node.args[0] && visit(node.args[0], keys);
        return passesNull.test(node.name) ? any(node.args.map((one) => visit(one, keys))) : undefined;
      case "conditional": {
        const [then, otherwise] = [visit(node.then, keys), visit(node.otherwise, keys)];
        return (then ?? otherwise) && build.conditional(node.condition, then ?? no, otherwise ?? no);
      }
      case "object": {
        const items = node.items.flatMap((item) => {
          const value = visit(item.value, rest);
          return value ? { key: item.key, value } : [];
        });
        return key && items[0] ? build.index({ ...node, items }, key) : any(items.map(({ value }) => value));
      }
      case "for": {
        const value = visit(node.value, rest);
        if (key) return value && build.index({ ...node, value }, key);
        return value && build.call("anytrue", { ...node, key: undefined, grouped: false, value });
      }
      default:
        return undefined;
    }
  };
  return visit(setting, []);
}

const findLocal = ({ object, name }: AttributeAccess, locals: Locals): NamedExpression | undefined =>
  object.kind === "variable" && object.name === "local" ? locals.get(name) : undefined;

const passesNull = /^(merge|sensitive|nonsensitive|tomap|tostring)$/;
