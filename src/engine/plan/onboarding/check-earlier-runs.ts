/** @module Refuses a plan that would repeat a command because the state lacks its host (rule C18). */

import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { formatHostList, formatNameList } from "../../../diagnostics/name-list.ts";
import { stepPath } from "../../../values/step-name.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { quoteIfKeyed } from "../../select/step-reference.ts";
import { findEarlierRuns } from "./find-earlier-runs.ts";
import { findUsedResults } from "./find-used-results.ts";
import { isNew, type OnboardingInput } from "./onboarding-input.ts";

/**
 * Returns one error for all commands that have probably run and that `-replace` does not name. It is called for plans
 * without `-adopt`.
 *
 * @param changes all planned changes, including the unchanged instances
 * @param isShard whether other shards have further hosts
 */
export function checkEarlierRuns(
  changes: readonly OnboardingInput[],
  loaded: LoadedConfiguration,
  isShard = false,
): readonly Diagnostic[] {
  if (loaded.configuration.procedure !== undefined) return [];
  const earlierRuns = findEarlierRuns(changes, loaded, false);
  const commands = [...earlierRuns.keys()].filter(({ isRequested }) => !isRequested);
  if (commands.length === 0) return [];
  const byName = Map.groupBy(commands, getName);
  const rows = [...byName].map(([name, instances]) => {
    const evidence = new Set(instances.flatMap((one) => earlierRuns.get(one)!).map(({ member }) => member!));
    const hosts = formatHostList(listHosts(instances));
    return `  ${name} on ${hosts} (already in place: ${formatNameList([...evidence].sort())})`;
  });
  const options = [...byName.keys()].map((name) => `-replace=${quoteIfKeyed(name)}`);
  // Without a limit, the names would also repeat the commands on the hosts that are in the state.
  const hasStoredInstances = changes.some((change) => !isNew(change) && byName.has(getName(change)));
  if (hasStoredInstances || isShard) options.push(`-limit=${listHosts(commands).join(",")}`);
  const paragraphs = [
    "The state has no record of these commands, but other steps of their circuit show that it has been applied to the hosts:",
    rows.join("\n"),
    "If the state is missing, restore it, or check the backend and the workspace. Otherwise, choose one of these:",
    `  To record the commands without running them, add -adopt.\n  To run them, add ${options.join(" ")}.`,
    ...describeUsedOutputs(commands, loaded),
  ];
  return [errorDiagnostic("command-may-have-run", "Command may already have run", paragraphs.join("\n\n"))];
}

/** Returns the name of an instance's step, without the key of its `for_each`. */
const getName = ({ address, circuit, member }: OnboardingInput): string =>
  stepPath({ address, circuit, member });

const listHosts = (instances: readonly OnboardingInput[]): readonly string[] => [
  ...new Set(instances.map(({ host }) => host!)),
];

function describeUsedOutputs(
  commands: readonly OnboardingInput[],
  loaded: LoadedConfiguration,
): readonly string[] {
  const usedResults = findUsedResults(loaded);
  const names = new Set(commands.filter(({ resource }) => usedResults.has(resource)).map(getName));
  if (names.size === 0) return [];
  const owner = names.size === 1 ? "its" : "their";
  return [`-adopt still runs ${[...names].join(", ")}, because the configuration uses ${owner} output.`];
}
