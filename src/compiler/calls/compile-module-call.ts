/**
 * @module Compiles a `module` block inside a `circuit` block to an ordinary OpenTofu module call. The target hosts are
 * passed to the module in an input variable.
 */

import { findReferences } from "../../lang/eval/references.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import type { CircuitDeclaration, ModuleCallDeclaration } from "../declare/declaration.ts";
import {
  hostsLocalName,
  moduleHostsLocalName,
  orderedHostsLocalName,
  resourceName,
} from "../generated-names.ts";
import { buildLoginObject, circuitHostTarget, externalHostTarget } from "../hosts/ssh-block.ts";
import { buildFirstHost, buildFirstHostName, buildOrderedHostNames } from "../lower/host-order.ts";
import { buildCallScope } from "../lower/migration-scope.ts";
import { buildModulePath } from "../lower/removal-settings.ts";
import { resolveExpression } from "../lower/resolve-references.ts";
import { buildRestoringNames } from "../lower/restore-settings.ts";
import { type CircuitNameScope, generatedHostVariable } from "../lower/scope.ts";
import type { StepCompileContext } from "../lower/step-compile-context.ts";
import { buildAt, type SyntaxNodeBuilder } from "../lower/syntax-builder.ts";
import type { ModuleCall, NamedExpression } from "../model.ts";
import { listHostArguments } from "../per-host/analyse-module.ts";
import { buildHostMap } from "../per-host/host-map.ts";
import { hostEntryAttribute } from "../per-host/host-values.ts";
import { buildRunCondition } from "../per-host/run-condition.ts";
import { buildDefaultModes } from "./default-drift-mode.ts";
import { createCallScope, resolveModuleArgument } from "./module-call-scope.ts";
import {
  buildAllHosts,
  callVariable,
  combineWithCallerCondition,
  driftVariable,
  failedWhenPlaceholder,
  hostNameVariable,
  notifyVariable,
  whenVariable,
} from "./module-interface-names.ts";
import { buildNotifyValue } from "./notify-module-handlers.ts";

/**
 * Compiles a `module` block inside a `circuit` block to an ordinary OpenTofu module call.
 *
 * @param dependsOn the addresses that every resource in the module depends on
 */
export function lowerCall(
  declared: ModuleCallDeclaration,
  dependsOn: readonly string[],
  context: StepCompileContext,
): ModuleCall {
  const { circuit, facts, report } = context;
  const { name, call, forEach, runOnce, tags, allowances, engineArguments } = declared;
  const scope = createCallScope(declared, circuit, facts);
  const login = circuit.ssh?.form === "block" ? circuit.ssh.settings : new Map();
  const resolve = (expression: Expression, argument: string) =>
    resolveModuleArgument(expression, argument, declared, { circuit, facts, report });
  const notifications = buildNotifyValue(declared, circuit);
  const driftModes = buildDriftValue(declared, scope, context);
  const hostArguments = listHostArguments(declared, circuit);
  const lowerInput = (variable: string, written: Expression): Expression => {
    const value = resolve(written, variable);
    if (!hostArguments.includes(variable)) return value;
    const build = buildAt(written);
    const hosts = runOnce
      ? buildFirstHost(circuit, build)
      : build.path("local", hostsLocalName(circuit.name));
    return buildHostMap(hosts, build.object({ [hostEntryAttribute]: value }), circuit);
  };
  return {
    ...call,
    name: resourceName(circuit.name, name),
    forEach: forEach && resolve(forEach, "for_each"),
    inputs: new Map([
      ...[...call.inputs].map(([variable, value]) => [variable, lowerInput(variable, value)] as const),
      [whenVariable, buildWhenValue(declared, scope, context)],
      [callVariable, buildCallValue(declared, context)],
      ...(driftModes === undefined ? [] : [[driftVariable, driftModes] as const]),
      ...(notifications === undefined ? [] : [[notifyVariable, notifications] as const]),
    ]),
    dependsOn,
    member: {
      circuit: circuit.name,
      name,
      called: declared.circuit,
      runOnce,
      tags,
      allowances,
      hostArguments,
      login,
      engineArguments,
      when: declared.when?.expression,
    },
  };
}

const buildMapByHost = (collection: Expression, value: Expression, build: SyntaxNodeBuilder): Expression =>
  build.forObject({
    keyName: hostNameVariable,
    valueName: generatedHostVariable,
    collection,
    key: build.path(hostNameVariable),
    value,
  });

/**
 * Builds the value of the `conn3x_call` input variable, which passes the hosts and their SSH settings to the module.
 */
function buildCallValue(call: ModuleCallDeclaration, context: StepCompileContext): Expression {
  const { circuit } = context;
  const build = buildAt(call.nameRange);
  const names = hasOwnOrder(circuit)
    ? build.path("local", orderedHostsLocalName(circuit.name))
    : buildOrderedHostNames(circuit, build);
  const notifies = call.notify.length > 0 || circuit.maintenance.length > 0;
  const migrationScope = buildCallScope(call, context);
  return build.object({
    circuit: call.circuit === undefined ? build.nullValue() : build.string(call.circuit),
    path: build.template(...buildModulePath(call, circuit, build.path("each", "key"))),
    names: call.runOnce ? buildFirstHostName(circuit, build, names) : names,
    notifies:
      circuit.isCalled && !notifies ? build.path("var", callVariable, "notifies") : build.keyword(notifies),
    restored_by: buildRestoringNames(call, context) ?? build.nullValue(),
    ...(migrationScope && { migration_scope: migrationScope }),
    hosts:
      call.ssh === undefined
        ? build.path("local", moduleHostsLocalName(circuit.name))
        : buildHostsForModule(call, call.ssh, context),
  });
}

const hasOwnOrder = ({ isCalled, fleet }: CircuitDeclaration): boolean =>
  !isCalled && fleet.rollout?.first !== undefined;

/** Builds the local values that all module calls of a circuit share. A circuit without module calls has none. */
export function buildCallLocals(context: StepCompileContext): readonly NamedExpression[] {
  const { circuit } = context;
  const [first] = circuit.calls;
  if (first === undefined) return [];
  const range = first.nameRange;
  const build = buildAt(range);
  const hosts = buildHostsForModule(first, undefined, context);
  return [
    { name: moduleHostsLocalName(circuit.name), expression: hosts, range },
    ...(hasOwnOrder(circuit)
      ? [
          {
            name: orderedHostsLocalName(circuit.name),
            expression: buildOrderedHostNames(circuit, build),
            range,
          },
        ]
      : []),
  ];
}

/** @param member the call's trusted accounts, or undefined for the hosts that all calls share */
function buildHostsForModule(
  call: ModuleCallDeclaration,
  member: ModuleCallDeclaration["ssh"],
  { circuit, facts, hosts, secrets, report }: StepCompileContext,
): Expression {
  const build = buildAt(call.nameRange);
  const scope = createCallScope(call, circuit, facts);
  const attributes = ["name", "address", "port", "vars", "groups"].map((name) => [
    name,
    resolveExpression(build.path("host", name), scope, report),
  ]);
  const sources = { member, circuit: circuit.ssh };
  const own = { ...sources, host: circuitHostTarget(hosts, scope.host) };
  const outside = { ...sources, host: externalHostTarget(hosts, scope.host) };
  const host = build.object({
    ...Object.fromEntries(attributes),
    ssh: buildLoginObject(own, secrets.entry(undefined, own, scope, build), scope, build, report),
    circuit_ssh: buildLoginObject(outside, secrets.sharedEntry(outside, scope, build), scope, build),
  });
  return buildMapByHost(buildAllHosts(circuit, build), host, build);
}

/** Builds the value of the `conn3x_drift` input variable, or returns undefined if the call needs none. */
function buildDriftValue(
  { driftMode, nameRange }: ModuleCallDeclaration,
  scope: CircuitNameScope,
  { circuit, report }: StepCompileContext,
): Expression | undefined {
  const build = buildAt(driftMode ?? nameRange);
  const own = driftMode && resolveExpression(driftMode, scope, report);
  const modes = buildDefaultModes(own, circuit, scope.hostName(build), build);
  return modes && buildMapByHost(build.path("local", hostsLocalName(circuit.name)), modes, build);
}

/** Builds the value of the `conn3x_when` input variable, which passes each host's `when` result to the module. */
function buildWhenValue(
  call: ModuleCallDeclaration,
  scope: CircuitNameScope,
  { circuit, report }: StepCompileContext,
): Expression {
  const build = buildAt(call.when?.expression ?? call.nameRange);
  const own = call.when && build.call("tobool", resolveExpression(call.when.expression, scope, report));
  const condition = circuit.isCalled
    ? combineWithCallerCondition(own, scope.hostName(build), build)
    : (own ?? build.nullValue());
  // With -target, OpenTofu evaluates `when` even for excluded hosts, where it can fail because their facts are missing.
  // Fall back to a placeholder string. It is not a valid boolean, so any step that actually uses it still fails.
  const failed = build.string(failedWhenPlaceholder({ circuit: circuit.name, name: call.name }));
  const value = mayNeedResources(condition, circuit.isCalled)
    ? build.dualForm(condition, build.call("try", condition, failed))
    : condition;
  const all = buildMapByHost(build.path("local", hostsLocalName(circuit.name)), value, build);
  const isInRun = buildRunCondition([...call.call.inputs.values()], scope, build);
  return isInRun === undefined || all.kind !== "for"
    ? all
    : build.dualForm(all, { ...all, condition: isInRun });
}

const mayNeedResources = (condition: Expression, isCalled: boolean): boolean =>
  isCalled ||
  findReferences(condition).some(
    ({ root }) => ![generatedHostVariable, hostNameVariable, "each", "var"].includes(root),
  );
