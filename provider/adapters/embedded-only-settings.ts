/** @module Refuses the changes that only the embedded engine can apply as their step's settings demand. */
import { separateRunsError, sharesRun } from "../../src/core/index.ts";
import { errorDiagnostic } from "../../src/diagnostics/diagnostic.ts";
import { getHostIdentity } from "../../src/host/login/index.ts";
import { getStringAt } from "../../src/values/nested-values.ts";
import { at } from "../../src/values/path.ts";
import { valueKey } from "../../src/values/value-lookup-key.ts";
import type { PlanCheck } from "./plan-check.ts";

export function createSettingsCheck(): PlanCheck {
  /** The configuration of the first changing instance of each `sequential` step on each host. */
  const first = new Map<string, string>();
  /** The hosts of each playbook, and whether one of them runs it. */
  const playbooks = new Map<unknown, { readonly hosts: Set<unknown>; runs: boolean }>();
  return ({ type, changesHost, ignoresErrors, sequence, config, ssh }) => {
    if (sharesRun(type, config)) {
      const [playbook, host] = ["playbook", "host_name"].map((name) => getStringAt(config, at(name)));
      const run = playbooks.get(playbook) ?? { hosts: new Set(), runs: false };
      playbooks.set(playbook, run);
      run.runs ||= changesHost;
      if (run.hosts.add(host ?? getHostIdentity(ssh)).size > 1 && run.runs)
        return separateRunsError("OpenTofu and Terraform apply each host separately", "without -engine");
    }
    if (!changesHost) return undefined;
    if (ignoresErrors)
      return refuse("ignore_errors", "OpenTofu and Terraform skip all later steps if this step fails");
    if (sequence === undefined) return undefined;
    const key = `${sequence} ${getHostIdentity(ssh)}`;
    if (!first.has(key)) first.set(key, valueKey(config));
    return first.get(key) === valueKey(config)
      ? undefined
      : refuse(
          "sequential",
          "OpenTofu and Terraform would apply the changing instances of this step in any order",
        );
  };
}

const refuse = (setting: string, effect: string) =>
  errorDiagnostic(
    "setting-requires-embedded-engine",
    `Unsupported setting ${setting}`,
    `${effect}. Apply this change with "conn3x apply" and without -engine, or remove ${setting} from the step.`,
  );
