/**
 * @module Maps OpenTofu and Terraform errors back to the user's `.circuit.hcl` files. These tools report an invalid
 * expression at a line in a generated file, without naming a host. Conn3x's own validation finds the same error in the
 * original file and lists the affected hosts.
 */
import { type Configuration, failedWhenPlaceholder } from "../../../compiler/index.ts";
import { createProvider } from "../../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { createOverlapTest } from "../../../diagnostics/range-overlap.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import { DiagnosticCollector } from "../../evaluate/diagnostic-collector.ts";
import { validateConfiguration } from "../../inspect/validate.ts";
import type { ExternalRunOptions } from "../run/run-engine.ts";
import { isSameError } from "./same-error.ts";

/**
 * Replaces OpenTofu or Terraform errors with the equivalent errors from Conn3x's own validation, which point to the
 * user's source files. Errors without an equivalent are kept. This does not connect to any host.
 */
export function withLocatedErrors(
  diagnostics: readonly Diagnostic[],
  { configuration, inputs, sessions }: Pick<ExternalRunOptions, "configuration" | "inputs" | "sessions">,
): readonly Diagnostic[] {
  if (!diagnostics.some(isErrorWithoutInstance)) return diagnostics;
  const provider = createProvider({ sessions });
  const validationErrors = validateConfiguration({
    configuration,
    provider,
    variables: inputs,
    decrypts: true,
  }).filter((problem) => isErrorWithoutInstance(problem) && problem.range?.file.name.includes(".circuit."));
  const conditions = collectModuleConditions(configuration, []);
  const located = diagnostics.flatMap((engineError) => {
    const failed = conditions.find(({ text }) => engineError.detail.includes(text));
    if (failed !== undefined) return findWhenErrors(failed.ranges, validationErrors);
    const same = isErrorWithoutInstance(engineError)
      ? validationErrors.filter((validationError) => isSameError(validationError, engineError))
      : [];
    return same.length === 0 ? [engineError] : same;
  });
  return [...new Set(located)];
}

/**
 * Merges identical errors about a setting into one error that lists the hosts, as the embedded engine does. External
 * engines report such an error once per instance.
 */
export function mergeErrorsAcrossHosts(diagnostics: readonly Diagnostic[]): readonly Diagnostic[] {
  const isSettingError = ({ severity, host, range }: Diagnostic): boolean =>
    severity === "error" && host !== undefined && range !== undefined;
  const problems = new DiagnosticCollector();
  problems.reportAll(diagnostics.filter(isSettingError));
  return [...diagnostics.filter((diagnostic) => !isSettingError(diagnostic)), ...problems.all];
}

/**
 * The `when` conditions of a module call. `ranges` holds their source locations, outermost module first. `text` is the
 * marker that appears in the engine's error message if one of them fails to evaluate.
 */
interface ModuleCondition {
  readonly text: string;
  readonly ranges: readonly SourceRange[];
}

function collectModuleConditions(
  { modules }: Configuration,
  outer: readonly SourceRange[],
): readonly ModuleCondition[] {
  return [...modules.values()].flatMap(({ member, configuration }) => {
    const ranges = member?.when === undefined ? outer : [...outer, member.when];
    return [
      ...(member === undefined || ranges.length === 0
        ? []
        : [{ text: failedWhenPlaceholder(member), ranges }]),
      ...(configuration === undefined ? [] : collectModuleConditions(configuration, ranges)),
    ];
  });
}

/**
 * Returns the validation errors that are located inside the given `when` expressions. Offline validation cannot
 * reproduce an error that depends on host facts. In that case, a generic error for the innermost `when` is returned.
 */
function findWhenErrors(
  ranges: readonly SourceRange[],
  validationErrors: readonly Diagnostic[],
): readonly Diagnostic[] {
  const isInside = createOverlapTest(ranges);
  const found = validationErrors.filter(({ range }) => isInside(range!));
  if (found.length > 0) return found;
  const which = ranges.length === 1 ? "this module" : "this module, or of an enclosing module,";
  const detail = `The "when" condition of ${which} cannot be evaluated with the facts and step results of at least one host. Run "conn3x plan" without -engine to see the cause.`;
  return [
    errorDiagnostic("module-condition-failed", 'Failed to evaluate "when" of a module', detail, {
      range: ranges.at(-1)!,
    }),
  ];
}

const isErrorWithoutInstance = ({ severity, address, host }: Diagnostic): boolean =>
  severity === "error" && address === undefined && host === undefined;
