/**
 * @module Implements `notify` for module calls. The handler is triggered by a flat list of the revisions of all steps
 * in the module on one host (rule C7). The list contains no names, so renaming a host, step or module does not trigger the
 * handler.
 */
import type { Expression } from "../../lang/hcl/tree.ts";
import type { CallDeclaration, CircuitDeclaration, StepDeclaration } from "../declare/declaration.ts";
import type { Builder } from "../lower/build.ts";
import { buildInstancesOnHost } from "../lower/step-instances.ts";
import { resourceName } from "../names.ts";
import { resolveForAllHosts } from "./call-scope.ts";
import { changesOutput } from "./interface.ts";

/**
 * Expressions for the changes on one host. `revisions` is a list of strings. `applied` is true if any of the steps is
 * in effect, or was in effect until its `when` became false.
 */
type ChangeExpressions = Readonly<Record<"revisions" | "applied", Expression>>;

/**
 * Builds the expressions for the changes that all steps and modules of the given circuits made on one host.
 *
 * @param host an expression for the host name
 */
export function buildCircuitChanges(
  host: Expression,
  circuits: readonly CircuitDeclaration[],
  build: Builder,
): ChangeExpressions {
  const all = circuits.flatMap((circuit) => [
    ...circuit.steps.map((step) => buildStepChanges(host, step, circuit, build)),
    ...circuit.calls.map((call) => buildCallChanges(host, call, circuit, build)),
  ]);
  const flat = (part: keyof ChangeExpressions) =>
    build.call("flatten", build.tuple(all.map((one) => one[part])));
  return {
    revisions: build.call("compact", flat("revisions")),
    applied: build.call("anytrue", flat("applied")),
  };
}

/**
 * Builds the expressions for the changes that all instances of a module call made on one host.
 *
 * @param host an expression for the host name
 */
export function buildCallChanges(
  host: Expression,
  call: CallDeclaration,
  circuit: CircuitDeclaration,
  build: Builder,
): ChangeExpressions {
  const module = build.path("module", resourceName(circuit.name, call.name));
  const of = (instance: Expression, part: keyof ChangeExpressions) =>
    build.attributeOf(build.index(build.attributeOf(instance, changesOutput), host), part);
  if (call.forEach === undefined)
    return { revisions: of(module, "revisions"), applied: of(module, "applied") };
  // Iterating over the module itself would depend on all of its outputs for all hosts, so iterate over its `for_each`
  // value. Errors in that value are reported when the call is lowered.
  const collection = resolveForAllHosts(call.forEach, "for_each", call, circuit, () => undefined);
  const each = (part: keyof ChangeExpressions) =>
    build.forTuple({
      keyName: "key",
      valueName: "value",
      collection,
      value: of(build.index(module, build.path("key")), part),
    });
  return {
    revisions: build.call("flatten", each("revisions")),
    applied: build.call("anytrue", each("applied")),
  };
}

/**
 * Builds the expressions for one step's changes on a host, as lists if the step sets `for_each`. The host may have no
 * instance because of `run_once`, or because `-target` has excluded it so far.
 */
function buildStepChanges(
  host: Expression,
  step: StepDeclaration,
  circuit: CircuitDeclaration,
  build: Builder,
): ChangeExpressions {
  const instances = buildInstancesOnHost(
    { ...step, runOnce: false },
    { circuit, hostName: () => host },
    build,
  );
  const mapInstances = (value: (instance: Expression) => Expression, absent: Expression): Expression =>
    step.forEach === undefined
      ? build.call("try", value(instances), absent)
      : build.forTuple({
          valueName: "instance",
          collection: instances,
          value: value(build.path("instance")),
        });
  return {
    revisions: mapInstances((instance) => build.attributeOf(instance, "revision"), build.string("")),
    applied: mapInstances(
      // The `applied` attribute is null if the step has no `when` argument.
      (instance) => build.call("coalesce", build.attributeOf(instance, "applied"), build.keyword(true)),
      build.keyword(false),
    ),
  };
}
