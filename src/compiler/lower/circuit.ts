/**
 * @module Compiles a circuit to plain OpenTofu. The hosts become a local value, each step and handler becomes a
 * resource, and each `module` block becomes an ordinary module call.
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { suggestOrListChoices } from "../../diagnostics/suggestions.ts";
import type { Block, Expression } from "../../lang/hcl/syntax-tree.ts";
import { isInvalidExpression } from "../../lang/hcl/syntax-tree.ts";
import { once } from "../../values/memoize.ts";
import { buildCallLocals, lowerCall } from "../calls/compile-module-call.ts";
import { buildCalledCircuitHosts } from "../calls/module-interface.ts";
import { checkCollectionTypes } from "../check/collection-types.ts";
import { checkNotSensitive } from "../check/sensitive-hosts.ts";
import { checkMoves } from "../declare/circuit-moved-blocks.ts";
import {
  type CircuitDeclaration,
  getAnnotations,
  type KindRegistry,
  listStepsAndCalls,
  type SshDeclaration,
  type StepDeclaration,
  type StepOrModuleCall,
} from "../declare/declaration.ts";
import { hostsLocalName } from "../generated-names.ts";
import { type CurrentHostSettings, describeCurrentHosts } from "../hosts/current-hosts.ts";
import { findDelegationHosts } from "../hosts/delegation-hosts.ts";
import type { HostNameScope } from "../hosts/host-names.ts";
import { checkHostsScope, type NormalisedHosts, normaliseHosts } from "../hosts/hosts.ts";
import { inferAttributes, type VariablesAndLocals } from "../hosts/infer-shape.ts";
import { planSecrets } from "../hosts/secrets.ts";
import { checkCircuitLogin } from "../hosts/ssh-block.ts";
import type { Circuit, CompiledStepOrHandler, ModuleCall, NamedExpression, Resource } from "../model.ts";
import { lowerCircuitLocals } from "../per-host/circuit-locals.ts";
import { withFactChecks } from "../per-host/fact-checks.ts";
import { buildHostObjects } from "../per-host/host-objects.ts";
import { mayHaveSkippedMember, mayHaveSkippedMembers } from "../source/syntax-error-ranges.ts";
import { withoutIgnoredCredentials } from "./credentials/ignored-credentials.ts";
import { withCredentialsKey } from "./credentials/step-credentials.ts";
import {
  type CircuitDeclarationsByName,
  findDirectDependencies,
  resolveCircuitDependencies,
  resolveStepDependencies,
} from "./dependencies.ts";
import { checkLateNotifications, type ExecutionOrderEntry, orderMembers } from "./execution-order.ts";
import { declareFacts, lowerFacts, sharesFacts } from "./facts.ts";
import { lowerMaintenance } from "./maintenance.ts";
import { buildCircuitLogin, usesTargetLogin } from "./member-login.ts";
import { listAffectedCircuits } from "./migration-scope.ts";
import { lowerMoves } from "./moved-blocks.ts";
import { checkModuleOnRemove } from "./removal-settings.ts";
import { createHostScope, selectMembers } from "./scope.ts";
import type { StepCompileContext } from "./step-compile-context.ts";
import { lowerHandler, lowerStep } from "./step-or-handler.ts";
import { buildAt } from "./syntax-builder.ts";

export interface CircuitCompileResult {
  readonly circuit: Circuit;
  /** The generated local value that holds the normalised `hosts` argument of the `circuit` block. */
  readonly hosts: NamedExpression;
  /** The generated local values that the module calls and `run_on` arguments of the `circuit` block share. */
  readonly callLocals: readonly NamedExpression[];
  /** The compiled form of the circuit's `locals` blocks and of `circuit.NAME.hosts`. */
  readonly ownLocals: readonly NamedExpression[];
  readonly resources: readonly Resource[];
  readonly calls: readonly ModuleCall[];
  /** The SSH secrets to add to the provider's `circuit_logins` setting. Each expression evaluates to a map. */
  readonly logins: readonly Expression[];
  /** The circuit's part of the provider's `circuit_files` and `circuit_hosts` settings. */
  readonly current: CurrentHostSettings;
  /** The declarations from which the provider's configuration can derive host names. */
  readonly hostNameScope: HostNameScope;
}

/** The information about the enclosing module that is needed to compile a `circuit` block. */
export interface EnclosingConfiguration {
  readonly circuits: CircuitDeclarationsByName;
  readonly kinds: KindRegistry;
  readonly values: VariablesAndLocals;
  /** The top-level blocks, with their overrides. */
  readonly blocks: readonly Block[];
  /** Whether the configuration is a child module. */
  readonly isModule: boolean;
}

/**
 * Compiles a `circuit` block to ordinary OpenTofu resources, module calls and a local value, and reports any errors.
 */
export function lowerCircuit(
  declared: CircuitDeclaration,
  { circuits, kinds, values, blocks, isModule }: EnclosingConfiguration,
  report: DiagnosticCallback,
): CircuitCompileResult {
  const circuit = withLoginShapes(declared, values);
  // A `circuit` block that is called as a module inherits its hosts from the caller, which validates them.
  const none = buildAt(circuit.nameRange);
  const expression = circuit.hosts ?? (circuit.isCalled ? none.object({}) : none.broken());
  checkCollectionTypes(circuit, values, report);
  const hosts = circuit.isCalled
    ? buildCalledCircuitHosts(circuit, circuits.values())
    : lowerOwnHosts(expression, values, report);
  const facts = declareFacts(circuit, kinds);
  const listCircuits = () => [...circuits.values()].map((other) => withLoginShapes(other, values));
  const delegation = findDelegationHosts({ circuit, hosts }, listCircuits, values, isModule);
  const namesHosts =
    circuit.fleet.rollout !== undefined ||
    [...circuits.values()].some(({ fleet }) => fleet.forgetsRemovedHosts);
  const secrets = planSecrets({
    namesHosts,
    circuit,
    hosts,
    locals: values.locals,
    isModule,
    usesTargetLogin: (member) => usesTargetLogin(member, delegation),
    report,
  });
  const ownLocals = [...lowerCircuitLocals(circuit, facts.meaning, report), ...buildHostObjects(circuit)];
  const otherCircuits = () =>
    [...circuits.values()]
      .filter(({ name }) => name !== declared.name)
      .map((other) => ({ circuit: other, facts: declareFacts(other, kinds).meaning }));
  const context: StepCompileContext = {
    circuit,
    hosts,
    facts: facts.meaning,
    secrets,
    delegation,
    otherCircuits,
    // The circuits that depend on a module are not known inside it.
    affectedCircuits: once(() =>
      isModule || circuit.isCalled ? undefined : listAffectedCircuits(circuit, circuits),
    ),
    report,
  };
  const loginScope = createHostScope({
    circuit,
    where: "the circuit",
    steps: new Map(),
    facts: facts.meaning,
  });
  checkCircuitLogin(circuit.ssh, loginScope, report);
  checkNotifications(circuit, report);
  checkLateNotifications(circuit, report);
  checkModuleOnRemove(circuit, report);
  const moves = checkMoves(circuit, circuits, report);
  const before = resolveCircuitDependencies(circuit, circuits, report);
  const factsResource = facts.range === undefined ? undefined : lowerFacts(facts.range, before, context);
  // Shared facts may be gathered before some of the circuit's dependencies, so the first step keeps all of them.
  const first =
    factsResource === undefined ? before : [factsResource.address, ...(sharesFacts(circuit) ? before : [])];
  const ordered = lowerMembers(context, first, circuits);
  const last = ordered.length === 0 ? first : [getMemberAddress(ordered.at(-1)!)];
  const members = [...ordered, ...lowerMaintenance(context, last, kinds)];
  const inRole = (role: ExecutionOrderEntry["role"]) =>
    members
      .filter(isResource)
      .filter(({ origin }) => origin?.role === role)
      .map(toCircuitMember);
  const sequence = factsResource ? withFactChecks(factsResource, members, context, kinds) : members;
  const all = withCircuitDependencyRanges(
    factsResource === undefined ? members : [factsResource, ...sequence],
    circuit,
  );
  const current = describeCurrentHosts({
    circuit,
    hosts,
    locals: values.locals,
    blocks,
    isModule,
    namesHosts,
  });
  // Two calls of a module with its own hosts would use the same entry names.
  const hasUniqueNames = circuit.isCalled || !isModule;
  const resources = all
    .filter(isResource)
    .map((resource) => withoutIgnoredCredentials(resource, kinds))
    .map((resource) => (hasUniqueNames ? withCredentialsKey(resource, kinds, circuit.isCalled) : resource));
  const calls = all.flatMap((member) => (isResource(member) ? [] : [member]));
  return {
    circuit: {
      name: circuit.name,
      range: circuit.block.header,
      hosts: expression,
      isCalled: circuit.isCalled,
      ...(!circuit.isCalled && { login: buildCircuitLogin(context, circuit.nameRange) }),
      sequence: sequence.map(getMemberAddress),
      steps: inRole("step"),
      handlers: inRole("handler"),
      facts: factsResource?.address,
      locals: ownLocals.map(({ name }) => name),
      moved: lowerMoves(moves, circuit, resources, calls),
      ...circuit.fleet,
      ...(circuit.fleet.forgetsRemovedHosts && !current.listsHosts && { hidesHostsFromProvider: true }),
      ...(circuit.maintenance.some((block) => block.before.length > 0) && { drainsHosts: true }),
      ...getAnnotations(circuit),
    },
    hosts: { name: hostsLocalName(circuit.name), expression: hosts.expression, range: expression },
    callLocals: [...buildCallLocals(context), ...delegation.buildLocals(secrets)],
    ownLocals,
    logins: secrets.entries,
    current,
    hostNameScope: { locals: values.locals, blocks },
    resources,
    calls,
  };
}

function lowerOwnHosts(
  expression: Expression,
  values: VariablesAndLocals,
  report: DiagnosticCallback,
): NormalisedHosts {
  checkHostsScope(expression, report);
  const isUsable = checkNotSensitive(expression, values, report);
  return normaliseHosts(isUsable ? expression : buildAt(expression).broken(), values, report);
}

type ResourceOrModuleCall = Resource | ModuleCall;

const isResource = (member: ResourceOrModuleCall): member is Resource => "address" in member;

const getMemberAddress = (member: ResourceOrModuleCall): string =>
  isResource(member) ? member.address : `module.${member.name}`;

/**
 * Attaches the source locations of a `circuit` block's `depends_on` entries to its first step or module call, which
 * inherits those dependencies. This lets dependency cycle errors point to the user's code.
 */
function withCircuitDependencyRanges(
  [first, ...others]: readonly ResourceOrModuleCall[],
  circuit: CircuitDeclaration,
): readonly ResourceOrModuleCall[] {
  if (first === undefined) return [];
  const ranges = [
    ...findDirectDependencies(circuit.dependsOn, circuit.calls),
    ...(first.dependsOnRanges ?? []),
  ];
  return [{ ...first, dependsOnRanges: new Map(ranges) }, ...others];
}

/**
 * Infers which SSH settings each `ssh = <expression>` or `run_on` argument may contain, and records their names on the declaration.
 */
function withLoginShapes(circuit: CircuitDeclaration, values: VariablesAndLocals): CircuitDeclaration {
  const shaped = <D extends { readonly ssh: SshDeclaration | undefined }>(one: D): D => {
    if (one.ssh?.form !== "object") return one;
    return { ...one, ssh: { ...one.ssh, attributes: inferAttributes(one.ssh.object, values) } };
  };
  const shapedStep = (step: StepDeclaration): StepDeclaration => ({
    ...shaped(step),
    runOnAttributes: step.runOn && inferAttributes(step.runOn, values),
  });
  return {
    ...shaped(circuit),
    steps: circuit.steps.map(shapedStep),
    maintenance: circuit.maintenance.map((block) => ({
      ...block,
      before: block.before.map(shapedStep),
      after: block.after.map(shapedStep),
    })),
    handlers: circuit.handlers.map((handler) => ({
      ...shaped(handler),
      runOnAttributes: handler.runOn && inferAttributes(handler.runOn, values),
    })),
  };
}

/**
 * Compiles the steps, module calls and handlers of a `circuit` block. Each depends on the previous one, so they run in
 * order (rule C8). The first inherits the block's `depends_on`.
 */
function lowerMembers(
  context: StepCompileContext,
  first: readonly string[],
  circuits: CircuitDeclarationsByName,
): readonly ResourceOrModuleCall[] {
  const { circuit, report } = context;
  const members: ResourceOrModuleCall[] = [];
  const compiled = new Set<StepOrModuleCall>();
  const earlier = selectMembers(circuit, (member) => compiled.has(member));
  const notifications = groupNotifications(circuit);
  let lastStep: readonly string[] = [];
  for (const { role, member } of orderMembers(circuit)) {
    const previous = members.at(-1);
    const before = previous === undefined ? first : [getMemberAddress(previous)];
    if (role === "handler") {
      const dependsOn = [...new Set([...lastStep, ...before])];
      const notifying = [...new Set(notifications.get(member.name)?.map(({ step }) => step))].filter((step) =>
        compiled.has(step),
      );
      const resource = lowerHandler(member, notifying, { earlier, dependsOn }, context);
      if (resource !== undefined) members.push(resource);
      continue;
    }
    const dependsOn = [
      ...new Set([...before, ...resolveStepDependencies(member, earlier, circuit, circuits, report)]),
    ];
    const lowered =
      role === "step"
        ? lowerStep(member, { earlier, dependsOn }, context)
        : lowerCall(member, dependsOn, context);
    compiled.add(member);
    if (lowered === undefined) continue;
    members.push({ ...lowered, dependsOnRanges: findDirectDependencies(member.dependsOn, circuit.calls) });
    lastStep = [getMemberAddress(lowered)];
  }
  return members;
}

/** Returns the notifications of the circuit's own handlers by handler name, in execution order. */
const groupNotifications = (circuit: CircuitDeclaration) =>
  Map.groupBy(
    listStepsAndCalls(circuit).flatMap((step) =>
      step.notify.flatMap(({ handler, isForwarded }) => (isForwarded ? [] : { step, handler })),
    ),
    ({ handler }) => handler,
  );

function toCircuitMember(resource: Resource): CompiledStepOrHandler {
  const origin = resource.origin!;
  return { name: origin.member, kind: origin.kind, resource: resource.address, range: resource.range };
}

/** Checks whether a step or module call has a syntax error that may have hidden entries of its `notify` list. */
const mayNotify = ({ block }: StepOrModuleCall): boolean =>
  block.body.gaps !== undefined ||
  block.body.items.some(
    (item) => item.kind === "attribute" && item.name === "notify" && isInvalidExpression(item.expression),
  );

const notifyCallerAdvice = " To notify a handler of the calling circuit, set notify in the module block.";

/** Reports unknown handlers in `notify`, and warns about duplicate notifications and unused handlers. */
function checkNotifications(circuit: CircuitDeclaration, report: DiagnosticCallback): void {
  const names = circuit.handlers.map((handler) => handler.name);
  const steps = listStepsAndCalls(circuit);
  const unknown = steps.flatMap((step) =>
    step.notify.filter(({ handler, isForwarded }) => !isForwarded && !names.includes(handler)),
  );
  for (const { handler, range } of unknown) {
    if (mayHaveSkippedMember(circuit, "handler", handler)) continue;
    report(
      errorDiagnostic(
        "unknown-handler",
        `Unknown handler ${quoted(handler)}`,
        `Circuit "${circuit.name}" has no handler with this name. ${suggestOrListChoices(handler, names)}${circuit.isCalled ? notifyCallerAdvice : ""}`,
        { range },
      ),
    );
  }
  const known = steps.flatMap((step) => step.notify.filter(({ handler }) => names.includes(handler)));
  for (const { handler, duplicates: again } of known) {
    for (const range of again) {
      report(
        warningDiagnostic(
          "duplicate-notification",
          `Duplicate notification of handler "${handler}"`,
          "The handler runs once, even if it is listed more than once. Remove the duplicate entry.",
          {
            range,
          },
        ),
      );
    }
  }
  // A misspelt handler name should cause only one error, so the intended handler is not also reported as unused.
  if (unknown.length > 0 || mayHaveSkippedMembers(circuit) || steps.some(mayNotify)) return;
  const notifications = groupNotifications(circuit);
  for (const handler of circuit.handlers) {
    if ((handler.isExposed && circuit.isCalled) || notifications.has(handler.name)) continue;
    report(
      warningDiagnostic(
        "unused-handler",
        `Unused handler "${handler.name}"`,
        `No step or module notifies the handler, so only -replace can run it. Add notify = [handler.${handler.name}] to the steps that should trigger it. If you have just removed those steps, their removal still runs the handler, so keep it until you have applied that change.`,
        { range: handler.nameRange },
      ),
    );
  }
}
