/** @module Builds the login of a step or handler, which connects to its own host or to the host that `run_on` names. */
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import type { Attribute, Block, Expression } from "../../lang/hcl/syntax-tree.ts";
import type { HandlerDeclaration, StepDeclaration } from "../declare/declaration.ts";
import { resolveRunOn } from "../declare/run-on.ts";
import type { DelegationHosts } from "../hosts/delegation-hosts.ts";
import { inheritedHosts } from "../hosts/inherited-login.ts";
import { isKnownString, literalString } from "../hosts/literal-expressions.ts";
import { buildLogin, circuitHostTarget } from "../hosts/ssh-block.ts";
import { resolveExpression } from "./resolve-references.ts";
import { type CircuitNameScope, createHostScope } from "./scope.ts";
import type { StepCompileContext } from "./step-compile-context.ts";
import { buildAt } from "./syntax-builder.ts";

type StepOrHandler = StepDeclaration | HandlerDeclaration;

/** Checks whether a step or handler needs no login secrets of its own, because `run_on` selects a complete login. */
export const usesTargetLogin = ({ runOn, ssh }: StepOrHandler, delegation: DelegationHosts): boolean =>
  runOn !== undefined && isKnownString(runOn) && delegation.needsLookup(runOn, ssh);

/**
 * Builds the login that the hosts and the `circuit` block define, for a resource with one instance per host.
 *
 * @param range the source range to use if the circuit has no `ssh` settings
 */
export function buildCircuitLogin(
  { circuit, hosts, facts, secrets }: StepCompileContext,
  range: SourceRange,
): Attribute | Block {
  const scope = createHostScope({ circuit, where: "the circuit", steps: new Map(), facts });
  const sources = { member: undefined, host: circuitHostTarget(hosts, scope.host), circuit: circuit.ssh };
  const entry = secrets.entry(undefined, sources, scope, buildAt(range));
  return buildLogin(sources, entry, scope, circuit.ssh?.range ?? range, () => undefined);
}

/** Builds the `ssh` block or argument of a step or handler, and reports an invalid `run_on`. */
export function buildMemberLogin(
  member: StepOrHandler,
  scope: CircuitNameScope,
  context: StepCompileContext,
): Attribute | Block {
  const { circuit, hosts, secrets, delegation, report } = context;
  if ("login" in member && member.login !== undefined)
    return buildAt(member.login).attribute("ssh", resolveExpression(member.login, scope, report));
  const { runOn, runOnAttributes: attributes } = member;
  if (runOn !== undefined && delegation.needsLookup(runOn, member.ssh))
    return buildLoginByLookup(member, runOn, scope, context);
  const origin = member.ssh?.range ?? circuit.ssh?.range ?? member.nameRange;
  const isRefused =
    runOn !== undefined &&
    literalString(runOn) !== undefined &&
    hosts.names !== undefined &&
    delegation.mayName(runOn);
  if (isRefused) report(ownSecretsError(runOn));
  if (member.targets !== undefined && !circuit.isCalled) report(secretsForTargetsError(member.targets));
  const host =
    runOn === undefined || isRefused
      ? circuitHostTarget(hosts, scope.host)
      : resolveRunOn(runOn, hosts, scope, report, { attributes, otherNames: delegation.knownNames });
  const sources = { member: member.ssh, host, circuit: circuit.ssh };
  return buildLogin(sources, secrets.entry(member, sources, scope, buildAt(origin)), scope, origin, report);
}

/** Builds the login for a `run_on` value that may name a host of another circuit. */
function buildLoginByLookup(
  member: StepOrHandler,
  runOn: Expression,
  scope: CircuitNameScope,
  { secrets, delegation, report }: StepCompileContext,
): Attribute | Block {
  const origin = member.ssh?.range ?? runOn;
  const build = buildAt(origin);
  const lookup = delegation.reference(buildAt(runOn));
  const options = { attributes: member.runOnAttributes, lookup };
  const host = resolveRunOn(runOn, inheritedHosts, scope, report, options);
  // The logins in the lookup already contain the `ssh` settings of their circuits.
  const sources = { member: member.ssh, host, circuit: undefined };
  const targetEntry = host.inheritedSetting?.("login", build).expression;
  const ownEntry = isKnownString(runOn) ? undefined : secrets.entry(member, sources, scope, build);
  if (ownEntry === undefined || targetEntry === undefined)
    return buildLogin(sources, targetEntry, scope, origin, report);
  // The value may also be an object, whose secrets are stored in the step's own entry.
  const value = resolveExpression(runOn, scope, () => undefined);
  const isObject = build.call("can", build.attributeOf(value, "address"));
  return buildLogin(sources, build.conditional(isObject, ownEntry, targetEntry), scope, origin, report);
}

const ownSecretsError = (range: Expression) =>
  errorDiagnostic(
    "invalid-run-on",
    "Unsupported login secret for a host of another circuit",
    'A host of another circuit is reached with the login secrets of that circuit. Move the secrets from this "ssh" block to that circuit, or set run_on to an object such as { address = "192.0.2.9" }.',
    { range },
  );

const secretsForTargetsError = (range: Expression) =>
  errorDiagnostic(
    "invalid-run-on",
    "Unsupported login secret for a list in run_on",
    'Each host in the list is reached with the login secrets of its own circuit. Move the secrets there, and set only other settings in an "ssh" block here.',
    { range },
  );
