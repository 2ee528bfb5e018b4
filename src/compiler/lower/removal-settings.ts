/**
 * @module Builds the settings that determine how an instance is removed. They are stored with the instance, because an
 * engine destroys it without its configuration.
 */

import { type DiagnosticCallback, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { findReferences } from "../../lang/eval/references.ts";
import { type Attribute, type Expression, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { callVariable } from "../calls/module-interface-names.ts";
import type { CircuitDeclaration, ModuleCallDeclaration, StepDeclaration } from "../declare/declaration.ts";
import { isKnownString, literalString } from "../hosts/literal-expressions.ts";
import { resolveExpression } from "./resolve-references.ts";
import type { CircuitNameScope } from "./scope.ts";
import { buildAt, type SyntaxNodeBuilder } from "./syntax-builder.ts";

/** Builds the `delegated` setting of a step or handler with `run_on`, which `on_host_removed` relies on. */
export function buildDelegated(runOn: Expression, scope: CircuitNameScope): Attribute {
  const build = buildAt(runOn);
  if (runOn.kind === "object" || isKnownString(runOn))
    return build.attribute("delegated", build.keyword(true));
  // Errors in the expression are reported when the login is built.
  const isUnset = build.equal(
    resolveExpression(runOn, scope, () => undefined),
    build.nullValue(),
  );
  return build.attribute("delegated", build.conditional(isUnset, build.keyword(false), build.keyword(true)));
}

/** Builds the path of the call that runs the current module. */
export const buildCallPath = (build: SyntaxNodeBuilder): Expression =>
  build.path("var", callVariable, "path");

/** Returns the template parts of the path that a call passes to its module. `key` selects an instance of `for_each`. */
export const buildModulePath = (
  call: ModuleCallDeclaration,
  circuit: CircuitDeclaration,
  key: Expression,
): readonly (string | Expression)[] => [
  circuit.isCalled ? buildCallPath(buildAt(key)) : `${circuit.name}/`,
  ...(call.forEach === undefined ? [`${call.name}/`] : [`${call.name}[`, key, "]/"]),
];

/**
 * Builds the `removal_scopes` setting of a step in a module with `on_remove`. The first step also lists every
 * step with `for_each` under its current and former names, so that the list remains when such a step loses its last key.
 * See `RemovalScopes`.
 */
export function buildRemovalScopes(step: StepDeclaration, scope: CircuitNameScope): Attribute | undefined {
  const { onRemove, steps, moves, name, isCalled } = scope.circuit;
  const isFirst = step.name === steps[0]?.name;
  const hasObject = step.kind?.schema.attributes.on_remove !== undefined;
  if (onRemove === undefined || !isCalled || !(isFirst || hasObject)) return undefined;
  const build = buildAt(onRemove);
  const listed = isFirst ? steps.filter(({ forEach }) => forEach !== undefined) : [];
  const former = moves.flatMap((move) =>
    move.of === "member" && listed.some((one) => one.name === move.to.name) ? move.from : [],
  );
  const scopes = [step, ...listed, ...former].map((one) =>
    build.template(buildCallPath(build), `${name}/${one.name}/`, scope.hostName(build)),
  );
  if (literalString(onRemove) === "keep") return build.attribute("removal_scopes", build.tuple(scopes));
  // Only null and "delete" delete, so that a misspelt variable cannot destroy anything.
  const value = build.call(
    "coalesce",
    resolveExpression(onRemove, scope, () => undefined),
    build.string("delete"),
  );
  return build.attribute(
    "removal_scopes",
    build.conditional(build.equal(value, build.string("delete")), build.nullValue(), build.tuple(scopes)),
  );
}

/** Checks that a module with `on_remove` can tell the removal of a `for_each` key from other removals. */
export function checkModuleOnRemove(
  { onRemove, steps, isCalled }: CircuitDeclaration,
  report: DiagnosticCallback,
): void {
  if (onRemove === undefined) return;
  const reportInvalid = (detail: string) =>
    report(
      errorDiagnostic("invalid-on-remove", 'Invalid use of "on_remove"', detail, {
        range: onRemove,
      }),
    );
  if (!isCalled) {
    reportInvalid(
      "Only a circuit that is called as a module can set on_remove. Set it in the steps instead.",
    );
    return;
  }
  const isKeyword = ["keep", "delete", undefined].includes(literalString(onRemove));
  if (!isKeyword || findReferences(onRemove).some(({ root }) => root !== "var"))
    reportInvalid('The value must be "keep", "delete" or an expression that refers only to input variables.');
  const [first] = steps;
  if (first !== undefined && (first.forEach !== undefined || first.runOnce))
    reportInvalid(
      `The first step of the circuit must have exactly one instance on every host, but step "${first.name}" sets ${first.forEach ? "for_each" : "run_once"}. Add a step before it, such as an assert step.`,
    );
}

/**
 * Builds `disable_in_place` for a conditional step if a `lifecycle` setting would refuse, skip or postpone the destroy
 * with which an external engine disables it (rule L5). `create_before_destroy` also applies to all earlier steps.
 */
export function buildDisableInPlace(
  step: StepDeclaration,
  { steps, isCalled }: CircuitDeclaration,
): Attribute | undefined {
  if ((step.when === undefined && !isCalled) || !step.kind!.schema.attributes.on_remove) return undefined;
  const sets = ({ lifecycle }: StepDeclaration, name: string) => findAttribute(lifecycle?.body, name);
  const isAffected =
    sets(step, "prevent_destroy") ??
    sets(step, "destroy") ??
    steps.slice(steps.indexOf(step)).find((later) => sets(later, "create_before_destroy"));
  const build = buildAt(step.nameRange);
  return isAffected && !findAttribute(step.settings!.body, "disable_in_place")
    ? build.attribute("disable_in_place", build.keyword(true))
    : undefined;
}
