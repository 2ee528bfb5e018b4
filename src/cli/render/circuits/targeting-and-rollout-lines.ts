/**
 * @module Renders the lines of a plan that describe the run as a whole: the selected steps and hosts, and the rollout
 * order.
 */

import { formatNameList } from "../../../diagnostics/name-list.ts";
import { sanitizeText, wrap } from "../../../diagnostics/terminal-text.ts";
import type { Plan } from "../../../engine/index.ts";
import { formatHostCount } from "../unrefreshed-hosts.ts";

/**
 * Returns a sentence such as ` Selected 7 of 36 steps on 1 of 3 hosts.`, or an empty string if the run covers
 * everything.
 */
export function describeCoverage({ coverage }: Pick<Plan, "coverage">): string {
  return coverage === undefined ? "" : describeSelection(coverage) + describeSkippedHosts(coverage);
}

/** Returns a sentence such as ` Skipped 1 unreachable host: web3.`, or an empty string if no host was skipped. */
export function describeSkippedHosts({
  skipped = [],
  downTargets = [],
  failed = [],
}: Pick<NonNullable<Plan["coverage"]>, "skipped" | "downTargets" | "failed"> = {}): string {
  const describe = (hosts: readonly string[], state: string) =>
    hosts.length === 0
      ? ""
      : ` Skipped ${hosts.length} ${state} ${hosts.length === 1 ? "host" : "hosts"}: ${formatNameList(hosts)}.`;
  const targets =
    downTargets.length === 0
      ? ""
      : ` The run_on work for ${formatNameList(downTargets)} stays pending, because ${downTargets.length === 1 ? "it is" : "they are"} down.`;
  return describe(skipped, "unreachable") + describe(failed, "failed") + targets;
}

function describeSelection({ steps, hosts }: NonNullable<Plan["coverage"]>): string {
  const someHosts = hosts.chosen < hosts.all ? `${hosts.chosen} of ${formatHostCount(hosts.all)}` : "";
  if (steps.chosen === steps.all) return someHosts && ` Selected ${someHosts}.`;
  const where = someHosts === "" || hosts.chosen === 0 ? "" : ` on ${someHosts}`;
  return ` Selected ${steps.chosen} of ${steps.all} ${steps.all === 1 ? "step" : "steps"}${where}.`;
}

/** The maximum number of host batches that the plan lists for a rolling update. Further batches are only counted. */
const maxListedBatches = 5;

/**
 * Renders the order in which batches of hosts will be updated, such as `Rollout order for web: web3, then web1 and
 * web2.`
 */
export function renderRolloutOrder({ rollouts = [] }: Plan, width: number): string {
  const lines = rollouts.flatMap(({ circuit, batches }) => {
    const shown = batches.length > maxListedBatches ? batches.slice(0, maxListedBatches - 1) : batches;
    const more = batches.length - shown.length;
    const parts = [
      ...shown.map((hosts) => formatNameList(hosts)),
      ...(more === 0 ? [] : [`${more} more batches`]),
    ];
    return wrap(sanitizeText(`Rollout order for ${circuit}: ${parts.join(", then ")}.`), width);
  });
  return lines.map((line) => `${line}\n`).join("");
}
