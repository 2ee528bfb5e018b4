/**
 * @module Builds the lists of packages that the other steps of a circuit remove. A step may remove such a package as a
 * side effect, and must not install a package that depends on it. It also builds the list of packages that the
 * other steps pin, which an upgrade must leave alone.
 * The lists are built at compile time because the provider receives only one step at a time. A step is left out if it
 * refers to values that are not available to the step that receives the list.
 */
import { type Attribute, type Expression, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { memoize } from "../../values/memoize.ts";
import { type CircuitDeclaration, getPosition, type StepDeclaration } from "../declare/declaration.ts";
import { literalString } from "../hosts/literal-expressions.ts";
import { addListFallback } from "./for-each-fallback.ts";
import { bindLaterStepEach, repeatForLaterStep } from "./later-step-each.ts";
import { resolveExpression } from "./resolve-references.ts";
import type { CircuitNameScope } from "./scope.ts";
import { buildAt, type SyntaxNodeBuilder } from "./syntax-builder.ts";

const nameVariable = "conn3x_name";

const removedStates: readonly unknown[] = ["absent", "purged"];

/**
 * Builds a package step's `removed_earlier` and `removed_later` arguments, which list the packages that other steps
 * remove. An argument is omitted if the resource type lacks it, or if no such step exists.
 *
 * @param scope the scope of the step's own settings
 */
export function buildPackageRemovals(
  step: StepDeclaration,
  scope: CircuitNameScope,
  { steps, isInProcedure }: CircuitDeclaration,
): readonly Attribute[] {
  if (!hasRemovalLists(step) || step.settings === undefined || isInProcedure) return [];
  const build = buildAt(step.settings);
  const index = getPosition(steps, step);
  const removals = listPossibleRemovals(steps);
  const others = {
    removed_earlier: removals.filter((other) => getPosition(steps, other) < index),
    removed_later: removals.filter((other) =>
      other === step ? step.forEach : getPosition(steps, other) > index,
    ),
  };
  return Object.entries(others).flatMap(([name, candidates]) => {
    const lists = candidates.flatMap((other) => buildRemovedNames(other, scope, build) ?? []);
    return lists.length === 0 ? [] : build.attribute(name, build.call("flatten", build.tuple(lists)));
  });
}

/**
 * Builds the `pinned_by_steps` argument of an upgrade, which lists the packages for which other steps set `version`,
 * `versions` or `hold`. It is omitted if the resource type lacks it, or if no such step exists.
 */
export function buildPackagePins(
  step: StepDeclaration,
  scope: CircuitNameScope,
  { steps }: CircuitDeclaration,
): readonly Attribute[] {
  if (step.kind?.schema.attributes.pinned_by_steps === undefined || step.settings === undefined) return [];
  const build = buildAt(step.settings);
  const lists = steps
    .filter((other) => hasRemovalLists(other) && other.runOn === undefined)
    .flatMap((other) => {
      const [version, versions, hold] = ["version", "versions", "hold"].map((name) =>
        findArgument(other, name),
      );
      const isSet = (value: Expression) =>
        build.not(build.parentheses(build.equal(build.parentheses(value), build.nullValue())));
      const isTrue = (value: Expression) => build.call("coalesce", value, build.keyword(false));
      return [
        version && buildNames(other, scope, build, (resolve) => [isSet(resolve(version))]),
        versions && buildNames(other, scope, build, (resolve) => [isSet(resolve(versions))]),
        hold && buildNames(other, scope, build, (resolve) => [isTrue(resolve(hold))]),
      ].filter((list) => list !== undefined);
    });
  return lists.length === 0
    ? []
    : [build.attribute("pinned_by_steps", build.call("flatten", build.tuple(lists)))];
}

const hasRemovalLists = ({ kind }: StepDeclaration): boolean =>
  kind?.schema.attributes.removed_later !== undefined;

const findArgument = ({ settings }: StepDeclaration, name: string): Expression | undefined =>
  findAttribute(settings?.body, name)?.expression;

/** Returns the steps that may remove packages from their own host. */
const listPossibleRemovals = memoize((steps: readonly StepDeclaration[]): readonly StepDeclaration[] =>
  steps.filter((step) => {
    const state = hasRemovalLists(step) && step.runOn === undefined && findArgument(step, "state");
    return state && removedStates.includes(literalString(state) ?? "absent");
  }),
);

/** Builds the list of package names that one of {@link listPossibleRemovals} removes. */
function buildRemovedNames(
  other: StepDeclaration,
  scope: CircuitNameScope,
  build: SyntaxNodeBuilder,
): Expression | undefined {
  const state = findArgument(other, "state")!;
  const text = literalString(state);
  const states = build.tuple(removedStates.map((word) => build.string(String(word))));
  return buildNames(other, scope, build, (resolve) =>
    text === undefined
      ? [build.call("contains", states, build.call("coalesce", resolve(state), build.string("present")))]
      : [],
  );
}

/**
 * Builds the list of a package step's names, which is empty unless the step's `when` and the given conditions hold.
 * Returns undefined if the step refers to values that are not available in `scope`.
 */
function buildNames(
  other: StepDeclaration,
  scope: CircuitNameScope,
  build: SyntaxNodeBuilder,
  buildConditions: (resolve: (expression: Expression) => Expression) => readonly Expression[],
): Expression | undefined {
  const [name, names, versions] = ["name", "names", "versions"].map((one) => findArgument(other, one));
  const list = names ?? (name && build.tuple([name])) ?? (versions && build.call("keys", versions));
  if (list === undefined) return undefined;
  const problems: unknown[] = [];
  const { forEach } = other;
  const each = bindLaterStepEach(other, scope);
  const resolve = (expression: Expression) =>
    resolveExpression(expression, { ...scope, where: `step "${other.name}"`, each }, (problem) =>
      problems.push(problem),
    );
  const conditions = [
    ...buildConditions(resolve),
    ...(other.when === undefined ? [] : [resolve(other.when.expression)]),
  ];
  const selected = conditions.reduce(
    (collection, condition) =>
      build.forTuple({ valueName: nameVariable, collection, value: build.path(nameVariable), condition }),
    resolve(list),
  );
  const all = repeatForLaterStep(forEach && resolve(forEach), selected, build);
  return problems.length === 0 ? addListFallback(other, all) : undefined;
}
