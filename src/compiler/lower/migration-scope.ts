/** @module Builds the setting that names the handlers whose old files may not suit a command (rule C24). */
import type { Attribute, Expression } from "../../lang/hcl/syntax-tree.ts";
import { callVariable } from "../calls/module-interface-names.ts";
import { collectDependsOn } from "../check/circuit-cycles.ts";
import type {
  CircuitDeclaration,
  HandlerDeclaration,
  ModuleCallDeclaration,
  StepDeclaration,
} from "../declare/declaration.ts";
import { getReferencePath } from "../declare/reference-list.ts";
import { readyMadeName } from "../source/module-source.ts";
import type { CircuitDeclarationsByName } from "./dependencies.ts";
import type { StepCompileContext } from "./step-compile-context.ts";
import { buildAt } from "./syntax-builder.ts";

/** Returns the names of a circuit and of those that depend on it, or undefined if these are all circuits. */
export function listAffectedCircuits(
  { name }: CircuitDeclaration,
  circuits: CircuitDeclarationsByName,
): readonly string[] | undefined {
  const affected = new Set([name]);
  for (const earlier of affected) {
    const namesEarlier = (item: Expression) => getReferencePath(item)!.join(".") === `circuit.${earlier}`;
    for (const other of circuits.values())
      if (collectDependsOn(other).some(namesEarlier)) affected.add(other.name);
  }
  return affected.size < circuits.size ? [...affected].sort() : undefined;
}

/** Builds the `migration_scope` of a step or handler whose kind has that setting. */
export function buildMigrationScope(
  member: StepDeclaration | HandlerDeclaration,
  context: StepCompileContext,
): Attribute | undefined {
  if (!member.kind?.schema.attributes.migration_scope) return undefined;
  const scope = buildScope(member, context.affectedCircuits(), context.circuit);
  return scope && buildAt(member.nameRange).attribute("migration_scope", scope);
}

/** Builds the scope that the commands of a module inherit. A ready-made module affects no handler unless it notifies one. */
export function buildCallScope(
  call: ModuleCallDeclaration,
  context: StepCompileContext,
): Expression | undefined {
  const isUnrelated = readyMadeName(call.call.source ?? "") !== undefined && call.notify.length === 0;
  return buildScope(call, isUnrelated ? [] : context.affectedCircuits(), context.circuit);
}

/** Returns undefined for the default, which is all handlers on the same host. */
function buildScope(
  member: StepDeclaration | HandlerDeclaration | ModuleCallDeclaration,
  circuits: readonly string[] | undefined,
  { isCalled }: CircuitDeclaration,
): Expression | undefined {
  const build = buildAt(member.nameRange);
  const runsOnce = "runOnce" in member && member.runOnce;
  const inherit = (...names: string[]) =>
    build.call("try", build.path("var", callVariable, "migration_scope", ...names), build.nullValue());
  if (circuits === undefined && !runsOnce) return isCalled ? inherit() : undefined;
  const unlisted = isCalled ? inherit("circuits") : build.nullValue();
  return build.object({
    circuits: circuits ? build.tuple(circuits.map(build.string)) : unlisted,
    all_hosts: build.keyword(runsOnce),
  });
}
