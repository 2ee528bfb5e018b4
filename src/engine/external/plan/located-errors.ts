/**
 * @module An engine reports a mistake in an expression at a line of a compiled file, and for no host in particular. Our own
 * evaluation finds the same mistake where it is written, with the hosts that it shows on.
 */
import { type Configuration, failedWhenPlaceholder } from "../../../compiler/index.ts";
import { createProvider } from "../../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import { touching } from "../../../diagnostics/touching.ts";
import { Problems } from "../../evaluate/problems.ts";
import { validateConfiguration } from "../../validate.ts";
import type { ExternalRunOptions } from "../run/plan-run.ts";
import { isSameError } from "./same-error.ts";

/** @returns the diagnostics with ours in place of those that we find too; no host is asked */
export function withLocatedErrors(
  diagnostics: readonly Diagnostic[],
  { configuration, inputs, sessions }: Pick<ExternalRunOptions, "configuration" | "inputs" | "sessions">,
): readonly Diagnostic[] {
  if (!diagnostics.some(isOfNoInstance)) return diagnostics;
  const provider = createProvider({ sessions });
  const own = validateConfiguration({ configuration, provider, variables: inputs }).filter(
    (problem) => isOfNoInstance(problem) && problem.range?.file.name.includes(".circuit."),
  );
  const conditions = moduleConditions(configuration, []);
  const located = diagnostics.flatMap((theirs) => {
    const failed = conditions.find(({ text }) => theirs.detail.includes(text));
    if (failed !== undefined) return whenErrors(failed.ranges, own);
    const same = isOfNoInstance(theirs) ? own.filter((ours) => isSameError(ours, theirs)) : [];
    return same.length === 0 ? [theirs] : same;
  });
  return [...new Set(located)];
}

/** An engine reports a wrong setting for each instance. It becomes one error that names the hosts, as with the embedded engine. */
export function withHostsFolded(diagnostics: readonly Diagnostic[]): readonly Diagnostic[] {
  const isOfSetting = ({ severity, host, range }: Diagnostic): boolean =>
    severity === "error" && host !== undefined && range !== undefined;
  const problems = new Problems();
  problems.reportAll(diagnostics.filter(isOfSetting));
  return [...diagnostics.filter((diagnostic) => !isOfSetting(diagnostic)), ...problems.all];
}

/** A module in a circuit: what an engine says where its `when` fails, and the conditions that it runs under, outermost first. */
interface ModuleCondition {
  readonly text: string;
  readonly ranges: readonly SourceRange[];
}

function moduleConditions(
  { modules }: Configuration,
  outer: readonly SourceRange[],
): readonly ModuleCondition[] {
  return [...modules.values()].flatMap(({ member, configuration }) => {
    const ranges = member?.when === undefined ? outer : [...outer, member.when];
    return [
      ...(member === undefined || ranges.length === 0
        ? []
        : [{ text: failedWhenPlaceholder(member), ranges }]),
      ...(configuration === undefined ? [] : moduleConditions(configuration, ranges)),
    ];
  });
}

/** Our own errors in the conditions; where they show only with values from hosts, the location alone. */
function whenErrors(ranges: readonly SourceRange[], own: readonly Diagnostic[]): readonly Diagnostic[] {
  const isInside = touching(ranges);
  const found = own.filter(({ range }) => isInside(range!));
  if (found.length > 0) return found;
  const which = ranges.length === 1 ? "this module" : "this module, or of an enclosing module,";
  const detail = `The "when" condition of ${which} cannot be evaluated with the facts and step results of at least one host. Run conn3x plan without -engine to see the cause.`;
  return [
    errorDiagnostic("module-condition-failed", 'Failed to evaluate "when" of a module', detail, {
      range: ranges.at(-1)!,
    }),
  ];
}

const isOfNoInstance = ({ severity, address, host }: Diagnostic): boolean =>
  severity === "error" && address === undefined && host === undefined;
