/** @module Groups the results of `conn3x health`. */
import {
  type HealthCheck,
  type HealthFinding,
  type HealthGap,
  type HostHealth,
  healthChecks,
} from "../../survey/index.ts";
import { type HostCoverage, HostRows, type WithHosts } from "../render/host-rows.ts";

/** The properties are those of `-json`. */
export interface HealthSummary extends HostCoverage {
  readonly findings: readonly WithHosts<HealthFinding>[];
  readonly unchecked: readonly WithHosts<HealthGap>[];
  /** The checks that need a state, if there is none. They do not make the result incomplete. */
  readonly skipped_checks: readonly HealthCheck[];
  readonly package_lists: readonly WithHosts<{ readonly age_days: number }>[];
}

/** The results of all hosts. Hosts with an equal finding or gap share its row. */
export class HealthReport {
  readonly #findings = new HostRows<HealthFinding>();
  readonly #unchecked = new HostRows<HealthGap>();
  readonly #lists = new HostRows<{ readonly age_days: number }>();

  add(host: string, { findings, unchecked, listsAge }: HostHealth): void {
    for (const finding of findings) this.#findings.add(host, finding);
    for (const gap of unchecked) this.#unchecked.add(host, gap);
    if (listsAge !== undefined) this.#lists.add(host, { age_days: Math.floor(listsAge / 86_400) });
  }

  summarize(coverage: HostCoverage, skippedChecks: readonly HealthCheck[]): HealthSummary {
    return {
      findings: this.#findings.list().sort(byCheck),
      unchecked: this.#unchecked.list().sort(byCheck),
      skipped_checks: skippedChecks,
      package_lists: this.#lists.list().sort((a, b) => a.age_days - b.age_days),
      ...coverage,
    };
  }
}

const byCheck = (a: Pick<HealthGap, "check">, b: Pick<HealthGap, "check">): number =>
  healthChecks.indexOf(a.check) - healthChecks.indexOf(b.check);
