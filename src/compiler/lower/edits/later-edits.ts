/**
 * @module Builds the list of later steps that edit a file that a step delivers, such as a `line` after a `tree`.
 * The provider receives one instance at a time and a resource cannot refer to later steps, so the settings of those steps
 * are copied into the delivering step. A step is left out if it refers to values that are not available there. The plan
 * then rejects the pair.
 */

import { trustSettings } from "../../../host/login/index.ts";
import { type Attribute, type Block, type Expression, findAttribute } from "../../../lang/hcl/syntax-tree.ts";
import { secretEditMarker } from "../../../resources/framework/later-edits.ts";
import { getPathTraits, type PathTraits } from "../../../resources/framework/paths/path-traits.ts";
import { getNameBelow, removeExtraSlashes } from "../../../values/host-path.ts";
import { memoize } from "../../../values/memoize.ts";
import {
  type CircuitDeclaration,
  findMembersNamed,
  getPosition,
  type StepDeclaration,
} from "../../declare/declaration.ts";
import { literalString } from "../../hosts/literal-expressions.ts";
import { findHostDependencies } from "../../per-host/host-dependencies.ts";
import { addListFallback } from "../for-each-fallback.ts";
import { buildFirstHost } from "../host-order.ts";
import { bindLaterStepEach, repeatForLaterStep } from "../later-step-each.ts";
import { buildManagedPaths } from "../managed-paths.ts";
import { resolveExpression } from "../resolve-references.ts";
import { buildRestoredBy } from "../restore-settings.ts";
import { rewriteExpression } from "../rewrite-expression.ts";
import type { CircuitNameScope } from "../scope.ts";
import type { StepCompileContext } from "../step-compile-context.ts";
import { buildAt, type SyntaxNodeBuilder } from "../syntax-builder.ts";
import { getText, spell } from "./path-spelling.ts";
import { maySharePathWithSecret } from "./secret-edits.ts";

const editVariable = "conn3x_edit";

/** A step that delivers files, with the values that are needed to select and compile its later edits. */
interface DeliveringStep {
  readonly step: StepDeclaration;
  /** The `path` setting as it is written. */
  readonly path: Expression;
  readonly isDirectory: boolean;
  readonly context: StepCompileContext;
  readonly scope: CircuitNameScope;
  readonly build: SyntaxNodeBuilder;
}

/**
 * Builds the `later_edits` argument of a step that delivers files.
 *
 * @param scope the scope of the step's own settings
 * @param drift the step's `drift` block, including the settings in `ignore_changes`
 * @returns undefined if the step delivers no files or no later step can edit them. If the step ignores the content of its
 *   file, the list has at most the element {@link secretEditMarker}.
 */
export function buildLaterEdits(
  step: StepDeclaration,
  scope: CircuitNameScope,
  context: StepCompileContext,
  drift: Block | undefined,
): Attribute | undefined {
  const { circuit } = context;
  const role = step.kind && getPathTraits(step.kind.schema);
  if (role?.delivers === undefined || circuit.isInProcedure) return undefined;
  const path = findArgument(step.settings, "path");
  if (path === undefined || setsWriteOnly(step, role.delivers)) return undefined;
  const build = buildAt(step.settings!);
  const isDirectory = role.fills === true;
  if (toleratesDrift(drift, role.delivers)) {
    const mayHaveSecret = !isDirectory && maySharePathWithSecret(step, circuit);
    return mayHaveSecret
      ? build.attribute("later_edits", build.tuple([build.string(secretEditMarker)]))
      : undefined;
  }
  const delivering = { step, path, isDirectory, context, scope, build };
  const lists = [...(indexEditsByPath(circuit).get(removeExtraSlashes(spell(path)) || "/") ?? [])]
    .filter((other) => getPosition(circuit.steps, other) > getPosition(circuit.steps, step))
    .flatMap((other) => buildEdits(other, delivering) ?? []);
  if (lists.length === 0) return undefined;
  const all = build.call("flatten", build.tuple(lists));
  // Use null for an empty list, so that a step whose files turn out not to be edited has no change in its state.
  const nonEmpty = build.forTuple({
    valueName: editVariable,
    collection: build.tuple([all]),
    value: build.path(editVariable),
    condition: build.not(
      build.parentheses(build.equal(build.call("length", build.path(editVariable)), build.number(0))),
    ),
  });
  return build.attribute(
    "later_edits",
    lists.every(isSingleEdit) ? build.tuple(lists) : build.call("one", nonEmpty),
  );
}

/** Lists the steps that may be later edits under their path and under each directory above it, in their order. */
const indexEditsByPath = memoize(
  (circuit: CircuitDeclaration): ReadonlyMap<string, ReadonlySet<StepDeclaration>> => {
    const { steps } = circuit;
    const index = new Map<string, Set<StepDeclaration>>();
    for (const [end, step] of steps.entries()) {
      const path = findArgument(step.settings, "path");
      if (path === undefined || getAmendedPart(step) === undefined) continue;
      // The spelling depends on the position of the delivering step, but changes only at and before a step that it refers to.
      const starts = new Set([end]);
      for (const start of starts) {
        const inlined = inlineSettings(path, steps, start, end);
        for (const name of findHostDependencies(inlined, circuit).steps)
          for (const other of findMembersNamed(steps, name))
            starts.add(getPosition(steps, other)).add(getPosition(steps, other) - 1);
        const parts = removeExtraSlashes(spell(inlined)).split("/");
        for (const key of parts.map((_, i) => parts.slice(0, i + 1).join("/") || "/"))
          index.getOrInsertComputed(key, () => new Set()).add(step);
      }
    }
    return index;
  },
);

const isSingleEdit = (node: Expression): boolean => node.kind === "call" && node.name === "jsonencode";

const findArgument = (block: Block | undefined, name: string): Expression | undefined =>
  findAttribute(block?.body, name)?.expression;

/**
 * Checks whether a step has a write-only setting, whose value and hash must not be stored.
 *
 * @param names the settings to check. Default: all of them.
 */
const setsWriteOnly = ({ kind, settings }: StepDeclaration, names?: readonly string[]): boolean =>
  Object.entries(kind!.schema.attributes).some(
    ([name, { writeOnly }]) => writeOnly && (names?.includes(name) ?? true) && findArgument(settings, name),
  );

/** Checks whether a `drift` block may leave changes to one of the named settings in place. */
function toleratesDrift(drift: Block | undefined, names: readonly string[]): boolean {
  const mode = findArgument(drift, "mode");
  if (mode !== undefined && literalString(mode) !== "enabled") return true;
  const ignore = findArgument(drift, "ignore");
  let isIgnored = false;
  if (ignore !== undefined)
    rewriteExpression(ignore, (node) => {
      isIgnored ||= names.includes(literalString(node) ?? "");
      return undefined;
    });
  return isIgnored;
}

/** Builds the edit or the list of edits that a later step contributes, or undefined if it contributes none. */
function buildEdits(other: StepDeclaration, delivering: DeliveringStep): Expression | undefined {
  const { step, scope, build } = delivering;
  const path = findEditedPath(other, delivering);
  if (path === undefined) return undefined;
  const { steps } = delivering.context.circuit;
  const inline = (expression: Expression) =>
    inlineSettings(expression, steps, getPosition(steps, step), getPosition(steps, other));
  if (!isDelivered(delivering, inline(path), other)) return undefined;
  const problems: unknown[] = [];
  const report = (problem: unknown) => problems.push(problem);
  const { forEach, when } = other;
  const each = bindLaterStepEach(other, scope);
  const resolve = (expression: Expression) =>
    resolveExpression(inline(expression), { ...scope, each }, report);
  const conditions = [
    ...(when === undefined ? [] : [build.call("coalesce", resolve(when.expression), build.keyword(true))]),
    ...(other.runOnce && !step.runOnce ? [buildIsFirstHost(delivering)] : []),
  ];
  const managed = buildManagedPaths(other, scope, { ...delivering.context, report }, inline);
  const generated = [managed, buildRestoredBy(other, delivering.context)].flatMap((one) => one ?? []);
  const edit = encodeEdit(other, resolve(path), generated, resolve, build);
  // The edit is the value of the outermost expression, so that it is only evaluated if all conditions hold.
  const selected =
    conditions.length === 0
      ? edit
      : build.forTuple({
          valueName: editVariable,
          collection: conditions.reduce(
            (collection, condition) =>
              build.forTuple({
                valueName: editVariable,
                collection,
                value: build.path(editVariable),
                condition,
              }),
            build.tuple([build.keyword(true)]),
          ),
          value: edit,
        });
  const all = repeatForLaterStep(forEach && resolve(forEach), selected, build);
  const guarded = forEach === undefined ? all : addListFallback(other, all);
  return problems.length === 0 ? guarded : undefined;
}

const buildIsFirstHost = ({ scope, build }: DeliveringStep): Expression =>
  build.call("contains", build.call("keys", buildFirstHost(scope.circuit, build)), scope.hostName(build));

/** Returns the path of the file that a step edits, or undefined if the delivering step cannot or need not apply it. */
function findEditedPath(
  other: StepDeclaration,
  { step, isDirectory }: DeliveringStep,
): Expression | undefined {
  const amends = getAmendedPart(other);
  // The permissions of a single file are settings of its step, so a step that sets others is a conflict.
  if (amends === undefined || (amends === "permissions" && !isDirectory) || setsWriteOnly(other))
    return undefined;
  if (getLoginText(other) !== getLoginText(step) || getText(other.runOn) !== getText(step.runOn))
    return undefined;
  return findArgument(other.settings, "path");
}

/** Returns the part of an existing file that a step changes, if it changes one. */
function getAmendedPart({ kind, settings }: StepDeclaration): PathTraits["amends"] {
  const role = kind && getPathTraits(kind.schema);
  return role?.overrides?.with.some((name) => findArgument(settings, name)) ? "permissions" : role?.amends;
}

/** Returns the source of a step's `ssh` settings. Trusted accounts alone do not make it a different login. */
function getLoginText({ ssh }: StepDeclaration) {
  const onlyTrusts =
    ssh?.form === "block" && [...ssh.settings.keys()].every((name) => trustSettings.includes(name));
  return getText(onlyTrusts ? undefined : ssh?.range);
}

/**
 * Replaces references to arguments, such as `step.code.path`, with their expressions. This applies to all arguments of the
 * delivering step, and to those that identify the object of a later step that always runs.
 *
 * @param start the position of the delivering step in `steps`
 * @param end the position of the first step that the expression cannot refer to
 */
const inlineSettings = (
  expression: Expression,
  steps: readonly StepDeclaration[],
  start: number,
  end: number,
): Expression =>
  rewriteExpression(expression, (node, bound) => {
    if (node.kind !== "attributeAccess" || node.object.kind !== "attributeAccess") return undefined;
    const { object: root, name } = node.object;
    if (root.kind !== "variable" || root.name !== "step" || bound.size > 0) return undefined;
    const index =
      findMembersNamed(steps, name)
        .map((one) => getPosition(steps, one))
        .find((position) => start <= position && position < end) ?? -1;
    const step = steps[index];
    if (step === undefined || step.forEach !== undefined) return undefined;
    if (index > start && (step.when || step.runOnce || !step.kind?.schema.attributes[node.name]?.identity))
      return undefined;
    const own = findArgument(step.settings, node.name);
    return own && buildAt(node).parentheses(inlineSettings(own, steps, start, index));
  });

/** Checks whether the way in which two paths are written proves that the step delivers the edited path. */
function isDelivered(
  { path: root, isDirectory }: DeliveringStep,
  path: Expression,
  { settings }: StepDeclaration,
): boolean {
  const [outer, inner] = [root, path].map((one) => removeExtraSlashes(spell(one))) as [string, string];
  // `each` has a different value in each step.
  if (outer.includes("\0") && /\beach\b/.test(outer)) return false;
  const name = getNameBelow(outer, inner);
  if (name !== "") return name !== undefined && isDirectory;
  return !isDirectory || findArgument(settings, "recurse") !== undefined;
}

/** Builds one element of `later_edits`, in the format that `parseLaterEdits` reads. */
function encodeEdit(
  { kind, settings }: StepDeclaration,
  path: Expression,
  generated: readonly Attribute[],
  resolve: (expression: Expression) => Expression,
  build: SyntaxNodeBuilder,
): Expression {
  const { type, schema } = kind!;
  // `triggers` does not affect the result, and often refers to the revision of the delivering step.
  const omitted = ["triggers", ...(getPathTraits(schema).overrides?.without ?? [])];
  const written = settings!.body.items
    .filter((item) => item.kind === "attribute")
    .filter(({ name }) => !omitted.includes(name) && Object.hasOwn(schema.attributes, name))
    .map(({ name, expression }) => [name, resolve(expression)] as const);
  const all = [...written, ...generated.map(({ name, expression }) => [name, expression] as const)];
  const select = (affectsHost: boolean) =>
    build.object(
      Object.fromEntries(
        all.filter(([name]) => (schema.attributes[name]!.hostEffect !== false) === affectsHost),
      ),
    );
  return build.call(
    "jsonencode",
    build.object({ type: build.string(type), path, settings: select(true), options: select(false) }),
  );
}
