/**
 * @module Compiles the `maintenance` blocks of a circuit to handler resources that follow all its other members
 * (rule C16).
 *
 * A watched change replaces every action. Engines delete dependents before they change a dependency, so they first
 * delete the `after` actions, which makes them pending, and then the `before` actions, which runs them. The steps and
 * handlers follow. Finally, the engines create the actions again, which runs the `after` actions.
 */

import type { Attribute, Expression } from "../../lang/hcl/syntax-tree.ts";
import { maintenanceRecordType } from "../../revision/handlers/maintenance-action.ts";
import type { KindRegistry, MaintenanceDeclaration, StepDeclaration } from "../declare/declaration.ts";
import { plainStepSettings } from "../declare/maintenance.ts";
import type { Resource, ResourceOrigin } from "../model.ts";
import { resolveExpression } from "./resolve-references.ts";
import { createHostScope, selectMembers } from "./scope.ts";
import type { StepCompileContext } from "./step-compile-context.ts";
import { buildStepTriggers } from "./step-instances.ts";
import { lowerStep, withAttribute } from "./step-or-handler.ts";
import { buildAt, type SyntaxNodeBuilder } from "./syntax-builder.ts";
import { buildNamesWithTargets, buildNameWithTarget, forTargetInstance } from "./target-instances.ts";
import { buildWatchedRevisions } from "./watched-revisions.ts";

/**
 * Compiles the `maintenance` blocks of a circuit. The blocks nest: the first block's `before` actions run first, and its
 * `after` actions run last.
 *
 * @param last the addresses that the first resource depends on, which cover all other members of the circuit
 * @returns the resources in creation order
 */
export function lowerMaintenance(
  context: StepCompileContext,
  last: readonly string[],
  kinds: KindRegistry,
): readonly Resource[] {
  const resources = context.circuit.maintenance
    .toReversed()
    .flatMap((block) => lowerBlock(block, context, kinds));
  return resources.map((resource, i) => ({
    ...resource,
    dependsOn: i === 0 ? last : [resources[i - 1]!.address],
  }));
}

function lowerBlock(
  block: MaintenanceDeclaration,
  context: StepCompileContext,
  kinds: KindRegistry,
): readonly Resource[] {
  const build = buildAt(block.nameRange);
  const watched = buildWatchedRevisions(block, context.circuit, context.report);
  // Deletions run in reverse dependency order, so the first `before` action must be the last one in the chain.
  const before = block.before
    .toReversed()
    .flatMap((action) => lowerAction(action, "before", watched, context) ?? []);
  const after: Resource[] = [];
  let triggers = buildFirstTriggers(block, watched, context, build);
  for (const action of block.after) {
    const resource = lowerAction(action, "after", triggers, context);
    if (resource === undefined) continue;
    after.push(resource);
    // An action may have no targets, or none in this run, so the next one cannot rely on it alone.
    triggers = [...buildRevisions(action, context, build), ...(action.targets ? triggers : [])];
  }
  const record = lowerRecord(block, context, kinds);
  return [...before, ...after, ...(record === undefined ? [] : [record])];
}

/** Builds the triggers of the first `after` action. */
function buildFirstTriggers(
  { before }: MaintenanceDeclaration,
  watched: readonly Expression[],
  context: StepCompileContext,
  build: SyntaxNodeBuilder,
): readonly Expression[] {
  // A `before` action keeps its revision while its condition is false.
  const mayLackCause = before.every(({ when, targets }) => when !== undefined || targets !== undefined);
  const causes = before.toReversed().flatMap((action) => buildRevisions(action, context, build));
  return mayLackCause ? [...causes, ...watched] : causes;
}

const buildRevisions = (
  action: StepDeclaration,
  context: StepCompileContext,
  build: SyntaxNodeBuilder,
): readonly Expression[] => [buildStepTriggers(action, context, build)?.revisions ?? []].flat();

function lowerAction(
  action: StepDeclaration,
  phase: "before" | "after",
  triggers: readonly Expression[],
  context: StepCompileContext,
): Resource | undefined {
  const build = buildAt(action.nameRange);
  const path = `${context.circuit.name}/${action.name}`;
  const name = action.targets
    ? buildNameWithTarget(path, build.path("each", "value", "key"), build)
    : build.string(path);
  const adapt = action.targets ? forTargetInstance : (expression: Expression) => expression;
  const identity = build.object({ phase: build.string(phase), name, host: adapt(build.path("each", "key")) });
  const generated = [
    build.attribute("maintenance", identity),
    build.attribute("triggers", build.tuple(triggers.map(adapt))),
  ];
  return lowerAsHandler(action, phase, generated, context);
}

function lowerRecord(
  { name, nameRange, block, after }: MaintenanceDeclaration,
  context: StepCompileContext,
  kinds: KindRegistry,
): Resource | undefined {
  const build = buildAt(nameRange);
  const record: StepDeclaration = {
    name,
    nameRange,
    block,
    kind: kinds.get(maintenanceRecordType),
    settings: build.block("maintenance", []),
    allowances: undefined,
    ssh: undefined,
    when: undefined,
    runOn: undefined,
    ...plainStepSettings,
  };
  const names = build.tuple(after.map((action) => buildRecordedNames(action, context)));
  const actions = after.some(({ targets }) => targets) ? build.call("flatten", names) : names;
  return lowerAsHandler(record, "record", [build.attribute("actions", actions)], context);
}

/** Builds the name of an `after` action for the record, or the list of its names on all targets. */
function buildRecordedNames(
  { name, nameRange, targets }: StepDeclaration,
  { circuit, facts }: StepCompileContext,
): Expression {
  if (targets === undefined) return buildAt(nameRange).string(name);
  const scope = createHostScope({
    circuit,
    facts,
    where: "the circuit",
    ...selectMembers(circuit, () => true),
  });
  // Errors in the list are reported with the action.
  return buildNamesWithTargets(
    name,
    resolveExpression(targets, scope, () => undefined),
  );
}

/** Compiles an action like a step, because it has instances for each host even if `run_on` delegates it. */
function lowerAsHandler(
  action: StepDeclaration,
  maintenance: NonNullable<ResourceOrigin["maintenance"]>,
  generated: readonly Attribute[],
  context: StepCompileContext,
): Resource | undefined {
  const resource = lowerStep(
    action,
    { earlier: selectMembers(context.circuit, () => true), dependsOn: [] },
    context,
  );
  return (
    resource && {
      ...resource,
      body: generated.reduce(withAttribute, resource.body),
      origin: { ...resource.origin!, role: "handler", maintenance },
    }
  );
}
