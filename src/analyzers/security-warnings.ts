/** @module Runs built-in rules as warnings, such as the `security` rules for a plan that does not select that analyzer. */
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Plan } from "../engine/index.ts";
import { unmarkDeep } from "../values/marks.ts";
import { startSession } from "./analysis-session.ts";
import { type Finding, mergeFindings } from "./finding.ts";
import { type AnalyzedConfiguration, AnalyzerInputBuilder } from "./input/analyzer-input.ts";
import { sampleChanges } from "./input/sample-changes.ts";
import { builtInAnalyzers, loadBuiltInAnalyzer } from "./loaders/built-in-analyzers.ts";
import { analysisDiagnostics } from "./report/diagnostics.ts";
import type { BuiltInRule } from "./rules/rule.ts";

/** Returns the warnings of the `security` rules, like {@link findRuleWarnings}. */
export const findSecurityWarnings = (source: AnalyzedConfiguration, plan: Plan) =>
  findRuleWarnings("security", builtInAnalyzers.get("security")!, source, plan);

/**
 * Checks a sample of the plan's instances, and returns a warning for each definite finding that the step does not allow.
 * The warnings do not quote the configuration, because the line of a finding often contains the secret.
 *
 * @param name the built-in analyzer that the rules belong to
 */
export async function findRuleWarnings(
  name: string,
  rules: readonly BuiltInRule[],
  source: AnalyzedConfiguration,
  { mode, variables = new Map(), changes }: Plan,
): Promise<readonly Diagnostic[]> {
  // The client of a sharded run would have to decode the plans of all shards again to read unchanged steps.
  const isSharded = source.configuration.fleet !== undefined;
  const sample = sampleChanges(
    isSharded ? changes.filter(({ decision }) => decision.action !== "none") : changes,
    // The old marks would otherwise be reported in the plan that removes a secret. No security rule shows old values.
  ).map((change) => ({ ...change, before: unmarkDeep(change.before).value }));
  const plan = { mode, variables, changes: sample, outputs: [], diagnostics: [], stateChanged: false };
  const input = new AnalyzerInputBuilder(source, plan, { masksLogins: false });
  const analyzer = loadBuiltInAnalyzer(rules);
  const selected = {
    name,
    analyzer,
    source: undefined,
    block: undefined,
    isTrusted: false,
    isEnforced: false,
  };
  const analysis = await startSession(selected, input).finish(input.buildDeployment(plan));
  const findings = mergeFindings(analysis.findings)
    .filter(({ undecided, instances }) => !undecided && instances.length > 0)
    .map(toAdvice);
  return analysisDiagnostics({ ...analysis, findings }).map((one) => ({ ...one, severity: "warning" }));
}

/** Names only one host, because the sample does not show all affected hosts. */
const toAdvice = (finding: Finding): Finding => ({
  ...finding,
  instances: finding.instances.slice(0, 1),
  message: `${finding.message} To accept this finding, see "conn3x explain ${finding.rule.id}".`,
});
