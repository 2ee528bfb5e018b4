/**
 * @module Implements `notify` for module calls. Each step has a `revision` attribute that changes when the step changes
 * the host, and the handler is triggered by the list of these values (rule C7). The list omits names, so renaming a
 * host, step or module does not trigger the handler.
 */

import { printExpression } from "../../lang/hcl/print/print.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { isLiveRead } from "../../resources/framework/kind.ts";
import { skippedRevision } from "../../revision/handlers/markers.ts";
import type { CircuitDeclaration, ModuleCallDeclaration, StepDeclaration } from "../declare/declaration.ts";
import { resourceName } from "../generated-names.ts";
import { buildInstancesOnHost } from "../lower/step-instances.ts";
import type { SyntaxNodeBuilder } from "../lower/syntax-builder.ts";
import { resolveModuleArgument } from "./module-call-scope.ts";
import { changesOutput } from "./module-interface-names.ts";

/**
 * The expressions that decide whether a handler runs on a host. `revisions` lists each step's `revision` attribute,
 * which changes when the step changes the host. `applied` is true if any step is enabled, or was enabled before its
 * `when` became false. `handlers` lists the revisions of the module's handlers, which only a `maintenance` block watches.
 */
type ModuleTriggerExpressions = Readonly<Record<"revisions" | "applied" | "handlers", Expression>>;

/**
 * Builds the expressions that a handler uses to detect changes on one host. They cover every step and module call in
 * the given circuits.
 *
 * @param host an expression for the host name
 */
export function buildCircuitChanges(
  host: Expression,
  circuits: readonly CircuitDeclaration[],
  build: SyntaxNodeBuilder,
): ModuleTriggerExpressions {
  const all = circuits.flatMap((circuit): readonly Partial<ModuleTriggerExpressions>[] => [
    ...circuit.steps
      .filter(({ kind }) => !isLiveRead(kind))
      .map((step) => buildStepChanges(host, step, circuit, build)),
    ...circuit.calls.map((call) => buildCallChanges(host, call, circuit, build)),
    ...buildHandlerRevisions(host, circuit, build).map((handlers) => ({ handlers })),
  ]);
  const list = (part: keyof ModuleTriggerExpressions) => all.flatMap((one) => one[part] ?? []);
  const flat = (parts: readonly Expression[]) => {
    const merged = mergeLoops(parts, build);
    const isOneLoop = merged.length === 1 && parts[0]!.kind === "for";
    return build.call("flatten", isOneLoop ? merged[0]! : build.tuple(merged));
  };
  // The order does not affect `anytrue`, so all of its loops can become one.
  const applied = list("applied").sort((a, b) => Number(a.kind === "for") - Number(b.kind === "for"));
  return {
    revisions: build.call("compact", flat(list("revisions"))),
    applied: build.call("anytrue", flat(applied)),
    handlers: build.call("compact", flat(list("handlers"))),
  };
}

/** Writes adjacent loops that compute the same value from the instances of several steps as one loop. */
function mergeLoops(parts: readonly Expression[], build: SyntaxNodeBuilder): readonly Expression[] {
  const values = parts.map((part) => (part.kind === "for" ? printExpression(part.value) : undefined));
  const starts = [...parts.keys()].filter((i) => values[i] === undefined || values[i] !== values[i - 1]);
  return starts.map((start, i) => {
    const loops = parts.slice(start, starts[i + 1]).filter((part) => part.kind === "for");
    if (loops.length < 2) return parts[start]!;
    const collection = build.call("concat", ...loops.map((loop) => loop.collection));
    return build.dualForm(build.tuple(loops), { ...loops[0]!, collection });
  });
}

/**
 * Builds the revision of each handler of a circuit on one host. Handlers with `run_on` are omitted, because they do not
 * change that host.
 *
 * @param host an expression for the host name
 */
export const buildHandlerRevisions = (
  host: Expression,
  circuit: CircuitDeclaration,
  build: SyntaxNodeBuilder,
): readonly Expression[] =>
  circuit.handlers.flatMap((handler) => {
    if (handler.kind === undefined || handler.runOn !== undefined) return [];
    const instances = build.path(handler.kind.type, resourceName(circuit.name, handler.name));
    const revision = build.attributeOf(build.index(instances, host), "revision");
    // A module may have no instance on the host, for example because of `run_once`.
    return circuit.isCalled ? build.call("try", revision, build.string("")) : revision;
  });

/**
 * Builds the expressions that a handler uses to detect whether a module changed a host. They cover every instance of
 * the module call.
 *
 * @param host an expression for the host name
 */
export function buildCallChanges(
  host: Expression,
  call: ModuleCallDeclaration,
  circuit: CircuitDeclaration,
  build: SyntaxNodeBuilder,
): ModuleTriggerExpressions {
  const module = build.path("module", resourceName(circuit.name, call.name));
  const of = (instance: Expression, part: keyof ModuleTriggerExpressions) =>
    build.attributeOf(build.index(build.attributeOf(instance, changesOutput), host), part);
  if (call.forEach === undefined)
    return {
      revisions: of(module, "revisions"),
      applied: of(module, "applied"),
      handlers: of(module, "handlers"),
    };
  // Iterate over the `for_each` value, because a reference to the whole module would depend on its outputs for every
  // host. Errors in `for_each` are ignored here, since they are reported when the call itself is compiled.
  const collection = resolveModuleArgument(call.forEach, "for_each", call, {
    circuit,
    facts: () => build.broken(),
    report: () => undefined,
  });
  const each = (part: keyof ModuleTriggerExpressions) =>
    build.forTuple({
      keyName: "key",
      valueName: "value",
      collection,
      value: of(build.index(module, build.path("key")), part),
    });
  return {
    revisions: build.call("flatten", each("revisions")),
    applied: build.call("anytrue", each("applied")),
    handlers: build.call("flatten", each("handlers")),
  };
}

/**
 * Builds the expressions that detect whether a step changed a host. They are lists if the step sets `for_each`.
 *
 * The step may have no instance on the host, for example because of `run_once` or `-target`.
 */
function buildStepChanges(
  host: Expression,
  step: StepDeclaration,
  circuit: CircuitDeclaration,
  build: SyntaxNodeBuilder,
): Omit<ModuleTriggerExpressions, "handlers"> {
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
          collection: withoutKeys(instances),
          value: value(build.path("instance")),
        });
  return {
    // An instance that has always been skipped is omitted, so that adding or removing it triggers nothing.
    revisions: mapInstances(
      (instance) =>
        build.conditional(
          buildNeverApplied(instance, step, build),
          build.string(""),
          build.attributeOf(instance, "revision"),
        ),
      build.string(""),
    ),
    applied: mapInstances(
      // The `applied` attribute is null if the step has no `when` argument.
      (instance) => build.call("coalesce", build.attributeOf(instance, "applied"), build.keyword(true)),
      build.keyword(false),
    ),
  };
}

/** An external engine does not know `applied` while it disables a step, but the handler must see that revision (rule L5). */
function buildNeverApplied(
  instance: Expression,
  step: StepDeclaration,
  build: SyntaxNodeBuilder,
): Expression {
  const test = build.equal(build.attributeOf(instance, "applied"), build.keyword(false));
  if (step.kind?.schema.attributes.on_remove === undefined) return test;
  const isSkipped = build.equal(build.attributeOf(instance, "revision"), build.string(skippedRevision));
  return build.dualForm(test, build.parentheses(build.conditional(isSkipped, build.keyword(false), test)));
}

/** Writes a step's instances as a list instead of a map, which is shorter and has the same order. */
const withoutKeys = (instances: Expression): Expression =>
  instances.kind === "meant" && instances.written.kind === "for"
    ? { ...instances, written: { ...instances.written, key: undefined } }
    : instances;
