/** @module Compiles a `step` or `handler` block to an OpenTofu resource. */

import { type Diagnostic, type DiagnosticCallback, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Attribute, Block, Expression, HclBody } from "../../lang/hcl/syntax-tree.ts";
import { withDefaultMode } from "../calls/default-drift-mode.ts";
import { combineWithCallerCondition } from "../calls/module-interface-names.ts";
import { checkSettings } from "../check/settings.ts";
import {
  type CircuitDeclaration,
  findMembersNamed,
  getAnnotations,
  type HandlerDeclaration,
  type ResourceTypeDeclaration,
  type StepDeclaration,
  type StepOrModuleCall,
} from "../declare/declaration.ts";
import { checkDrift } from "../declare/drift.ts";
import { restoreAdvice } from "../declare/handler-checks.ts";
import { hostsLocalName, resourceName } from "../generated-names.ts";
import { literalKeys } from "../hosts/literal-expressions.ts";
import type { Resource, ResourceOrigin } from "../model.ts";
import { buildRunCondition } from "../per-host/run-condition.ts";
import { buildLaterEdits } from "./edits/later-edits.ts";
import { buildHiddenValidation } from "./edits/secret-edits.ts";
import { buildForEachFallback } from "./for-each-fallback.ts";
import { withHostDefaults } from "./host-defaults.ts";
import { buildFirstHost } from "./host-order.ts";
import { withIgnoredSettings } from "./ignored-settings.ts";
import { buildManagedPaths } from "./managed-paths.ts";
import { buildMemberLogin } from "./member-login.ts";
import { buildMigrationScope } from "./migration-scope.ts";
import { buildPackagePins, buildPackageRemovals } from "./package-removals.ts";
import { buildReadSetting } from "./read-settings.ts";
import { buildDelegated, buildDisableInPlace, buildRemovalScopes } from "./removal-settings.ts";
import { resolveBody, resolveExpression } from "./resolve-references.ts";
import { buildRestoredBy, buildRestoreSettings, findRestoreUser } from "./restore-settings.ts";
import {
  type CircuitNameScope,
  createForEachScope,
  createHostKeyScope,
  createHostScope,
  type EarlierStepsAndModules,
} from "./scope.ts";
import {
  buildSharedTriggers,
  buildTargets,
  createSharedHandlerScope,
  isSharedHandler,
} from "./shared-handler.ts";
import { buildStepAddress } from "./step-addresses.ts";
import type { StepCompileContext } from "./step-compile-context.ts";
import { buildAt } from "./syntax-builder.ts";
import { buildConditionArguments, buildHandlerTriggers } from "./triggers.ts";

/** The position of a step, handler or module call in the execution order. */
export interface ExecutionOrderPosition {
  /** The steps and module calls that run earlier in the same `circuit` block. */
  readonly earlier: EarlierStepsAndModules;
  /** The addresses for the generated `depends_on` argument. */
  readonly dependsOn: readonly string[];
}

const misplacedAdvice = {
  ssh: 'The "ssh" block belongs directly in the step or handler. Move it up one level.',
  when: 'The "when" argument belongs directly in the step. Move it up one level.',
  drift: 'The "drift" block belongs directly in the step. Move it up one level.',
  skipped: "Conn3x computes this attribute. Remove it.",
  applied: "Conn3x computes this attribute. Remove it.",
  pinned_by_steps:
    'Use "exclude" instead. Conn3x sets this setting automatically to the list of packages that other steps pin.',
  maintenance:
    'Remove this setting. To run an action around changes, add a "maintenance" block to the circuit.',
  loop_lock:
    'Remove this setting. To let the instances of the step overlap, set "sequential = false" in the step.',
  ...restoreAdvice,
  id: "Conn3x computes this attribute. Remove it.",
  revision: "Conn3x computes this attribute. Remove it.",
};

const actionAdvice = {
  ...misplacedAdvice,
  triggers: "Remove this setting. A maintenance action is triggered by the steps and handlers in watch.",
  check: "Only handlers support this block. Run the check in an earlier action instead.",
};

/**
 * Compiles a step to a resource. Returns undefined if its resource type is invalid, which has already been reported.
 */
export function lowerStep(
  step: StepDeclaration,
  position: ExecutionOrderPosition,
  context: StepCompileContext,
): Resource | undefined {
  const { kind, settings } = step;
  if (kind === undefined || settings === undefined) return undefined;
  const { circuit, report } = context;
  const setting = createScopeBase(context, `${kind.role} "${step.name}"`, position);
  const scope = step.forEach === undefined ? createHostScope(setting) : createHostKeyScope(setting);
  const written = withOnRemove(settings.body, step, kind, report);
  const body = checkSettings(
    written,
    kind.schema,
    {
      blockName: kind.name,
      block: settings,
      isKindBlock: true,
      misplacedAdvice: kind.role === "step" ? misplacedAdvice : actionAdvice,
    },
    report,
  );
  const drift = withIgnoredSettings(
    step.drift && checkDrift(step.drift, kind, report),
    step.lifecycle,
    kind.schema,
  );
  const resolved = resolveBody(
    withStepSettings(
      withHostDefaults(body, step),
      buildStepCondition(step, circuit),
      withDefaultMode(drift, step, circuit),
    ),
    scope,
    report,
  );
  const edits = buildLaterEdits(step, scope, context, drift);
  const withEdits = [
    edits,
    buildHiddenValidation(step, circuit),
    buildReadSetting(step, scope, circuit),
    buildDisableInPlace(step, circuit),
    buildRestoredBy(step, context),
    kind.role === "step" ? buildMigrationScope(step, context) : undefined,
    buildLoopLock(step, circuit),
    buildStepAddress(step, scope),
  ].reduce(
    (extended, argument) => (argument === undefined ? extended : withAttribute(extended, argument)),
    resolved,
  );
  const resolveOptional = (written: Expression | undefined) =>
    written && resolveExpression(written, scope, report);
  const own = step.forEach && resolveExpression(step.forEach, createForEachScope(setting), report);
  return {
    ...buildResourceIdentity(circuit, step, kind, {
      role: "step",
      ownKeys: step.forEach !== undefined,
      ...(own && { forEach: own }),
      literalKeys: step.forEach && literalKeys(step.forEach),
      runOnce: step.runOnce,
      ...(step.isSequential && { isSequential: true }),
      runOn: resolveOptional(step.runOn),
      ...(step.runOn && context.delegation.needsLookup(step.runOn, step.ssh) && { mayLeaveCircuit: true }),
      retries: step.retries && {
        attempts: resolveOptional(step.retries.attempts),
        interval: resolveOptional(step.retries.interval),
      },
      ignoreErrors: resolveOptional(step.ignoreErrors),
      ...(step.tags.length === 0 ? {} : { tags: step.tags }),
      ...(step.procedure && { procedure: step.procedure }),
    }),
    forEach: buildForEach(step, own, setting, context),
    body: withLogin(withCrossStepArguments(withEdits, step, scope, context), step, scope, context),
    dependsOn: position.dependsOn,
    lifecycle: step.lifecycle === undefined ? undefined : resolveBody(step.lifecycle.body, scope, report),
  };
}

/**
 * Builds the `loop_lock` of a step that can have several instances on one machine (rule X15). The name omits the path
 * of the module call, so that the instances of a call with `for_each` share the lock.
 */
function buildLoopLock(step: StepDeclaration, circuit: CircuitDeclaration): Attribute | undefined {
  const isRepeated = step.forEach || circuit.isCalled || (step.runOn && !step.runOnce);
  if (!isRepeated || step.isSequential === false || !step.kind!.schema.attributes.loop_lock) return undefined;
  const build = buildAt(step.nameRange);
  return build.attribute("loop_lock", build.string(`${circuit.name}/${step.name}`));
}

/**
 * Returns a step's `when` argument. Inside a module, it is combined with the `when` of the module call, so even an
 * unconditional step gets a condition.
 */
function buildStepCondition(
  { when, nameRange }: StepDeclaration,
  { isCalled }: CircuitDeclaration,
): Attribute | undefined {
  if (!isCalled) return when;
  const build = buildAt(when?.expression ?? nameRange);
  return build.attribute(
    "when",
    combineWithCallerCondition(when?.expression, build.path("host", "name"), build),
  );
}

/**
 * Adds the arguments that are derived from other steps: either `managed` (the paths that `purge` and `recurse` must
 * skip), `removed_earlier` and `removed_later` (the packages that other steps remove), or `pinned_by_steps`.
 * It also adds `removal_scopes`.
 */
function withCrossStepArguments(
  body: HclBody,
  step: StepDeclaration,
  scope: CircuitNameScope,
  context: StepCompileContext,
): HclBody {
  const managed = buildManagedPaths(step, scope, context);
  const found =
    managed === undefined
      ? [buildPackageRemovals, buildPackagePins].flatMap((build) => build(step, scope, context.circuit))
      : [managed];
  const scopes = buildRemovalScopes(step, scope);
  return [...found, ...(scopes ? [scopes] : [])].reduce(
    (result, attribute) => withAttribute(result, attribute),
    body,
  );
}

/** Builds the `for_each` of a step's resource, with one element for each host or for each pair of host and key. */
function buildForEach(
  step: StepDeclaration,
  own: Expression | undefined,
  setting: ReturnType<typeof createScopeBase>,
  { circuit }: StepCompileContext,
): Expression {
  const build = buildAt(step.nameRange);
  const hosts = step.runOnce
    ? buildFirstHost(circuit, build)
    : build.path("local", hostsLocalName(circuit.name));
  if (step.forEach === undefined || own === undefined) return hosts;
  const scope = createForEachScope(setting);
  const isIncluded = buildRunCondition([step.forEach], scope, buildAt(step.forEach));
  const guard = buildForEachFallback(step, own, scope);
  const both = isIncluded && guard && build.conditional(isIncluded, guard, build.keyword(false));
  return buildHostKeyPairs(hosts, own, both ?? isIncluded ?? guard);
}

/** Copies the step's `when` argument and `drift` block into the body of the generated resource. */
function withStepSettings(body: HclBody, when: Attribute | undefined, drift: Block | undefined): HclBody {
  return {
    ...body,
    items: [...(when === undefined ? [] : [when]), ...body.items, ...(drift === undefined ? [] : [drift])],
  };
}

/**
 * Compiles a handler to a resource. Returns undefined if the handler does not contain a valid action block, such as
 * `service`.
 * @param notifying the steps and module calls that notify the handler, in execution order
 */
export function lowerHandler(
  handler: HandlerDeclaration,
  notifying: readonly StepOrModuleCall[],
  position: ExecutionOrderPosition,
  context: StepCompileContext,
): Resource | undefined {
  const { kind, settings } = handler;
  if (kind === undefined || settings === undefined) return undefined;
  const { circuit, report } = context;
  const base = createScopeBase(context, `handler "${handler.name}"`, position);
  const isShared = isSharedHandler(handler, base);
  const own = isShared ? undefined : resolveTargets(handler, base, report);
  const hostScope = own === undefined ? createHostScope(base) : createHostKeyScope(base);
  const scope = isShared ? createSharedHandlerScope(handler, base) : hostScope;
  const advice = {
    ...misplacedAdvice,
    when: 'The "when" argument belongs directly in the handler. Move it up one level.',
    suppressed: 'Remove this setting. Conn3x derives it from the "when" argument of the handler.',
    triggers: "A handler is triggered by the steps that notify it.",
    check: 'The "check" block belongs directly in the handler. Move it up one level.',
    verify: 'The "verify" block belongs directly in the handler. Move it up one level.',
  };
  const setting = { blockName: kind.name, block: settings, isKindBlock: true, misplacedAdvice: advice };
  const action = checkSettings(settings.body, kind.schema, setting, report);
  const written = { ...action, items: [...action.items, ...validateCheckBlocks(handler, kind, report)] };
  const build = buildAt(handler.nameRange);
  const { entries, callerEntries, condition, isModuleDisabled } = isShared
    ? buildSharedTriggers(handler, notifying, base, context)
    : buildHandlerTriggers(circuit, notifying, handler);
  const triggers = build.tuple(entries);
  const migrationScope = buildMigrationScope(handler, context);
  const resolved = [
    build.attribute("triggers", callerEntries ? build.call("concat", triggers, callerEntries) : triggers),
    ...buildRestoreSettings(handler, circuit),
    ...(migrationScope ? [migrationScope] : []),
  ].reduce(withAttribute, resolveBody(written, scope, report));
  const inPlace =
    isModuleDisabled && build.conditional(isModuleDisabled, build.keyword(true), build.nullValue());
  const body = buildConditionArguments(handler, condition, scope, report).reduceRight(
    prependAttribute,
    inPlace ? withAttribute(resolved, build.attribute("disable_in_place", inPlace)) : resolved,
  );
  const hosts = build.path("local", hostsLocalName(circuit.name));
  const perHost = own === undefined ? hosts : buildHostKeyPairs(hosts, own, undefined);
  const { runOn } = handler;
  const restoreUser = findRestoreUser(handler, circuit);
  const runsOnRequest = notifying.length === 0 && !circuit.isCalled && handler.when === undefined;
  return {
    ...buildResourceIdentity(circuit, handler, kind, {
      role: "handler",
      ownKeys: own !== undefined,
      ...(own && { forEach: own, literalKeys: literalKeys(handler.targets!) }),
      ...(runsOnRequest && { runsOnRequest }),
      ...(runOn && { runOn: resolveExpression(runOn, scope, report) }),
      ...(runOn && context.delegation.needsLookup(runOn, handler.ssh) && { mayLeaveCircuit: true }),
      ...(isShared && { isShared }),
      ...(handler.isExposed && { isExposed: true }),
      ...(restoreUser && { restoreUser }),
    }),
    forEach: isShared ? buildTargets(handler, base, context) : perHost,
    body: withLogin(body, handler, scope, context),
    dependsOn: position.dependsOn,
    lifecycle: undefined,
  };
}

const resolveTargets = (
  { targets }: HandlerDeclaration,
  base: ReturnType<typeof createScopeBase>,
  report: DiagnosticCallback,
): Expression | undefined => targets && resolveExpression(targets, createForEachScope(base), report);

/** Validates the `check` and `verify` blocks of a handler, and returns the valid ones. */
function validateCheckBlocks(
  { block, checks }: HandlerDeclaration,
  { schema }: ResourceTypeDeclaration,
  report: DiagnosticCallback,
): HclBody["items"] {
  const blocksOnly = { ...schema, attributes: {} };
  return checkSettings({ ...block.body, items: checks }, blocksOnly, { blockName: "handler", block }, report)
    .items;
}

const createScopeBase = (
  { circuit, facts }: StepCompileContext,
  where: string,
  position: ExecutionOrderPosition,
) => ({
  circuit,
  facts,
  where,
  ...position.earlier,
});

function buildResourceIdentity(
  circuit: CircuitDeclaration,
  member: StepDeclaration | HandlerDeclaration,
  kind: ResourceTypeDeclaration,
  origin: Omit<ResourceOrigin, "circuit" | "member" | "kind">,
) {
  const name = resourceName(circuit.name, member.name);
  return {
    type: kind.type,
    name,
    address: `${kind.type}.${name}`,
    count: undefined,
    origin: {
      circuit: circuit.name,
      member: member.name,
      kind: kind.name,
      ...(member.description !== undefined && { description: member.description }),
      ...getAnnotations(member),
      ...(member.targets && { hasTargets: true as const }),
      ...(member.skipsDownTargets && { skipsDownTargets: true as const }),
      ...origin,
      ...(origin.role === "handler" &&
        findMembersNamed(circuit.steps, member.name).length > 0 && { sharesStepName: true as const }),
    },
    range: member.block.header,
  };
}

/** Builds a map from `HOST/KEY` to `{ host, key, value }` for each host and each key of the step's `for_each`. */
function buildHostKeyPairs(
  hosts: Expression,
  own: Expression,
  condition: Expression | undefined,
): Expression {
  const build = buildAt(own);
  const perHost = build.forObject({
    keyName: "key",
    valueName: "value",
    collection: own,
    key: build.template(build.path("host", "name"), "/", build.path("key")),
    value: build.object({ host: build.path("host"), key: build.path("key"), value: build.path("value") }),
  });
  return build.spread(
    "merge",
    build.forTuple({ valueName: "host", collection: hosts, value: perHost, ...(condition && { condition }) }),
  );
}

/**
 * Copies the step's `on_remove` argument into the resource body. Reports an error if the resource type does not support
 * it, or if the nested block (such as `file`) also sets it.
 */
function withOnRemove(
  body: HclBody,
  step: StepDeclaration,
  kind: ResourceTypeDeclaration,
  report: DiagnosticCallback,
): HclBody {
  const { onRemove } = step;
  if (onRemove === undefined) return body;
  if (!Object.hasOwn(kind.schema.attributes, onRemove.name)) {
    report(unsupportedOnRemoveError(onRemove, kind));
    return body;
  }
  for (const item of body.items) {
    if (item.kind !== "attribute" || item.name !== onRemove.name) continue;
    report(duplicateOnRemoveError(item));
    return body;
  }
  return withAttribute(body, onRemove);
}

const prependAttribute = (body: HclBody, attribute: Attribute): HclBody => ({
  ...body,
  items: [attribute, ...body.items],
});

/** Inserts an argument after the last existing argument of a body. */
export function withAttribute(body: HclBody, attribute: Attribute): HclBody {
  const last = body.items.findLastIndex((item) => item.kind === "attribute");
  return { ...body, items: body.items.toSpliced(last + 1, 0, attribute) };
}

function withLogin(
  body: HclBody,
  member: StepDeclaration | HandlerDeclaration,
  scope: CircuitNameScope,
  context: StepCompileContext,
): HclBody {
  const login = buildMemberLogin(member, scope, context);
  const { runOn } = member;
  const marked = runOn === undefined ? body : withAttribute(body, buildDelegated(runOn, scope));
  return login.kind === "block"
    ? { ...marked, items: [...marked.items, login] }
    : withAttribute(marked, login);
}

const unsupportedOnRemoveError = (onRemove: Attribute, kind: ResourceTypeDeclaration): Diagnostic =>
  errorDiagnostic(
    "unsupported-on-remove",
    `"on_remove" is not supported for "${kind.name}"`,
    "Removing a step of this kind never changes the host. Remove the argument.",
    { range: onRemove.nameRange },
  );

const duplicateOnRemoveError = (second: Attribute): Diagnostic =>
  errorDiagnostic(
    "duplicate-setting",
    'Duplicate setting "on_remove"',
    "The enclosing step already sets on_remove. Remove the duplicate from the nested block.",
    {
      range: second.nameRange,
    },
  );
