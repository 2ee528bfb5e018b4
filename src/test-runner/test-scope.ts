/** @module Evaluates the expressions of a test file. */
import { type Configuration, loadParsedFile } from "../compiler/index.ts";
import { providerSchema } from "../core/index.ts";
import { errorDiagnostic } from "../diagnostics/diagnostic.ts";
import { SourceFile } from "../diagnostics/source.ts";
import { createFunctions, createRootEvaluator, embeddedEngine, type VariableInput } from "../engine/index.ts";
import { evaluate } from "../lang/eval/evaluate.ts";
import { applyDefaults } from "../lang/eval/optional-attribute-defaults.ts";
import { createInnerScope, createScope, type Scope } from "../lang/eval/scope.ts";
import { parseTypeConstraint } from "../lang/eval/type-constraint.ts";
import { parseExpression } from "../lang/hcl/parse/parse.ts";
import type { Attribute, Expression } from "../lang/hcl/syntax-tree.ts";
import { kinds } from "../resources/index.ts";
import { isEntries } from "../values/compact-entries.ts";
import { convert, isConversionError } from "../values/convert.ts";
import { withMark } from "../values/marks.ts";
import { isWhollyKnown } from "../values/nested-values.ts";
import { markedStrings, registerSecrets } from "../values/secrets/secret-registry.ts";
import { objectValue, type Value } from "../values/value.ts";
import { TestFailure, throwIfFailed } from "./test-failure.ts";
import type { TestFile } from "./test-file.ts";

/**
 * Returns the scope of a test file, in which `var` holds the values of its `variable` blocks.
 *
 * @throws TestFailure if a value is missing or invalid
 */
export async function createFileScope(
  { file, inputs }: TestFile,
  given: readonly VariableInput[],
): Promise<Scope> {
  const body = { file, start: 0, end: file.text.length, items: inputs };
  const configuration = await loadParsedFile(".", { file, body, comments: [] }, { kinds });
  throwIfFailed(configuration.diagnostics);
  const variables = given.filter(({ name }) => configuration.variables.has(name));
  throwIfFailed(
    await embeddedEngine.validate({
      configuration,
      variables: { inputs: variables, diagnostics: [], incomplete: false },
      connect: () => Promise.reject(new Error("Variables need no host")),
    }),
  );
  const evaluateInRoot = createRootEvaluator(
    { configuration, provider: { schema: providerSchema }, variables },
    {},
  );
  const values = [...configuration.variables.values()].map(({ name, range }) => {
    const { value } = evaluateInRoot(parseExpression(new SourceFile(file.name, `var.${name}`)).expression);
    if (isWhollyKnown(value)) return [name, value] as const;
    const detail = `Set it with -var ${name}=VALUE or TF_VAR_${name}, or give it a default.`;
    throw new TestFailure([
      errorDiagnostic("missing-variable-value", `No value for variable "${name}"`, detail, { range }),
    ]);
  });
  const now = new Date();
  return createScope({ var: objectValue(new Map(values)) }, createFunctions(".", { planTime: now, now }));
}

/** Returns a scope with further root names. */
export const withNames = (scope: Scope, names: Readonly<Record<string, Value>>): Scope =>
  createInnerScope(scope, new Map(Object.entries(names)));

/**
 * Returns a scope whose `var` also has these variables. Each can refer to the earlier ones.
 *
 * @param declared the variables of the module, which determine the type and the sensitivity of the values
 */
export const withVariables = (
  outer: Scope,
  variables: readonly Attribute[],
  declared: Configuration["variables"],
): Scope =>
  variables.reduce((scope, { name, expression }) => {
    const { data } = scope.lookup("var")!;
    const { type, sensitive, ephemeral } = declared.get(name) ?? {};
    const value = convertToConstraint(evaluateKnown(expression, scope), type);
    const marked = sensitive || ephemeral ? withMark(value, "sensitive") : value;
    registerSecrets(markedStrings(marked));
    return withNames(scope, {
      var: objectValue(new Map([...(isEntries(data) ? data : []), [name, marked]])),
    });
  }, outer);

/** Returns the value that the module sees. An unsuitable value stays as it is, because the module reports it. */
function convertToConstraint(value: Value, constraint: Expression | undefined): Value {
  if (constraint === undefined) return value;
  const { type, defaults } = parseTypeConstraint(constraint);
  const converted = convert(applyDefaults(value, defaults), type);
  return isConversionError(converted) ? value : converted.value;
}

/** @throws TestFailure if the evaluation fails or the value is not known */
export function evaluateKnown(expression: Expression, scope: Scope): Value {
  const { value, diagnostics } = evaluate(expression, scope);
  throwIfFailed(diagnostics);
  if (isWhollyKnown(value)) return value;
  const detail = "This value is known only after an apply. Use command = apply in the run that computes it.";
  throw new TestFailure([
    errorDiagnostic("unknown-test-value", "Unknown value", detail, { range: expression }),
  ]);
}
