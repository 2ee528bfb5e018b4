/**
 * @module Compiles a shared handler, which is a handler with `run_on` that does the same work for every notifying host.
 * It has one instance for each target instead of one for each host of its circuit (rule C6).
 *
 * An instance's `each.value` is the first host that delegates to the target. Its additional attribute `origins` lists
 * the names of all such hosts. If `run_on` is a list, `target` is the instance's element and `other_targets` has the rest.
 */
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { combineWithCallerCondition } from "../calls/module-interface-names.ts";
import { buildCallChanges } from "../calls/notify-triggers.ts";
import type { HandlerDeclaration, StepDeclaration, StepOrModuleCall } from "../declare/declaration.ts";
import { hostsLocalName, resourceName } from "../generated-names.ts";
import { isKnownString, literalString } from "../hosts/literal-expressions.ts";
import { collectBodyExpressions } from "./expressions.ts";
import { usesTargetLogin } from "./member-login.ts";
import { resolveExpression } from "./resolve-references.ts";
import {
  type CircuitNameScope,
  createForEachScope,
  createHostScope,
  type ForEachExpressionBuilders,
} from "./scope.ts";
import type { StepCompileContext } from "./step-compile-context.ts";
import { buildAt, type SyntaxNodeBuilder } from "./syntax-builder.ts";
import { buildLastingListedTargets, buildQualifiedKey, groupByListedTarget } from "./target-instances.ts";
import type { HandlerTriggers } from "./triggers.ts";

/** The instance key for a target that `run_on` defines with an object, whose address may be unknown in the plan. */
const unnamedTargetKey = "delegate";

type ScopeBase = Parameters<typeof createHostScope>[0];

/** Checks whether a handler is shared. It is not if its action, checks, condition or `ssh` block depend on the host. */
export function isSharedHandler(handler: HandlerDeclaration, base: ScopeBase): boolean {
  const runOn = handler.targets ?? handler.runOn;
  // A procedure decides separately for each host whether a handler runs.
  if (runOn === undefined || base.circuit.isInProcedure) return false;
  const settings = collectBodyExpressions(handler.block.body).filter((expression) => expression !== runOn);
  const each = handler.targets && targetAsEach;
  if (settings.some((expression) => dependsOnHost(expression, base, each))) return false;
  if (runOn.kind === "object" && dependsOnHost(runOn, base)) return false;
  // The targets become instance keys, so they must be known before any step or fact is.
  let isKnownEarly = true;
  const markAsLate = (): void => {
    isKnownEarly = false;
  };
  const facts = { code: "reference-not-allowed", summary: "", detail: "" };
  resolveExpression(runOn, createForEachScope({ ...base, steps: new Map(), facts }), markAsLate);
  return isKnownEarly;
}

const buildTarget = (build: SyntaxNodeBuilder): Expression => build.path("each", "value", "target");

/** The meaning of `each` in a handler whose `run_on` is a list. */
const targetAsEach: ForEachExpressionBuilders = { key: buildTarget, value: buildTarget };

/**
 * Checks whether an expression refers to the current host, directly or through a step or a per-host value.
 *
 * @param each the meaning of `each`, if that is not the host
 */
function dependsOnHost(expression: Expression, base: ScopeBase, each?: ForEachExpressionBuilders): boolean {
  let found = false;
  const record = (build: SyntaxNodeBuilder): Expression => {
    found = true;
    return build.broken();
  };
  const scope = {
    ...createHostScope(base),
    host: record,
    hostName: record,
    each: each ?? { key: record, value: record },
  };
  resolveExpression(expression, scope, () => undefined);
  return found;
}

/** Creates the scope of a shared handler. Only `run_on` and the circuit's `ssh` settings use its `host`. */
export const createSharedHandlerScope = (
  { targets }: HandlerDeclaration,
  base: ScopeBase,
): CircuitNameScope => ({
  ...createHostScope(base),
  ...(targets && { each: targetAsEach }),
  hostName: (build) => build.path("each", "value", "name"),
});

/** Builds the `for_each` of a shared handler, which has one element for each target. */
export function buildTargets(
  handler: HandlerDeclaration,
  base: ScopeBase,
  context: StepCompileContext,
): Expression {
  const build = buildAt(handler.targets ?? handler.runOn!);
  const allHosts = build.path("local", hostsLocalName(context.circuit.name));
  const list =
    handler.targets && resolveExpression(handler.targets, createForEachScope(base), context.report);
  const byTarget = list
    ? groupByListedTarget(allHosts, list, build)
    : build.forObject({
        valueName: "host",
        collection: allHosts,
        key: buildTargetKey(handler.runOn!, base, build),
        value: build.path("host"),
        grouped: true,
      });
  const hosts = build.path("hosts");
  const origins = build.forTuple({ valueName: "host", collection: hosts, value: build.path("host", "name") });
  const targets = build.forObject({
    keyName: "target",
    valueName: "hosts",
    collection: byTarget,
    key: build.path("target"),
    value: build.call("merge", build.index(hosts, build.number(0)), build.object({ origins })),
  });
  if (!outlivesHosts(handler, base, context)) return targets;
  const lasting = list
    ? buildLastingListedTargets(list, context.delegation.reference(build), build)
    : buildLastingTarget(handler.runOn!, base, build);
  return build.call("merge", lasting, targets);
}

/** Checks whether a handler keeps its instances without the circuit's last host, whose removal is a change on the targets. */
function outlivesHosts(
  handler: HandlerDeclaration,
  base: ScopeBase,
  { circuit, delegation }: StepCompileContext,
): boolean {
  if (handler.targets !== undefined) return !circuit.isCalled && !dependsOnHost(handler.targets, base);
  return literalString(handler.runOn!) !== undefined && usesTargetLogin(handler, delegation);
}

/** Builds a map with the instance that a handler with one target has while its circuit has no hosts. */
function buildLastingTarget(runOn: Expression, base: ScopeBase, build: SyntaxNodeBuilder): Expression {
  const key = build.parentheses(buildTargetKey(runOn, base, build));
  const value = build.object({ origins: build.tuple([]) });
  return { ...build.object({}), items: [{ key, value }] };
}

/**
 * Builds the instance key for the target of `host`, which is the target's name without its circuit. If the target depends
 * on the host, `CIRCUIT/HOST` becomes `HOST@CIRCUIT` instead, because two circuits may use one name for different machines.
 */
function buildTargetKey(runOn: Expression, base: ScopeBase, build: SyntaxNodeBuilder): Expression {
  if (runOn.kind === "object") return build.string(unnamedTargetKey);
  const text = literalString(runOn);
  if (text !== undefined) return build.string(text.slice(text.indexOf("/") + 1));
  const value = resolveExpression(runOn, createForEachScope(base), () => undefined);
  const name = dependsOnHost(runOn, base) ? buildQualifiedKey(value, build) : build.call("basename", value);
  if (isKnownString(runOn)) return name;
  // Null selects the host itself, and an object that depends on the host may differ for each host.
  const own = build.path("host", "name");
  const otherwise = dependsOnHost(runOn, base)
    ? own
    : build.conditional(build.equal(value, build.nullValue()), own, build.string(unnamedTargetKey));
  return build.call("try", name, otherwise);
}

/** Builds the `triggers` of a shared handler, and the condition that any notifying step applies to any of its origins. */
export function buildSharedTriggers(
  handler: HandlerDeclaration,
  notifying: readonly StepOrModuleCall[],
  base: ScopeBase,
  context: StepCompileContext,
): HandlerTriggers {
  const build = buildAt(handler.nameRange);
  const all = notifying.flatMap((step) => buildOriginChanges(step, handler, base, build) ?? []);
  const anyApplied = build.call(
    "anytrue",
    build.call("flatten", build.tuple(all.map(({ applied }) => applied))),
  );
  const entries = all.map(({ revisions }) => revisions);
  if (!context.circuit.isCalled) return { entries, condition: anyApplied };
  const isEnabled = build.call(
    "coalesce",
    combineWithCallerCondition(undefined, build.path("name"), build),
    build.keyword(true),
  );
  const isAnyEnabled = build.call("anytrue", mapOrigins(isEnabled, build));
  return {
    entries,
    condition: build.conditional(isAnyEnabled, anyApplied, build.keyword(false)),
    isModuleDisabled: build.not(isAnyEnabled),
  };
}

const mapOrigins = (value: Expression, build: SyntaxNodeBuilder): Expression =>
  build.forTuple({ valueName: "name", collection: build.path("each", "value", "origins"), value });

/** Builds the lists of `revision` and `applied` values that a step or module has on the origins of an instance. */
function buildOriginChanges(
  step: StepOrModuleCall,
  handler: HandlerDeclaration,
  base: ScopeBase,
  build: SyntaxNodeBuilder,
): Readonly<Record<"revisions" | "applied", Expression>> | undefined {
  const { circuit } = base;
  if ("call" in step) {
    const { revisions, applied } = buildCallChanges(build.path("name"), step, circuit, build);
    return { revisions: mapOrigins(revisions, build), applied: mapOrigins(applied, build) };
  }
  if (step.kind === undefined) return undefined;
  const condition = buildInstanceFilter(step, handler, base, build);
  const instances = {
    keyName: "k",
    valueName: "v",
    collection: build.path(step.kind.type, resourceName(circuit.name, step.name)),
    ...(condition && { condition }),
  };
  const applied = build.call("coalesce", build.path("v", "applied"), build.keyword(true));
  // Adding or removing a host on which the step is skipped must not trigger the handler.
  const revision = build.conditional(applied, build.path("v", "revision"), build.nullValue());
  return {
    revisions: build.forTuple({ ...instances, value: revision }),
    applied: build.forTuple({ ...instances, value: applied }),
  };
}

/** Builds the test of whether the instance `k` of a step notifies an instance of a handler. It is undefined if all do. */
function buildInstanceFilter(
  step: StepDeclaration,
  { runOn, targets }: HandlerDeclaration,
  base: ScopeBase,
  build: SyntaxNodeBuilder,
): Expression | undefined {
  const key = build.path("k");
  const host = build.index(build.call("split", build.string("/"), key), build.number(0));
  const isLiteral = runOn!.kind === "object" || literalString(runOn!) !== undefined;
  const hasAllOrigins = targets === undefined ? isLiteral : !dependsOnHost(targets, base);
  // Without this filter, a removed host stays in the triggers until a targeted run has deleted its instances.
  const isOrigin = hasAllOrigins
    ? undefined
    : build.call("contains", build.path("each", "value", "origins"), host);
  if (targets === undefined || step.targets === undefined) return isOrigin;
  // A change on one of the handler's targets does not concern the others.
  const target = build.call("trimprefix", key, build.template(host, "/"));
  const isOwn = build.not(build.call("contains", build.path("each", "value", "other_targets"), target));
  return isOrigin === undefined ? isOwn : build.binary(isOrigin, "&&", isOwn);
}
