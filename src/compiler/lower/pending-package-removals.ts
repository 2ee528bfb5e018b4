/**
 * @module Builds the list of packages that later steps remove. Removing a package may also remove the packages that
 * depend on it, which is allowed if a later step would remove them anyway.
 * The list is built at compile time because the provider receives only one step at a time. A later step is left out if
 * it refers to values that are not available to the earlier step. The user must then list those packages explicitly.
 */
import type { Attribute, Expression } from "../../lang/hcl/syntax-tree.ts";
import type { CircuitDeclaration, StepDeclaration } from "../declare/declaration.ts";
import { literalString } from "../hosts/literal-expressions.ts";
import { bindLaterStepEach, keyVariable, valueVariable } from "./later-step-each.ts";
import { resolveExpression } from "./resolve-references.ts";
import type { CircuitNameScope } from "./scope.ts";
import { buildAt, type SyntaxNodeBuilder } from "./syntax-builder.ts";

const settingName = "removed_later";

const nameVariable = "conn3x_name";

const removedStates: readonly unknown[] = ["absent", "purged"];

/**
 * Builds a package step's `removed_later` argument, which lists the packages that later steps remove.
 *
 * @param scope the scope of the step's own settings
 * @returns undefined if the resource type has no such argument or no later step removes packages
 */
export function buildLaterRemovals(
  step: StepDeclaration,
  scope: CircuitNameScope,
  circuit: CircuitDeclaration,
): Attribute | undefined {
  if (step.kind?.schema.attributes[settingName] === undefined || step.settings === undefined)
    return undefined;
  const build = buildAt(step.settings);
  const from = circuit.steps.indexOf(step) + (step.forEach === undefined ? 1 : 0);
  const lists = circuit.steps
    .slice(from)
    .flatMap((other) => (other.runOn === undefined ? (buildRemovedNames(other, scope, build) ?? []) : []));
  if (lists.length === 0) return undefined;
  return build.attribute(settingName, build.call("flatten", build.tuple(lists)));
}

const findArgument = ({ settings }: StepDeclaration, name: string): Expression | undefined =>
  settings?.body.items.find((item): item is Attribute => item.kind === "attribute" && item.name === name)
    ?.expression;

/**
 * Builds the list of package names that a step removes on the same host. Returns undefined if the step removes no
 * packages.
 */
function buildRemovedNames(
  other: StepDeclaration,
  scope: CircuitNameScope,
  build: SyntaxNodeBuilder,
): Expression | undefined {
  const state = other.kind?.schema.attributes[settingName] && findArgument(other, "state");
  if (state === undefined) return undefined;
  const text = literalString(state);
  if (text !== undefined && !removedStates.includes(text)) return undefined;
  const [name, names] = [findArgument(other, "name"), findArgument(other, "names")];
  const list = names ?? (name && build.tuple([name]));
  if (list === undefined) return undefined;
  const problems: unknown[] = [];
  const { forEach } = other;
  const each = bindLaterStepEach(other, scope);
  const resolve = (expression: Expression) =>
    resolveExpression(expression, { ...scope, where: `step "${other.name}"`, each }, (problem) =>
      problems.push(problem),
    );
  const stateConditions =
    text === undefined
      ? [
          build.call(
            "contains",
            build.tuple(removedStates.map((word) => build.string(String(word)))),
            build.call("coalesce", resolve(state), build.string("present")),
          ),
        ]
      : [];
  const conditions = [
    ...stateConditions,
    ...(other.when === undefined ? [] : [resolve(other.when.expression)]),
  ];
  const removed = conditions.reduce(
    (collection, condition) =>
      build.forTuple({ valueName: nameVariable, collection, value: build.path(nameVariable), condition }),
    resolve(list),
  );
  const all =
    forEach === undefined
      ? removed
      : build.forTuple({
          keyName: keyVariable,
          valueName: valueVariable,
          collection: resolve(forEach),
          value: removed,
        });
  return problems.length === 0 ? all : undefined;
}
