/**
 * @module Queues the requests to one analyzer. Resources are streamed to the analyzer as they are planned, and a final
 * request contains the complete plan.
 */
import type { ResourceChange, Snapshot } from "./analyzer.ts";
import type { AnalysisRequest, RuleViolation } from "./loaded-analyzer.ts";

export interface AnalysisRequestQueue {
  /** Queues instances for analysis and returns immediately. If the analysis fails, {@link finish} throws the error. */
  add(instances: readonly ResourceChange[]): void;
  /**
   * Analyzes the complete plan. Resources that were already analyzed during planning are skipped unless they have
   * changed.
   *
   * @returns the violations in the same order as the plan's resources, regardless of which host finished planning first
   * @throws AnalyzerError if any request failed
   */
  finish(snapshot: Snapshot): Promise<readonly RuleViolation[]>;
}

type AnalysisRequestSender = (
  input: Pick<AnalysisRequest, "resources" | "snapshot">,
) => Promise<readonly RuleViolation[]>;

export function createRequestQueue(sendRequest: AnalysisRequestSender): AnalysisRequestQueue {
  const responses: { resources: readonly ResourceChange[]; violations: readonly RuleViolation[] }[] = [];
  let pending = Promise.resolve();
  return {
    add(instances) {
      const resources = instances.filter(isPlanned);
      if (resources.length === 0) return;
      pending = pending.then(async () => {
        responses.push({ resources, violations: await sendRequest({ resources }) });
      });
      // Prevent an unhandled rejection, because `finish` is never called if planning fails.
      pending.catch(() => undefined);
    },
    async finish(snapshot) {
      await pending;
      const open = new Set(snapshot.resource_changes.filter(isPlanned));
      const valid = responses.filter(({ resources }) => resources.every((one) => open.has(one)));
      for (const analyzed of valid.flatMap(({ resources }) => resources)) open.delete(analyzed);
      const rest = await sendRequest({ resources: [...open], snapshot });
      const positions = new Map(snapshot.resource_changes.map(({ address }, index) => [address, index]));
      const position = ({ address = "" }: RuleViolation) => positions.get(address) ?? positions.size;
      return [...valid.flatMap(({ violations }) => violations), ...rest].sort(
        (a, b) => position(a) - position(b),
      );
    },
  };
}

/**
 * Checks whether a resource instance needs analysis. Instances with `when = false` are skipped unless the plan changes
 * them.
 */
const isPlanned = ({ conn3x: { active, effect } }: ResourceChange): boolean =>
  active || !["left_out", "none"].includes(effect);
