import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Plan, StreamedResourceChanges } from "../engine/index.ts";
import {
  type ActiveAnalyzer,
  type AnalysisSession,
  startSession,
  toFailureDiagnostic,
} from "./analysis-session.ts";
import { type AnalyzerSelection, chooseAnalyzers, loadAnalyzer } from "./analyzer-selection.ts";
import { mergeFindings, type PlanAnalysisResult } from "./finding.ts";
import { type AnalyzedConfiguration, AnalyzerInputBuilder, isQuotable } from "./input/analyzer-input.ts";
import { AnalyzerError } from "./loaded-analyzer.ts";
import { defaultTimeout } from "./settings.ts";
import { waitWithTimeout } from "./timeouts.ts";

/** The analyzers (policy checks) that were loaded for one plan or apply. */
export interface LoadedAnalyzers extends AsyncDisposable {
  /** The diagnostics for analyzers that failed to load. */
  readonly problems: readonly Diagnostic[];
  /**
   * Starts analyzing part of a plan while planning continues. The findings are included in the result of
   * {@link analyze}.
   */
  onPlanned(part: StreamedResourceChanges): void;
  /**
   * Analyzes the complete plan and returns the findings of all analyzers. Call this method only once.
   *
   * @param signal stops waiting for the analyzers when it is aborted
   */
  analyze(plan: Plan, signal?: AbortSignal): Promise<PlanAnalysisResult>;
  /** Stops the analyzer processes. It is safe to call this method more than once. */
  close(): Promise<void>;
}

/** Loads the analyzers (policy checks) that are declared in the configuration or selected on the command line. */
export async function openAnalyzers(
  source: AnalyzedConfiguration,
  selection: AnalyzerSelection = { names: [] },
): Promise<LoadedAnalyzers> {
  const choices = chooseAnalyzers(source.configuration.analyzers, selection);
  const abortControllers = choices.map(() => new AbortController());
  const results = await Promise.all(
    choices.map(async (choice, index): Promise<ActiveAnalyzer | Diagnostic> => {
      try {
        if (choices.findIndex(({ name }) => name === choice.name) < index)
          throw new AnalyzerError(
            choice.source === undefined
              ? "This name is already used by an analyzer block that sets source. Rename the block, or pass its source path to -analyzer."
              : `Another analyzer already uses this name. Declare ${choice.source} in an analyzer block with a different name.`,
          );
        return {
          ...choice,
          analyzer: await waitWithTimeout(
            loadAnalyzer(choice, abortControllers[index]!.signal),
            defaultTimeout,
          ),
        };
      } catch (error) {
        return toFailureDiagnostic(choice, "load", error);
      }
    }),
  );
  const opened = results.filter((result) => "analyzer" in result);
  return {
    problems: results.filter((result) => "severity" in result),
    ...createAnalysisMethods(opened, source),
    async close() {
      for (const end of abortControllers) end.abort();
      await Promise.all(opened.map(({ analyzer }) => analyzer.close?.()));
    },
    [Symbol.asyncDispose](this: LoadedAnalyzers) {
      return this.close();
    },
  };
}

function createAnalysisMethods(
  opened: readonly ActiveAnalyzer[],
  source: AnalyzedConfiguration,
): Pick<LoadedAnalyzers, "onPlanned" | "analyze"> {
  let started:
    | { readonly input: AnalyzerInputBuilder; readonly sessions: readonly AnalysisSession[] }
    | undefined;
  // Analyzer settings can refer to input variables, so wait for the first part of the plan, which provides their
  // values. A saved plan uses the values that it was created with.
  const start = (first: StreamedResourceChanges) => {
    const input = new AnalyzerInputBuilder(source, first);
    return { input, sessions: opened.map((one) => startSession(one, input)) };
  };
  return {
    onPlanned(part) {
      started ??= start(part);
      const instances = started.input.convertChanges(part.changes);
      for (const session of started.sessions) session.add(instances);
    },
    async analyze(plan, signal) {
      const { input, sessions } = started ?? start(plan);
      // Drop the reference to the plan's JSON so that it can be garbage collected before the apply. It can be very
      // large when there are many hosts.
      started = undefined;
      const deployment = input.buildDeployment(plan);
      const all = await Promise.all(sessions.map((session) => session.finish(deployment, signal)));
      return {
        rules: all.flatMap(({ rules }) => rules),
        findings: mergeFindings(all.flatMap(({ findings }) => findings)).map((finding) => ({
          ...finding,
          isQuotable: finding.range !== undefined && isQuotable(finding.range, deployment),
        })),
        problems: all.flatMap(({ problems }) => problems),
      };
    },
  };
}
