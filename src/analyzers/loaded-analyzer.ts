/** @module Defines the common interface of built-in, CEL, script and executable analyzers. */
import type { JsonObject, ResourceChange, Rule, RuleDescription, Snapshot, Violation } from "./analyzer.ts";

/** An analyzer that has been loaded and is ready to receive requests. */
export interface LoadedAnalyzer {
  readonly rules: readonly LoadedRule[];
  /**
   * Runs the requested rules and returns their violations. Calls must not overlap.
   *
   * @throws AnalyzerError if the analyzer fails
   */
  analyze(request: AnalysisRequest): Promise<readonly RuleViolation[]>;
  close?(): Promise<void>;
}

export interface LoadedRule extends RuleDescription {
  /**
   * Whether the rule needs the full `show -json` document. If none of its rules do, an analyzer receives only the
   * `resource_changes` and `conn3x` fields, which are about a third of the size.
   */
  readonly readsDocument?: boolean;
}

export interface AnalysisRequest {
  /** The IDs of the rules to run. */
  readonly rules: readonly string[];
  /** The instances to pass to `analyzeResource`. */
  readonly resources: readonly ResourceChange[];
  /**
   * The complete plan, which is passed to each rule's `analyze` function. Only the final request to an analyzer
   * includes it.
   */
  readonly snapshot?: Snapshot | undefined;
  readonly settings: JsonObject;
  /**
   * The timeout in seconds. Synchronous in-process analyzers must enforce the timeout themselves, because the caller
   * cannot interrupt them.
   */
  readonly timeout: number;
}

export interface RuleViolation extends Violation {
  readonly rule: string;
}

/** An error that occurred while loading or running an analyzer. The message consists of complete sentences. */
export class AnalyzerError extends Error {
  override readonly name = "AnalyzerError";
}

/** A single invocation of an analyzer rule's `analyze` or `analyzeResource` function. */
interface RuleInvocation<Result> {
  run(): Result | undefined;
  /**
   * Adds the rule ID to a violation. If the violation does not specify an address, the address of the checked resource
   * is used.
   */
  complete(violation: Violation): RuleViolation;
  /** Creates the error for a rule that threw an exception. The message names the rule and the resource instance. */
  failure(reason: string): AnalyzerError;
}

export interface GenericAnalyzerRule<Result> extends RuleDescription {
  analyze?(snapshot: Snapshot, settings: JsonObject): Result;
  analyzeResource?(resource: ResourceChange, settings: JsonObject): Result;
}

/** Yields the `analyzeResource` and `analyze` invocations that an analysis request requires. */
export function* listRuleCalls<Result>(
  rules: readonly GenericAnalyzerRule<Result>[],
  { resources, snapshot, settings, rules: enabledRules }: AnalysisRequest,
): Iterable<RuleInvocation<Result>> {
  const call = (rule: string, run: () => Result | undefined, address?: string): RuleInvocation<Result> => ({
    run,
    complete: (violation) => ({ ...(address !== undefined && { address }), ...violation, rule }),
    failure: (reason) =>
      new AnalyzerError(`Rule "${rule}" failed${address === undefined ? "" : ` on ${address}`}: ${reason}`),
  });
  for (const rule of rules.filter(({ id }) => enabledRules.includes(id))) {
    for (const resource of rule.analyzeResource === undefined ? [] : resources)
      yield call(rule.id, () => rule.analyzeResource?.(resource, settings), resource.address);
    if (snapshot !== undefined) yield call(rule.id, () => rule.analyze?.(snapshot, settings));
  }
}

/**
 * Runs rules in this process and collects their violations.
 *
 * @param explain formats an exception from a rule for the error message
 * @throws AnalyzerError if a rule throws
 */
export async function runRules(
  rules: readonly Rule[],
  request: AnalysisRequest,
  explain: (error: unknown) => string,
): Promise<readonly RuleViolation[]> {
  const found: RuleViolation[] = [];
  for (const { run, complete, failure } of listRuleCalls(rules, request)) {
    try {
      const result = run() ?? [];
      // Waiting would cost more than most rules do.
      if (Symbol.iterator in Object(result))
        for (const violation of result as Iterable<Violation>) found.push(complete(violation));
      else for await (const violation of (await result) ?? []) found.push(complete(violation));
    } catch (error) {
      throw failure(explain(error));
    }
  }
  return found;
}
