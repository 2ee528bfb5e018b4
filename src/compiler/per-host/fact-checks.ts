/**
 * @module Stops a host if a wait or a reboot has changed a fact that later steps use (rule L2). The plan has already
 * shown those steps with the old value, which the apply must not replace (rule A2).
 */
import { type Expression, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { awaitsHost } from "../../resources/framework/kind.ts";
import type { CircuitDeclaration, KindRegistry } from "../declare/declaration.ts";
import { factsMemberName, resourceName } from "../generated-names.ts";
import { literalString } from "../hosts/literal-expressions.ts";
import { getMemberAddress } from "../lower/dependencies.ts";
import { type ExecutionOrderEntry, orderMembers } from "../lower/execution-order.ts";
import { collectBodyExpressions } from "../lower/expressions.ts";
import { mayFollowWaits } from "../lower/facts.ts";
import { buildCircuitLogin } from "../lower/member-login.ts";
import { parseGeneratedExpression } from "../lower/parse-generated-expression.ts";
import { visitExpression } from "../lower/rewrite-expression.ts";
import type { StepCompileContext } from "../lower/step-compile-context.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import type { ModuleCall, Resource } from "../model.ts";
import { readNamedReference } from "./host-values.ts";

/** A fact or a part of one, such as `["default_route", "address"]`. */
type FactPath = readonly string[];

/** The facts that count as used if all facts are passed on. Checking all of them would fail after any reboot. */
const identityFacts: readonly FactPath[] = [["hostname"], ["fqdn"], ["default_route", "address"]];

/** A later step needs the old values to check whether a reboot was required, and any new connection may differ. */
const uncheckedFacts = ["reboot_required", "logged_in_users", "ssh_connection"];

/**
 * Inserts a second facts resource after each wait, if the members up to the next wait use changeable facts. Its
 * postconditions compare those facts with the circuit's. Facts with `known_in_plan` cannot wait for the dependencies of
 * the circuit, so they are also checked before the first member.
 */
export function withFactChecks(
  facts: Resource,
  members: readonly (Resource | ModuleCall)[],
  context: StepCompileContext,
  kinds: KindRegistry,
): readonly (Resource | ModuleCall)[] {
  const { circuit } = context;
  const { attributes } = kinds.get(facts.type)!.schema;
  const isChecked = ([name]: FactPath) => attributes[name!]?.changeable && !uncheckedFacts.includes(name!);
  const isPinned = mayFollowWaits(circuit) && findAttribute(facts.body, "known_in_plan") !== undefined;
  const order = orderMembers(circuit);
  const positions = new Map(order.map(({ member }, i) => [getMemberAddress(circuit, member)[0], i]));
  const isWait = (entry: ExecutionOrderEntry) => entry.role === "step" && awaitsHost(entry.member.kind);
  return members.flatMap((member) => {
    const address = "address" in member ? member.address : `module.${member.name}`;
    const start = positions.get(address) ?? -1;
    const wait = order[start - 1];
    if (wait === undefined ? start !== 0 || !isPinned : !isWait(wait)) return [member];
    const end = order.findIndex((entry, i) => i >= start && isWait(entry));
    const users = order.slice(start, end === -1 ? undefined : end + 1);
    const expressions = users.flatMap((entry) => collectBodyExpressions(entry.member.block.body));
    const used = listUsedFacts(expressions, circuit).filter(isChecked);
    if (used.length === 0) return [member];
    const dependsOn = wait ? getMemberAddress(circuit, wait.member) : member.dependsOn;
    const check = buildCheck({ ...facts, dependsOn }, used, wait?.member, context);
    return [check, { ...member, dependsOn: [...member.dependsOn, check.address] }];
  });
}

/** @param wait undefined for the check before the first member */
function buildCheck(
  facts: Resource,
  used: readonly FactPath[],
  wait: ExecutionOrderEntry["member"] | undefined,
  context: StepCompileContext,
): Resource {
  const range = wait?.block.header ?? facts.range;
  const build = buildAt(range);
  const member = `${factsMemberName}_${wait ? `after_${wait.name}` : "at_start"}`;
  const name = resourceName(context.circuit.name, member);
  const [moment, advice] = wait
    ? [`step \\"${wait.name}\\"`, "move the later steps to a circuit that depends on this one"]
    : [
        "an earlier wait, reboot or hostname step",
        "use no facts in for_each or in the arguments of a module",
      ];
  const postconditions = [...new Set(used.map((path) => path.join(".")))].map((fact) => {
    const read = (object: string) => `jsonencode(try(${object}.${fact}, null))`;
    const [before, after] = [read(`${facts.address}[each.key]`), read("self")];
    const message = `"host.facts.${fact} was \${${before}} when it was gathered, but is \${${after}} after ${moment}. The later steps would use the old value, so they were not applied. Apply again to continue with the new value. To need only one apply, ${advice}."`;
    return build.block("postcondition", [
      build.attribute("condition", parseGeneratedExpression(`${after} == ${before}`, range)),
      build.attribute("error_message", parseGeneratedExpression(message, range)),
    ]);
  });
  const { sharesFacts: _, ...origin } = facts.origin!;
  return {
    ...facts,
    name,
    address: `${facts.type}.${name}`,
    body: build.body([
      build.attribute("after_waits", build.keyword(true)),
      buildCircuitLogin(context, range),
    ]),
    lifecycle: build.body(postconditions),
    origin: { ...origin, member },
    range,
  };
}

/** Returns the facts that expressions use, either directly or through the local values of their circuit. */
function listUsedFacts(expressions: readonly Expression[], circuit: CircuitDeclaration): readonly FactPath[] {
  const used: FactPath[] = [];
  const reachable = new Set(expressions);
  // A reference is visited before its shorter prefixes, which are not uses of their own.
  const prefixes = new Set<Expression>();
  for (const next of reachable)
    visitExpression(next, (node, bound) => {
      const { root, name } = readNamedReference(node, bound) ?? {};
      for (const local of root === "local" ? circuit.locals : [])
        if (local.name === name) reachable.add(local.expression);
      if (!bound.has("host") && !prefixes.has(node)) used.push(...readUsedFacts(node, prefixes));
    });
  // The paths are written into the conditions as attribute names.
  return used.map((path) => {
    const end = path.findIndex((key) => !/^[a-z_][\w-]*$/i.test(key));
    return end === -1 ? path : path.slice(0, end);
  });
}

/** Returns the facts that one reference or `for` expression uses, and adds the reference's nodes to `visited`. */
function readUsedFacts(node: Expression, visited: Set<Expression>): readonly FactPath[] {
  const selected = listSelectedKeys(node);
  const path = readFactPath(selected && node.kind === "for" ? node.collection : node, visited);
  if (path === undefined) return [];
  if (selected) return selected.map((key) => [...path, key]);
  return ["", "ansible"].includes(path.join()) ? identityFacts : [path];
}

/** Returns the literal keys that follow `host.facts` in a reference, and adds the reference's nodes to `visited`. */
function readFactPath(node: Expression, visited: Set<Expression>): FactPath | undefined {
  const [object, key] =
    node.kind === "attributeAccess"
      ? [node.object, node.name]
      : node.kind === "index"
        ? [node.collection, literalString(node.key)]
        : [];
  if (object === undefined || key === undefined) return undefined;
  const isRoot = object.kind === "variable" && object.name === "host" && key === "facts";
  const parent = isRoot ? [] : readFactPath(object, visited);
  if (parent !== undefined) visited.add(node);
  return isRoot ? parent : parent && [...parent, key];
}

/** Returns the keys in `for key, value in … if contains([…], key)`, which selects the facts of a Jinja template. */
function listSelectedKeys(node: Expression): readonly string[] | undefined {
  if (node.kind !== "for" || node.condition?.kind !== "call" || node.condition.name !== "contains")
    return undefined;
  const [list, key] = node.condition.args;
  if (list?.kind !== "tuple" || key?.kind !== "variable" || key.name !== node.keyName) return undefined;
  return list.items.flatMap((item) => literalString(item) ?? []);
}
