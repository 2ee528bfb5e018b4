/**
 * @module Builds the settings that determine how an instance is removed. They are stored with the instance, because an
 * engine destroys it without its configuration.
 */

import { type DiagnosticCallback, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { findReferences } from "../../lang/eval/references.ts";
import type { Attribute, Expression } from "../../lang/hcl/syntax-tree.ts";
import { callVariable } from "../calls/module-interface-names.ts";
import type { CircuitDeclaration, StepDeclaration } from "../declare/declaration.ts";
import { isKnownString } from "../hosts/literal-expressions.ts";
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

/**
 * Builds the `removal_scopes` setting of a step in a circuit with `keep_on_removal`. The first step also lists every
 * step with `for_each`, so that the list remains when such a step loses its last key. See `RemovalScopes`.
 */
export function buildRemovalScopes(step: StepDeclaration, scope: CircuitNameScope): Attribute | undefined {
  const { keepOnRemoval, steps, name, isCalled } = scope.circuit;
  const isFirst = step.name === steps[0]?.name;
  const hasObject = step.kind?.schema.attributes.on_remove !== undefined;
  if (keepOnRemoval === undefined || !(isFirst || hasObject)) return undefined;
  const build = buildAt(keepOnRemoval);
  const listed = isFirst ? steps.filter(({ forEach }) => forEach !== undefined) : [];
  const scopes = [step, ...listed].map((one) =>
    build.template(
      ...(isCalled ? [buildCallPath(build)] : []),
      `${name}/${one.name}/`,
      scope.hostName(build),
    ),
  );
  return build.attribute(
    "removal_scopes",
    build.conditional(
      resolveExpression(keepOnRemoval, scope, () => undefined),
      build.tuple(scopes),
      build.nullValue(),
    ),
  );
}

/** Checks that a circuit with `keep_on_removal` can tell the removal of a `for_each` key from other removals. */
export function checkKeepOnRemoval(
  { keepOnRemoval, steps }: CircuitDeclaration,
  report: DiagnosticCallback,
): void {
  if (keepOnRemoval === undefined) return;
  const reportInvalid = (detail: string) =>
    report(
      errorDiagnostic("invalid-keep-on-removal", 'Invalid use of "keep_on_removal"', detail, {
        range: keepOnRemoval,
      }),
    );
  if (findReferences(keepOnRemoval).some(({ root }) => root !== "var"))
    reportInvalid("The value must be true, false or an expression that refers only to input variables.");
  const [first] = steps;
  if (first !== undefined && (first.forEach !== undefined || first.runOnce))
    reportInvalid(
      `The first step of the circuit must have exactly one instance on every host, but step "${first.name}" sets ${first.forEach ? "for_each" : "run_once"}. Add a step before it, such as an assert step.`,
    );
}
