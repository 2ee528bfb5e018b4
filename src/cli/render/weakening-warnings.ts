/** @module Builds the warnings that follow a plan whose removals make hosts less secure. */

import { describeLeftAccess, describeWeakening, leftAccessAdvice } from "../../core/index.ts";
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import type { Plan, PlannedChange } from "../../engine/index.ts";
import { formatMemberPath } from "../../values/step-name.ts";

/** The wording for each cause of a removal. */
const causes = {
  host: {
    summary: "Removing a host weakens its security",
    advice:
      'If the host keeps running, set on_host_removed = "forget" in the circuit to leave it as it is. Otherwise, shut the host down after this apply.',
  },
  step: {
    summary: "Removing steps weakens the security of hosts",
    advice:
      'To leave these settings in place, restore the steps, apply them with on_remove = "keep", and then remove them.',
  },
  destroy: {
    summary: "Destroying weakens the security of hosts",
    advice:
      'If the hosts keep running, first apply these steps with on_remove = "keep". Otherwise, shut the hosts down afterwards.',
  },
} as const;

interface LostProtection {
  readonly change: PlannedChange;
  readonly effect: string;
}

/** Returns the warnings about lost protections and about kept accounts. */
export const listWeakeningWarnings = (plan: Plan): readonly Diagnostic[] => [
  ...warnOfLostProtections(plan),
  ...warnOfKeptAccounts(plan),
];

function warnOfKeptAccounts({ changes }: Plan): readonly Diagnostic[] {
  const left = changes.flatMap((change) => describeLeftAccess(change).map((effect) => ({ change, effect })));
  if (left.length === 0) return [];
  const detail = [...describeByHost(left), leftAccessAdvice].join("\n\n");
  return [warningDiagnostic("account-keeps-access", "Accounts keep their access", detail)];
}

/** Returns one warning for each cause: removed hosts, removed or disabled steps, or a destroy. */
function warnOfLostProtections({ changes, mode }: Plan): readonly Diagnostic[] {
  const lost = changes.flatMap((change) => describeWeakening(change).map((effect) => ({ change, effect })));
  if (lost.length === 0) return [];
  // A step with `for_each` or in a module may not report the removal of its host as the reason.
  const removedHosts = new Set(
    changes
      .filter(({ decision }) => decision.reasons.some(({ kind }) => kind === "host_removed"))
      .map(toHostKey),
  );
  const byCause = Map.groupBy(lost, ({ change }) =>
    mode === "destroy" ? causes.destroy : removedHosts.has(toHostKey(change)) ? causes.host : causes.step,
  );
  return [...byCause].map(([{ summary, advice }, protections]) =>
    warningDiagnostic("removal-weakens-host", summary, [...describeByHost(protections), advice].join("\n\n")),
  );
}

const toHostKey = ({ circuit, host }: PlannedChange): string => `${circuit} ${host}`;

/** Returns one paragraph for each set of hosts that lose the same protections. */
function describeByHost(protections: readonly LostProtection[]): readonly string[] {
  const hosts = [...Map.groupBy(protections, ({ change }) => change.host)].map(([host, own]) => ({
    host,
    list: [...Map.groupBy(own, ({ effect }) => effect)]
      .map(([effect, steps]) => `- ${effect} (${formatNameList([...new Set(steps.map(getStepName))])})`)
      .sort()
      .join("\n"),
  }));
  return [...Map.groupBy(hosts, ({ list }) => list)].map(([list, group]) => {
    const names = group.flatMap(({ host }) => host ?? []);
    return `${names.length === 0 ? "Outside circuits" : `On ${formatNameList(names)}`}:\n${list}`;
  });
}

const getStepName = ({ change: { member, address } }: LostProtection): string =>
  member === undefined ? address : formatMemberPath(member);
