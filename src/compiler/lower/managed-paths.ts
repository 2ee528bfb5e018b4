/**
 * @module The paths that a step which purges a directory, or sets what is in it, has to spare: those at which steps of this
 * and of other circuits put something on the same host, as an expression.
 *
 * Only the compiler sees all steps: a provider gets one instance at a time, and a resource cannot refer
 * to resources of later steps. So the expressions of their paths are repeated here, in terms of this step. Extra paths
 * (of a step that is skipped, or that runs on one host only) do no harm: less is removed.
 */

import type { Report } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Attribute, Expression } from "../../lang/hcl/tree.ts";
import { allBelow, fillPath } from "../../values/schema/attribute-flags.ts";
import type { Occupies } from "../../values/schema/schema.ts";
import type { CircuitDeclaration, StepDeclaration } from "../declare/declaration.ts";
import { literalString } from "../hosts/literal.ts";
import { hostsLocalName } from "../names.ts";
import { type Builder, buildAt } from "./build.ts";
import { resolveExpression } from "./resolve.ts";
import { findMembersBefore, generatedHostVariable, type Scope } from "./scope.ts";

/** Variables of the generated expressions: no user can choose these names. */
const keyVariable = "conn3x_key";
const valueVariable = "conn3x_value";

/** A circuit, with the facts that its steps may refer to. */
export interface OtherCircuit {
  readonly circuit: CircuitDeclaration;
  readonly facts: Scope["facts"];
}

interface ManagedPathsContext {
  readonly circuit: CircuitDeclaration;
  readonly otherCircuits: () => readonly OtherCircuit[];
  readonly report: Report;
}

/**
 * @param scope of the step's own settings
 * @returns undefined for a step that does neither, or when there is nothing to spare
 */
export function buildManagedPaths(
  step: StepDeclaration,
  scope: Scope,
  { circuit, otherCircuits, report }: ManagedPathsContext,
): Attribute | undefined {
  const search = findScanArgument(step);
  if (search === undefined) return undefined;
  const build = buildAt(search);
  const sameCircuit = circuit.steps
    .filter((other) => other !== step || other.forEach !== undefined)
    .flatMap((other) =>
      collectSameCircuitPaths(other, scope, build, createPathReporter(step, other, report)),
    );
  const fromOtherCircuits = otherCircuits().flatMap((other) => collectOtherCircuitPaths(other, scope, build));
  const single = sameCircuit.filter(({ form }) => form === "one").map(({ expression }) => expression);
  const lists = [...sameCircuit, ...fromOtherCircuits]
    .filter(({ form }) => form === "list")
    .map(({ expression }) => expression);
  const all = [...(single.length > 0 ? [build.tuple(single)] : []), ...lists];
  if (all.length === 0) return undefined;
  return build.attribute("managed", all.length === 1 ? all[0]! : build.call("concat", ...all));
}

interface PathExpression {
  /** Whether the expression is a path, or a list of them. */
  readonly form: "one" | "list";
  readonly expression: Expression;
}

/** The first argument for which a directory is searched, unless it is `false` or the kind has none. */
function findScanArgument(step: StepDeclaration): Attribute | undefined {
  if (step.kind?.schema.attributes.managed === undefined) return undefined;
  return findPossiblyTrueArgument(step, "purge") ?? findPossiblyTrueArgument(step, "recurse");
}

/** An argument that may be true. */
function findPossiblyTrueArgument({ settings }: StepDeclaration, name: string): Attribute | undefined {
  const found = settings?.body.items.find(
    (item): item is Attribute => item.kind === "attribute" && item.name === name,
  );
  if (found?.expression.kind === "keyword" && found.expression.value !== true) return undefined;
  return found;
}

/** The paths on the host that a step's kind declares, in terms of the step. */
function listOccupiedPaths(step: StepDeclaration): readonly Expression[] {
  const { kind, settings } = step;
  if (kind === undefined || settings === undefined) return [];
  const build = buildAt(settings.header);
  const written = new Map(
    settings.body.items.flatMap((item) => (item.kind === "attribute" ? [[item.name, item.expression]] : [])),
  );
  const named = Object.entries(kind.schema.attributes).flatMap(
    ([name, { occupies, default: defaultValue }]) => {
      const path =
        written.get(name) ?? (typeof defaultValue === "string" ? build.string(defaultValue) : undefined);
      return occupies === undefined || path === undefined
        ? []
        : encodeManagedPath(step, occupies, path, build);
    },
  );
  const derived = (kind.schema.paths ?? []).flatMap((declared) => {
    const pieces = fillPath(kind.schema, declared, (name) => written.get(name));
    if (pieces === undefined) return [];
    const texts = pieces.map((piece) => (typeof piece === "string" ? piece : literalString(piece)));
    if (!texts.includes(undefined))
      return encodeManagedPath(step, declared.occupies, build.string(texts.join("")), build);
    // A setting may turn out to be null, which no template takes.
    const otherwise = fillPath(kind.schema, declared, (name) =>
      kind.schema.attributes[name]?.required ? written.get(name) : null,
    );
    const path = build.call("try", build.template(...pieces), build.template(...(otherwise ?? [])));
    return encodeManagedPath(step, declared.occupies, path, build);
  });
  return [...named, ...derived];
}

/** A directory that sets what is in it as well is marked by a slash at its end; one that its step fills is named twice. */
function encodeManagedPath(
  step: StepDeclaration,
  occupies: Occupies,
  path: Expression,
  build: Builder,
): readonly Expression[] {
  if (occupies(() => undefined)?.fills) return [path, withSuffix(path, allBelow, build)];
  const recurses =
    step.kind?.schema.attributes.managed !== undefined &&
    findPossiblyTrueArgument(step, "recurse") !== undefined;
  return [recurses ? withSuffix(path, "/", build) : path];
}

function withSuffix(path: Expression, suffix: string, build: Builder): Expression {
  const text = literalString(path);
  return text === undefined ? build.template(path, suffix) : build.string(text + suffix);
}

/** Paths of a step of the same circuit on the same host; on any host for a step with `run_on`. */
function collectSameCircuitPaths(
  other: StepDeclaration,
  scope: Scope,
  build: Builder,
  report: (scope: Scope) => Report,
): readonly PathExpression[] {
  const isDelegated = other.runOn !== undefined;
  const pathScope = { ...(isDelegated ? withHostVariable(scope) : scope), where: `step "${other.name}"` };
  const found = resolveStepPaths(other, pathScope, build, report(pathScope));
  return isDelegated ? found.map((paths) => repeatForHosts(scope.circuit, paths, build)) : found;
}

/** Paths of the steps of another circuit, if that has the same host. */
function collectOtherCircuitPaths(
  { circuit, facts }: OtherCircuit,
  scope: Scope,
  build: Builder,
): readonly PathExpression[] {
  const isSameHost = build.equal(
    build.path(generatedHostVariable, "address"),
    build.attributeOf(scope.host(build), "address"),
  );
  return circuit.steps.flatMap((step) => {
    const earlier = findMembersBefore(step, circuit);
    const pathScope = {
      ...withHostVariable(scope),
      circuit,
      facts,
      ...earlier,
      where: `step "${step.name}"`,
    };
    // Errors in it are reported where it is compiled.
    const found = resolveStepPaths(step, pathScope, build, () => undefined);
    return found.map((paths) => repeatForHosts(circuit, paths, build, isSameHost));
  });
}

const withHostVariable = (scope: Scope): Scope => ({
  ...scope,
  carrier: generatedHostVariable,
  host: (build) => build.path(generatedHostVariable),
  hostName: (build) => build.path(generatedHostVariable, "name"),
});

/** A step's paths on the host of `view`. */
function resolveStepPaths(
  step: StepDeclaration,
  pathScope: Scope,
  build: Builder,
  report: Report,
): readonly PathExpression[] {
  const { forEach } = step;
  if (forEach === undefined) {
    const each = { key: pathScope.hostName, value: pathScope.host };
    return listOccupiedPaths(step).map((path) => ({
      form: "one",
      expression: resolveExpression(path, { ...pathScope, each }, report),
    }));
  }
  const each = { key: (at: Builder) => at.path(keyVariable), value: (at: Builder) => at.path(valueVariable) };
  return listOccupiedPaths(step).map((path) => ({
    form: "list",
    expression: build.forTuple({
      keyName: keyVariable,
      valueName: valueVariable,
      collection: resolveExpression(forEach, { ...pathScope, each }, report),
      value: resolveExpression(path, { ...pathScope, each }, report),
    }),
  }));
}

/** The paths for each host of a circuit. */
function repeatForHosts(
  circuit: CircuitDeclaration,
  { form, expression }: PathExpression,
  build: Builder,
  condition?: Expression,
): PathExpression {
  const all = build.forTuple({
    valueName: generatedHostVariable,
    collection: build.path("local", hostsLocalName(circuit.name)),
    value: expression,
    ...(condition && { condition }),
  });
  return { form: "list", expression: form === "one" ? all : build.call("flatten", all) };
}

/**
 * Errors in the path of another step are reported where that is compiled. Only what is valid there and not here is
 * reported here: a reference to a step that does not come before this one.
 */
const createPathReporter =
  (step: StepDeclaration, other: StepDeclaration, report: Report) =>
  (pathScope: Scope): Report =>
  () => {
    const earlier = findMembersBefore(other, pathScope.circuit);
    const own: unknown[] = [];
    for (const path of listOccupiedPaths(other)) {
      const each = { key: pathScope.hostName, value: pathScope.host };
      resolveExpression(path, { ...pathScope, ...earlier, each }, (problem) => own.push(problem));
    }
    if (own.length > 0) return;
    report(
      errorDiagnostic(
        "unknown-managed-paths",
        `Step "${step.name}" cannot determine the path of step "${other.name}"`,
        `Step "${step.name}" ${findPossiblyTrueArgument(step, "purge") === undefined ? "manages the contents of a directory" : "purges a directory"} and must exclude the paths that other steps manage. However, the path of "${other.name}" refers to a step that does not run before "${step.name}". Move "${step.name}" after the steps that the path refers to.`,
        { range: findScanArgument(step)! },
      ),
    );
  };
