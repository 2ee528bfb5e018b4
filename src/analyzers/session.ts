import { type Diagnostic, errorDiagnostic, hasErrors, warningDiagnostic } from "../diagnostics/diagnostic.ts";
import { suggestOrListChoices } from "../diagnostics/suggestions.ts";
import { withoutModuleKeys } from "../values/address.ts";
import type { Value } from "../values/value.ts";
import { isWhollyKnown } from "../values/walk.ts";
import type { ResourceChange, RuleDescription } from "./analyzer.ts";
import type { Choice } from "./choose.ts";
import { enforcedSettings, ignoredOverrides, withDefaultSettingsToo } from "./enforcement.ts";
import { type ActiveRule, type Analysis, type Finding, notAnalyzed } from "./finding.ts";
import { checkViolations } from "./forms/answers.ts";
import { inTime, unlessInterrupted } from "./in-time.ts";
import type { AnalyzerInput, Deployment } from "./input/deployment.ts";
import { AnalyzerError, type OpenAnalyzer, type RuleViolation } from "./open-analyzer.ts";
import { requestQueue } from "./request-queue.ts";
import { readSettings, type Settings } from "./settings.ts";

export type Opened = Choice & { readonly analyzer: OpenAnalyzer };

/** The analysis of one plan by one analyzer. */
export interface Session {
  /** Queues instances for analysis while planning is still in progress. */
  add(instances: readonly ResourceChange[]): void;
  finish(deployment: Deployment, signal?: AbortSignal): Promise<Analysis>;
}

export function startSession(opened: Opened, { mode, evaluate }: AnalyzerInput): Session {
  const runnable = opened.analyzer.rules.filter(({ needsPlan }) => !needsPlan || mode !== "lint");
  const values = new Map<string, Value>();
  for (const [name, expression] of opened.block?.settings ?? []) {
    const { value, diagnostics } = evaluate(expression);
    if (hasErrors(diagnostics)) return { add() {}, finish: async () => notAnalyzed(diagnostics) };
    if (runnable.length > 0 || isWhollyKnown(value)) values.set(name, value);
  }
  try {
    const settings = readSettings(values, opened.analyzer.rules);
    return (opened.isEnforced ? enforcedSession : configuredSession)(opened, runnable, settings);
  } catch (error) {
    return { add() {}, finish: async (deployment) => failed(opened, error, deployment) };
  }
}

function enforcedSession(opened: Opened, runnable: readonly RuleDescription[], settings: Settings): Session {
  const session = configuredSession(
    { ...opened, analyzer: withDefaultSettingsToo(opened.analyzer) },
    runnable,
    enforcedSettings(settings, opened.analyzer.rules),
  );
  return {
    add: session.add,
    async finish(deployment, signal) {
      const analysis = await session.finish(deployment, signal);
      return {
        ...analysis,
        findings: analysis.findings.map((finding) => ({ ...finding, allowed: undefined })),
        problems: [...analysis.problems, ...ignoredOverrides(opened, analysis, deployment)],
      };
    },
  };
}

function configuredSession(
  opened: Opened,
  runnable: readonly RuleDescription[],
  settings: Settings,
): Session {
  const { name, analyzer, block } = opened;
  const { own, timeout } = settings;
  const active = new Map<string, ActiveRule>();
  for (const rule of runnable) {
    const severity = settings.severity[rule.id] ?? rule.severity ?? "error";
    if (severity !== "off") active.set(rule.id, { ...rule, id: `${name}/${rule.id}`, severity });
  }
  const isWhole = analyzer.rules.some(({ id, readsDocument }) => readsDocument && active.has(id));
  const requests = requestQueue((about) =>
    inTime(analyzer.analyze({ ...about, rules: [...active.keys()], settings: own, timeout }), timeout),
  );
  const analysisOf = async (deployment: Deployment): Promise<Analysis> => {
    const violations = await requests.finish(isWhole ? deployment.document() : deployment.snapshot);
    checkViolations(violations, analyzer.rules, deployment.instances);
    const findings = violations.flatMap((violation) => {
      const rule = active.get(violation.rule);
      if (rule === undefined || (violation.undecided && settings.undecided === "off")) return [];
      const finding = findingOf(violation, rule, settings, deployment);
      return { ...finding, range: finding.range ?? block?.range };
    });
    return { rules: [...active.values()], findings, problems: misspelledAllowances(opened, deployment) };
  };
  return {
    add: requests.add,
    finish: (deployment, signal) =>
      unlessInterrupted(analysisOf(deployment), signal).catch((error) => failed(opened, error, deployment)),
  };
}

function findingOf(
  { rule: id, message, address, path = [], undecided = false }: RuleViolation,
  rule: ActiveRule,
  settings: Settings,
  { declarations, instances, hide }: Deployment,
): Finding {
  const declared = address === undefined ? undefined : declarations.of(address);
  const exception = Object.entries(settings.exceptions[id] ?? {}).find(
    ([around]) => address !== undefined && isWithin(address, around),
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

const isWithin = (address: string, around: string): boolean =>
  [address, withoutModuleKeys(address)].some(
    (one) => one === around || one.startsWith(`${around}[`) || one.startsWith(`${around}.`),
  );

function misspelledAllowances(
  { name, analyzer }: Opened,
  { declarations }: Deployment,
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

function failed(choice: Choice, error: unknown, { hide }: Deployment): Analysis {
  const problem = analyzerFailure(choice, "run", error);
  return notAnalyzed([{ ...problem, detail: hide(problem.detail) }]);
}

/** Converts an `AnalyzerError` to a diagnostic. Any other error is rethrown. */
export function analyzerFailure({ name, block }: Choice, action: "load" | "run", error: unknown): Diagnostic {
  if (!(error instanceof AnalyzerError)) throw error;
  return errorDiagnostic(
    "analyzer-failed",
    `Failed to ${action} analyzer "${name}"`,
    error.message,
    block && { range: block.range },
  );
}
