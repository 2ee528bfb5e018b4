/** @module Refuses the changes that only the embedded engine can apply as their step's settings demand. */
import { errorDiagnostic } from "../../src/diagnostics/diagnostic.ts";
import { getHostIdentity } from "../../src/host/login/index.ts";
import { valueKey } from "../../src/values/value-lookup-key.ts";
import type { PlanCheck } from "./plan-check.ts";

export function createSettingsCheck(): PlanCheck {
  /** The configuration of the first changing instance of each `sequential` step on each host. */
  const first = new Map<string, string>();
  return ({ changesHost, ignoresErrors, sequence, config, ssh }) => {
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
