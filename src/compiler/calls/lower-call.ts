/**
 * @module Lowers a module in a circuit to a plain module call that is handed the circuit's hosts.
 */
import { findReferences } from "../../lang/eval/references.ts";
import type { Expression } from "../../lang/hcl/tree.ts";
import type { CallDeclaration } from "../declare/declaration.ts";
import { hostLogin, loginObject, outsideLogin } from "../hosts/login.ts";
import { type Builder, buildAt } from "../lower/build.ts";
import { firstName, orderedNames } from "../lower/host-order.ts";
import type { LoweringContext } from "../lower/member.ts";
import { resolveExpression } from "../lower/resolve.ts";
import { foreignHost, type Scope } from "../lower/scope.ts";
import type { ModuleCall } from "../model.ts";
import { hostsLocalName, resourceName } from "../names.ts";
import { callScope, resolveForAllHosts } from "./call-scope.ts";
import {
  allHosts,
  callVariable,
  failedWhenText,
  hostNameVariable,
  whenVariable,
  withinCaller,
} from "./interface.ts";

/** @param dependsOn addresses of what everything in it has to wait for */
export function lowerCall(
  declared: CallDeclaration,
  dependsOn: readonly string[],
  context: LoweringContext,
): ModuleCall {
  const { circuit, facts, report } = context;
  const { name, call, forEach, runOnce, tags, allowances, engineArguments } = declared;
  const scope = callScope(declared, circuit, facts);
  const login = circuit.ssh?.form === "block" ? circuit.ssh.settings : new Map();
  const resolve = (expression: Expression, argument: string) =>
    resolveForAllHosts(expression, argument, declared, circuit, report);
  return {
    ...call,
    name: resourceName(circuit.name, name),
    forEach: forEach && resolve(forEach, "for_each"),
    inputs: new Map([
      ...[...call.inputs].map(([variable, value]) => [variable, resolve(value, variable)] as const),
      [whenVariable, conditions(declared, scope, context)],
      [callVariable, callValue(declared, scope, context)],
    ]),
    dependsOn,
    member: {
      circuit: circuit.name,
      name,
      called: declared.circuit,
      runOnce,
      tags,
      allowances,
      login,
      engineArguments,
      when: declared.when?.expression,
    },
  };
}

const byHost = (collection: Expression, value: Expression, build: Builder): Expression =>
  build.forObject({
    keyName: hostNameVariable,
    valueName: foreignHost,
    collection,
    key: build.path(hostNameVariable),
    value,
  });

/** The value of {@link callVariable}. */
function callValue(call: CallDeclaration, scope: Scope, context: LoweringContext): Expression {
  const { circuit } = context;
  const build = buildAt(call.nameRange);
  const notifies = call.notify.length > 0;
  return build.object({
    circuit: call.circuit === undefined ? build.nothing() : build.string(call.circuit),
    names: call.runOnce ? firstName(circuit, build) : orderedNames(circuit, build),
    notifies:
      circuit.isCalled && !notifies ? build.path("var", callVariable, "notifies") : build.keyword(notifies),
    hosts: byHost(allHosts(circuit, build), handedHost(scope, context, build), build),
  });
}

function handedHost(
  scope: Scope,
  { circuit, hosts, secrets, report }: LoweringContext,
  build: Builder,
): Expression {
  const attributes = ["name", "address", "port", "vars", "groups"].map((name) => [
    name,
    resolveExpression(build.path("host", name), scope, report),
  ]);
  const sources = { member: undefined, circuit: circuit.ssh };
  const own = { ...sources, host: hostLogin(hosts, scope.host) };
  const outside = { ...sources, host: outsideLogin(hosts, scope.host) };
  return build.object({
    ...Object.fromEntries(attributes),
    ssh: loginObject(own, secrets.entry(undefined, own, scope, build), scope, build),
    circuit_ssh: loginObject(outside, secrets.sharedEntry(outside, scope, build), scope, build),
  });
}

/** The value of {@link whenVariable}. */
function conditions(call: CallDeclaration, scope: Scope, { circuit, report }: LoweringContext): Expression {
  const build = buildAt(call.when?.expression ?? call.nameRange);
  const own = call.when && build.call("tobool", resolveExpression(call.when.expression, scope, report));
  const condition = circuit.isCalled
    ? withinCaller(own, scope.hostName(build), build)
    : (own ?? build.nothing());
  // With -target, OpenTofu evaluates this also for hosts whose facts and steps it has left out. The text is no boolean:
  // it fails, and is shown, only where a step uses it.
  const failed = build.string(failedWhenText({ circuit: circuit.name, name: call.name }));
  const value = mayNeedResources(condition, circuit.isCalled)
    ? build.meant(condition, build.call("try", condition, failed))
    : condition;
  return byHost(build.path("local", hostsLocalName(circuit.name)), value, build);
}

const mayNeedResources = (condition: Expression, isCalled: boolean): boolean =>
  isCalled ||
  findReferences(condition).some(
    ({ root }) => ![foreignHost, hostNameVariable, "each", "var"].includes(root),
  );
