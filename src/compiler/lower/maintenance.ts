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
import { selectMembers } from "./scope.ts";
import type { StepCompileContext } from "./step-compile-context.ts";
import { lowerStep, withAttribute } from "./step-or-handler.ts";
import { buildAt, type SyntaxNodeBuilder } from "./syntax-builder.ts";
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
  for (const action of block.after) {
    const causes = after.length > 0 ? after.slice(-1) : before;
    // A `before` action keeps its revision while its condition is false.
    const mayLackCause = after.length === 0 && block.before.every(({ when }) => when !== undefined);
    const triggers = [
      ...causes.map((cause) => buildRevision(cause, build)),
      ...(mayLackCause ? watched : []),
    ];
    const resource = lowerAction(action, "after", triggers, context);
    if (resource !== undefined) after.push(resource);
  }
  const record = lowerRecord(block, context, kinds);
  return [...before, ...after, ...(record === undefined ? [] : [record])];
}

const buildRevision = ({ type, name }: Resource, build: SyntaxNodeBuilder): Expression =>
  build.attributeOf(build.index(build.path(type, name), build.path("each", "key")), "revision");

function lowerAction(
  action: StepDeclaration,
  phase: "before" | "after",
  triggers: readonly Expression[],
  context: StepCompileContext,
): Resource | undefined {
  const build = buildAt(action.nameRange);
  const name = build.string(`${context.circuit.name}/${action.name}`);
  const identity = build.object({ phase: build.string(phase), name, host: build.path("each", "key") });
  const generated = [
    build.attribute("maintenance", identity),
    build.attribute("triggers", build.tuple(triggers)),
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
  const actions = build.tuple(after.map((action) => build.string(action.name)));
  return lowerAsHandler(record, "record", [build.attribute("actions", actions)], context);
}

/** Compiles an action like a step, because it has one instance for each host even if `run_on` delegates it. */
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
