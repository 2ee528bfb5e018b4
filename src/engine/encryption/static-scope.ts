/**
 * @module Resolves the names that encryption settings may use. The settings are needed before the state can be read, so
 * they cannot refer to resources, modules or provider functions. Only the referenced variables need a value.
 */
import { resolve } from "node:path";
import type { Configuration } from "../../compiler/index.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { evaluate } from "../../lang/eval/evaluate.ts";
import { createFunctionTable } from "../../lang/eval/functions/function-table.ts";
import { findReferences } from "../../lang/eval/references.ts";
import { createScope, type Scope } from "../../lang/eval/scope.ts";
import { forEachSubexpression, noBoundNames } from "../../lang/hcl/subexpressions.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { objectValue, stringValue, type Value } from "../../values/value.ts";
import { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import { undeclaredReferenceError } from "../evaluate/names/reference-errors.ts";
import type { VariableInput } from "../evaluate/variables/input-value.ts";
import { loadVariables, readVariableConstraint } from "../evaluate/variables/variables.ts";
import { selectedWorkspace } from "../state/backend/workspace.ts";
import { invalidSettingsError, throwFirstError } from "./encryption-error.ts";
import type { EncryptionSettings } from "./encryption-settings.ts";

/** Collects the values of the input variables, and the errors of the sources that could not be read. */
export type VariableCollector = () => {
  readonly inputs: readonly VariableInput[];
  readonly diagnostics: readonly Diagnostic[];
};

/** Creates the scope. Evaluation throws an `EncryptionError` if a variable or local value is missing or invalid. */
export function createStaticScope(
  { variables, locals, directory }: Pick<Configuration, "variables" | "locals" | "directory">,
  collect: VariableCollector,
): Scope {
  const functions = createFunctionTable({ baseDirectory: resolve(directory), planTime: new Date() });
  const workspace = objectValue({ workspace: stringValue(selectedWorkspace(process.env)) });
  const path = objectValue({ module: stringValue("."), root: stringValue("."), cwd: stringValue(resolve()) });
  const builtins = createScope({ path, terraform: workspace, tofu: workspace }, functions);
  const values = new Map<string, Value>();
  let collected: ReturnType<VariableCollector> | undefined;

  function readVariable(name: string): Value {
    const variable = variables.get(name)!;
    const problems = new DiagnosticCollector();
    const constraints = new Map([[variable, readVariableConstraint(variable, problems)]]);
    collected ??= collect();
    throwFirstError(collected.diagnostics);
    const given = collected.inputs.filter((input) => input.name === name);
    const options = { functions, constraints, unset: "error" } as const;
    const value = loadVariables(new Map([[name, variable]]), given, options, problems).get(name)!;
    throwFirstError(problems.all);
    return value;
  }

  // The compiler has already broken any cycle between local values.
  function readLocal(name: string): Value {
    const { value, diagnostics } = evaluate(locals.get(name)!.expression, scope);
    throwFirstError(diagnostics);
    return value;
  }

  const scope: Scope = {
    ...builtins,
    resolve(root, [step]) {
      if (builtins.lookup(root) !== undefined) return undefined;
      if ((root !== "var" && root !== "local") || step === undefined || "index" in step)
        return {
          code: "reference-not-allowed",
          summary: "Invalid reference in the encryption settings",
          detail:
            "The settings are needed before the state can be read, so they may refer only to key providers, input variables, local values, path and terraform.workspace.",
        };
      const name = "attribute" in step ? step.attribute : step.key;
      const declared = root === "var" ? variables : locals;
      if (!declared.has(name))
        return undeclaredReferenceError(root === "var" ? "variable" : "local value", name, declared.keys());
      const address = `${root}.${name}`;
      const value = values.getOrInsertComputed(address, () =>
        root === "var" ? readVariable(name) : readLocal(name),
      );
      return { value, consumed: 1 };
    },
  };
  return scope;
}

/**
 * Checks that no key provider or method calls a provider function, directly or through local values.
 * @throws EncryptionError
 */
export function checkProviderCalls(
  { declarations }: EncryptionSettings,
  locals: Configuration["locals"],
): void {
  for (const { address, attributes } of declarations.values())
    for (const { name, expression } of attributes.values()) {
      const call = findProviderCall(expression, locals);
      if (call === undefined) continue;
      throw invalidSettingsError(
        expression,
        `The argument ${name} of ${address} depends on ${call}, but the encryption settings cannot use provider functions. Use an input variable instead. To read the variable from a sops file, pass that file with -var-file.`,
      );
    }
}

/** Returns the name of the first provider function that an expression needs. */
function findProviderCall(root: Expression, locals: Configuration["locals"]): string | undefined {
  const pending = new Set([root]);
  for (const expression of pending) {
    if (expression.kind === "call" && expression.name.startsWith("provider::")) return expression.name;
    forEachSubexpression(expression, noBoundNames, (child) => void pending.add(child));
    for (const {
      root: name,
      steps: [step],
    } of findReferences(expression)) {
      if (name !== "local" || step === undefined || "index" in step) continue;
      const local = locals.get("attribute" in step ? step.attribute : step.key);
      if (local !== undefined) pending.add(local.expression);
    }
  }
  return undefined;
}
