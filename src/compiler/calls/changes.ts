/**
 * @module `notify` of a module: the revisions of all steps in it on one host, as one flat list (C7). It has no names in it,
 * so that renaming a host, a step or a module runs no handler.
 */
import type { Expression } from "../../lang/hcl/tree.ts";
import type { CallDeclaration, CircuitDeclaration, StepDeclaration } from "../declare/declaration.ts";
import type { Builder } from "../lower/build.ts";
import { buildInstancesOnHost } from "../lower/step-instances.ts";
import { resourceName } from "../names.ts";
import { resolveForAllHosts } from "./call-scope.ts";
import { changesOutput } from "./interface.ts";

/** `revisions`: a list of strings. `applied`: whether any of the steps is in effect, or was until its `when` turned false. */
type ChangeExpressions = Readonly<Record<"revisions" | "applied", Expression>>;

/** Of the steps and modules of circuits. @param host its name */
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

/** Of all instances of a module in a circuit. @param host its name */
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
  // Going through the module itself would refer to all of its outputs, on all hosts. Errors are reported with the call.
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

/** Single values or lists. A host may lack an instance: with `run_once`, and where `-target` has left it out so far. */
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
      // It is null without a `when`.
      (instance) => build.call("coalesce", build.attributeOf(instance, "applied"), build.keyword(true)),
      build.keyword(false),
    ),
  };
}
