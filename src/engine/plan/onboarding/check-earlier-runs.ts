/** @module Refuses a plan that would repeat a command because the state lacks its host (rule C18). */

import { storesSecret } from "../../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { formatHostList, formatNameList } from "../../../diagnostics/name-list.ts";
import { stepPath } from "../../../values/step-name.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { quoteIfKeyed } from "../../select/step-reference.ts";
import { findEarlierRuns } from "./find-earlier-runs.ts";
import { findUsedResults } from "./find-used-results.ts";
import { isNew, type OnboardingInput } from "./onboarding-input.ts";

interface RunProperties {
  /** Whether the run uses `-adopt`. */
  readonly adopts?: boolean | undefined;
  /** Whether other shards have further hosts. */
  readonly isShard?: boolean;
}

/**
 * Returns one error for all commands that have probably run and that `-replace` does not name. With `-adopt`, it
 * covers only the commands that would replace their secret, because those cannot be recorded.
 *
 * @param changes all planned changes, including the unchanged instances
 */
export function checkEarlierRuns(
  changes: readonly OnboardingInput[],
  loaded: LoadedConfiguration,
  { adopts = false, isShard = false }: RunProperties,
): readonly Diagnostic[] {
  if (loaded.configuration.procedure !== undefined) return [];
  const earlierRuns = findEarlierRuns(changes, loaded, adopts);
  const unnamed = [...earlierRuns.keys()].filter(({ isRequested }) => !isRequested);
  if (unnamed.length === 0) return [];
  const usedResults = findUsedResults(loaded);
  const used = unnamed.filter(({ resource }) => usedResults.has(resource));
  const { secrets = [], reads = [] } = Object.groupBy(used, ({ type, after }) =>
    storesSecret(type, after) ? "secrets" : "reads",
  );
  const commands = adopts ? secrets : unnamed;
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
    ...(secrets.length === commands.length
      ? [`${restoreAdvice} Otherwise, add ${options.join(" ")} to run them.`]
      : [
          `${restoreAdvice} Otherwise, choose one of these:`,
          `  To record the commands without running them, add -adopt.\n  To run them, add ${options.join(" ")}.`,
          ...describeUsedOutputs(reads),
        ]),
    ...describeSecrets(secrets),
  ];
  return [errorDiagnostic("command-may-have-run", "Command may already have run", paragraphs.join("\n\n"))];
}

/** Returns the name of an instance's step, without the key of its `for_each`. */
const getName = ({ address, circuit, member }: OnboardingInput): string =>
  stepPath({ address, circuit, member });

const listHosts = (instances: readonly OnboardingInput[]): readonly string[] => [
  ...new Set(instances.map(({ host }) => host!)),
];

const restoreAdvice = "If the state is missing, restore it, or check the backend and the workspace.";

function describeUsedOutputs(commands: readonly OnboardingInput[]): readonly string[] {
  const names = new Set(commands.map(getName));
  if (names.size === 0) return [];
  const owner = names.size === 1 ? "its" : "their";
  return [`-adopt still runs ${[...names].join(", ")}, because the configuration uses ${owner} output.`];
}

function describeSecrets(commands: readonly OnboardingInput[]): readonly string[] {
  const names = [...new Set(commands.map(getName))].join(", ");
  if (names === "") return [];
  return [
    `-adopt cannot record ${names}, because only the state had the secret output. A new run may replace the secret on the hosts. To keep it, read it from a host and supply it in a variable instead.`,
  ];
}
