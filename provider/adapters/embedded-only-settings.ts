/** @module Refuses the changes that only the embedded engine can apply as their step's settings demand. */
import { findSharedRun, separateRunsError } from "../../src/core/index.ts";
import { errorDiagnostic } from "../../src/diagnostics/diagnostic.ts";
import { getDeclaredRoute } from "../../src/host/login/index.ts";
import { valueKey } from "../../src/values/value-lookup-key.ts";
import type { PlanCheck } from "./plan-check.ts";

export function createSettingsCheck(): PlanCheck {
  /** The configuration of the first changing instance of each `sequential` step on each host. */
  const first = new Map<string, string>();
  /** The hosts of each shared run, and whether one of them needs it. */
  const runs = new Map<unknown, { readonly hosts: Set<unknown>; isNeeded: boolean }>();
  return ({ type, changesHost, ignoresErrors, sequence, config, ssh }) => {
    const shared = findSharedRun(type, config);
    if (shared !== undefined) {
      const run = runs.getOrInsertComputed(shared.run, () => ({ hosts: new Set(), isNeeded: false }));
      run.isNeeded ||= changesHost;
      run.hosts.add(shared.host ?? getDeclaredRoute(ssh));
      if (run.hosts.size > 1 && run.isNeeded)
        return separateRunsError("OpenTofu and Terraform apply each host separately", "without -engine");
    }
    if (!changesHost) return undefined;
    if (ignoresErrors)
      return refuse("ignore_errors", "OpenTofu and Terraform skip all later steps if this step fails");
    if (sequence === undefined) return undefined;
    const key = `${sequence} ${getDeclaredRoute(ssh)}`;
    const configKey = valueKey(config);
    return first.getOrInsert(key, configKey) === configKey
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
