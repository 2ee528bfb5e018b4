import { type Diagnostic, errorDiagnostic, hasErrors, warningDiagnostic } from "../diagnostics/diagnostic.ts";
import { suggestOrListChoices } from "../diagnostics/suggestions.ts";
import { isWithinAddress, withoutModuleKeys } from "../values/address.ts";
import { isWhollyKnown } from "../values/nested-values.ts";
import type { Value } from "../values/value.ts";
import type { ResourceChange, RuleDescription } from "./analyzer.ts";
import type { SelectedAnalyzer } from "./analyzer-selection.ts";
import { removeWeakeningSettings, warnAboutIgnoredOverrides, withDefaultSettingsRun } from "./enforcement.ts";
import { type ActiveRule, createFailedAnalysis, type Finding, type PlanAnalysisResult } from "./finding.ts";
import type { AnalyzablePlan, AnalyzerInputBuilder } from "./input/analyzer-input.ts";
import { AnalyzerError, type LoadedAnalyzer, type RuleViolation } from "./loaded-analyzer.ts";
import { checkViolations } from "./loaders/validation.ts";
import { createRequestQueue } from "./request-queue.ts";
import { type AnalyzerSettings, parseAnalyzerSettings } from "./settings.ts";
import { waitUnlessAborted, waitWithTimeout } from "./timeouts.ts";

export type ActiveAnalyzer = SelectedAnalyzer & { readonly analyzer: LoadedAnalyzer };

/** A session in which one analyzer (a set of policy rules) checks one plan. */
export interface AnalysisSession {
  /** Queues instances for analysis while planning is still in progress. */
  add(instances: readonly ResourceChange[]): void;
  finish(deployment: AnalyzablePlan, signal?: AbortSignal): Promise<PlanAnalysisResult>;
}

export function startSession(
  opened: ActiveAnalyzer,
  { mode, evaluate }: AnalyzerInputBuilder,
): AnalysisSession {
  const runnable = opened.analyzer.rules.filter(({ needsPlan }) => !needsPlan || mode !== "lint");
  const values = new Map<string, Value>();
  for (const [name, expression] of opened.block?.settings ?? []) {
    const { value, diagnostics } = evaluate(expression);
    if (hasErrors(diagnostics)) return { add() {}, finish: async () => createFailedAnalysis(diagnostics) };
    if (runnable.length > 0 || isWhollyKnown(value)) values.set(name, value);
  }
  try {
    const settings = parseAnalyzerSettings(values, opened.analyzer.rules);
    return (opened.isEnforced ? startEnforcedSession : startConfiguredSession)(opened, runnable, settings);
  } catch (error) {
    return { add() {}, finish: async (deployment) => reportRunFailure(opened, error, deployment) };
  }
}

function startEnforcedSession(
  opened: ActiveAnalyzer,
  runnable: readonly RuleDescription[],
  settings: AnalyzerSettings,
): AnalysisSession {
  const session = startConfiguredSession(
    { ...opened, analyzer: withDefaultSettingsRun(opened.analyzer) },
    runnable,
    removeWeakeningSettings(settings, opened.analyzer.rules),
  );
  return {
    add: session.add,
    async finish(deployment, signal) {
      const analysis = await session.finish(deployment, signal);
      return {
        ...analysis,
        findings: analysis.findings.map((finding) => ({ ...finding, allowed: undefined })),
        problems: [...analysis.problems, ...warnAboutIgnoredOverrides(opened, analysis, deployment)],
      };
    },
  };
}

function startConfiguredSession(
  opened: ActiveAnalyzer,
  runnable: readonly RuleDescription[],
  settings: AnalyzerSettings,
): AnalysisSession {
  const { name, analyzer, block } = opened;
  const { ruleSettings: own, timeout } = settings;
  const active = new Map<string, ActiveRule>();
  for (const rule of runnable) {
    const severity = settings.severity[rule.id] ?? rule.severity ?? "error";
    if (severity !== "off") active.set(rule.id, { ...rule, id: `${name}/${rule.id}`, severity });
  }
  const isWhole = analyzer.rules.some(({ id, readsDocument }) => readsDocument && active.has(id));
  const requests = createRequestQueue((input) =>
    waitWithTimeout(
      analyzer.analyze({ ...input, rules: [...active.keys()], settings: own, timeout }),
      timeout,
    ),
  );
  const analyzeDeployment = async (deployment: AnalyzablePlan): Promise<PlanAnalysisResult> => {
    const violations = await requests.finish(isWhole ? deployment.document() : deployment.snapshot);
    if (violations.length > 0) checkViolations(violations, analyzer.rules, deployment.instances);
    const findings = violations.flatMap((violation) => {
      const rule = active.get(violation.rule);
      if (rule === undefined || (violation.undecided && settings.undecided === "off")) return [];
      const finding = createFinding(violation, rule, settings, deployment);
      return { ...finding, range: finding.range ?? block?.range };
    });
    return { rules: [...active.values()], findings, problems: warnAboutUnknownRules(opened, deployment) };
  };
  return {
    add: requests.add,
    finish: (deployment, signal) =>
      waitUnlessAborted(analyzeDeployment(deployment), signal).catch((error) =>
        reportRunFailure(opened, error, deployment),
      ),
  };
}

function createFinding(
  { rule: id, message, address, path = [], undecided = false }: RuleViolation,
  rule: ActiveRule,
  settings: AnalyzerSettings,
  { declarations, instances, hide }: AnalyzablePlan,
): Finding {
  const declared = address === undefined ? undefined : declarations.of(address);
  const exception = Object.entries(settings.exceptions[id] ?? {}).find(
    ([parentAddress]) => address !== undefined && isWithin(address, parentAddress),
  );
  return {
    rule,
    severity: undecided && settings.undecided === "warning" ? "warning" : rule.severity,
    undecided,
    message: hide(message),
    instances: address === undefined ? [] : [{ address, host: instances.get(address)!.conn3x.host }],
    path: path.map((step) => (typeof step === "string" ? hide(step) : step)),
    range: declared?.rangeOf(path),
    calls: declared?.calls ?? [],
    allowed:
      declared?.allowances.find((one) => one.rule === rule.id)?.reason ?? (exception && hide(exception[1])),
  };
}

const isWithin = (address: string, parentAddress: string): boolean =>
  [address, withoutModuleKeys(address)].some((one) => isWithinAddress(one, parentAddress));

function warnAboutUnknownRules(
  { name, analyzer }: ActiveAnalyzer,
  { declarations }: AnalyzablePlan,
): readonly Diagnostic[] {
  const known = analyzer.rules.map(({ id }) => `${name}/${id}`);
  return declarations.allowances
    .filter(({ rule }) => rule.startsWith(`${name}/`) && !known.includes(rule))
    .map(({ rule, range }) =>
      warningDiagnostic("unknown-rule", `Unknown rule "${rule}"`, suggestOrListChoices(rule, known), {
        range,
      }),
    );
}

function reportRunFailure(
  choice: SelectedAnalyzer,
  error: unknown,
  { hide }: AnalyzablePlan,
): PlanAnalysisResult {
  const problem = toFailureDiagnostic(choice, "run", error);
  return createFailedAnalysis([{ ...problem, detail: hide(problem.detail) }]);
}

/** Converts an `AnalyzerError` to a diagnostic. Any other error is rethrown. */
export function toFailureDiagnostic(
  { name, block }: SelectedAnalyzer,
  action: "load" | "run",
  error: unknown,
): Diagnostic {
  if (!(error instanceof AnalyzerError)) throw error;
  return errorDiagnostic(
    "analyzer-failed",
    `Failed to ${action} analyzer "${name}"`,
    error.message,
    block && { range: block.range },
  );
}
