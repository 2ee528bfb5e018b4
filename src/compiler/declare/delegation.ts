/**
 * @module Reads the `run_on` and `on_unreachable` arguments of a step, handler or maintenance action. A member with several
 * targets has one instance for each, and that instance's `run_on` is `each.key`.
 */
import { type DiagnosticCallback, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Attribute, Expression } from "../../lang/hcl/syntax-tree.ts";
import { isKnownString } from "../hosts/literal-expressions.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import type { Delegation } from "./declaration.ts";
import { executionKeywords, readKeyword } from "./execution-keywords.ts";

export const delegationArguments = ["run_on", "on_unreachable"];

/** Checks whether a `run_on` value lists several hosts, after `withTargetSets` has rewritten it. */
export const isTargetSet = (runOn: Expression): boolean => runOn.kind === "call" && runOn.name === "toset";

/** Checks whether a `run_on` value is the generated one that stands for one of several targets. */
export const isTargetName = (runOn: Expression): boolean => runOn.kind === "meant" && isKnownString(runOn);

export function declareDelegation(
  attributes: ReadonlyMap<string, Attribute>,
  report: DiagnosticCallback,
): Delegation {
  const runOn = attributes.get("run_on")?.expression;
  const onUnreachable = attributes.get("on_unreachable");
  if (runOn === undefined || !isTargetSet(runOn)) {
    if (onUnreachable !== undefined) report(singleTargetError(onUnreachable));
    return { runOn };
  }
  const build = buildAt(runOn);
  const problem = checkTargets(runOn, attributes.get("for_each"));
  if (problem !== undefined)
    report(errorDiagnostic("invalid-run-on", "Invalid list in run_on", problem, { range: runOn }));
  const target = build.path("each", "key");
  const skips = readKeyword(onUnreachable, executionKeywords.on_unreachable, report) === "skip";
  return {
    // The template tells the compiler that the value is a name, and not an object.
    runOn: build.dualForm(build.template(target, ""), target),
    targets: problem === undefined ? runOn : build.call("toset", build.tuple([])),
    ...(skips && { skipsDownTargets: true }),
  };
}

/** Returns the reason why a member cannot have these targets, if there is one. */
function checkTargets(targets: Expression, forEach: Attribute | undefined): string | undefined {
  if (forEach !== undefined)
    return "A step with for_each runs each instance on one host. Add the targets to for_each, for example with setproduct, and select one in run_on.";
  const [list] = targets.kind === "call" ? targets.args : [];
  if (list?.kind === "tuple" && list.items.some(({ kind }) => kind === "object"))
    return "The list must contain host names. Declare these hosts in a circuit, which needs no steps, and list their names.";
  return undefined;
}

const singleTargetError = ({ nameRange }: Attribute) =>
  errorDiagnostic(
    "invalid-run-on",
    '"on_unreachable" requires a list in run_on',
    'This argument skips those hosts in a list such as run_on = ["lb1", "lb2"] that are down. To skip the hosts of the circuit, move it to the circuit block.',
    { range: nameRange },
  );
