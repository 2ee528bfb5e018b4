/** @module Keeps a procedure from returning a host to service while an apply is unfinished there. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import { describeHostsInMaintenance } from "../maintenance/block-warnings.ts";
import { findHostsInMaintenance } from "../maintenance/hosts-in-maintenance.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import { readStateWithJournal } from "../state/read-without-lock.ts";
import type { StateFile } from "../state/state.ts";
import type { StateBackend } from "../state/state-backend.ts";
import { decodeStoredInstance, listStoredInstances } from "../state/stored-instances.ts";
import { subjectFromAddress } from "../step-address.ts";
import { findMaintenanceWindows } from "./maintenance-windows.ts";

/**
 * Returns an error if a procedure would run `after` actions on a host that an apply has left in maintenance. The state
 * would still show that host as drained, so the next apply would change it while it is in service.
 *
 * @param instances the planned instances of the procedure
 * @param backend the backend of the state, which stays open
 */
export async function checkUnfinishedApplies(
  instances: readonly PlannedInstance[],
  backend: StateBackend,
): Promise<readonly Diagnostic[]> {
  const windows = findMaintenanceWindows(instances);
  if (windows.size === 0) return [];
  const { file, problem } = await readStateWithJournal(backend);
  // The procedure needs nothing else from the state, and may be the means to repair it.
  if (file === undefined) return [{ ...problem, severity: "warning" }];
  const pending = findHostsInMaintenance(listStoredHandlers(file));
  const hosts = [...new Set(pending.map(({ host }) => host))].filter((host) => windows.has(host));
  if (hosts.length === 0) return describeHostsInMaintenance(pending, "The next successful apply runs them.");
  return [
    errorDiagnostic(
      "procedure-during-maintenance",
      "Hosts have an unfinished apply",
      `An earlier apply left ${formatNameList(hosts)} in maintenance, and the "after" actions of this procedure would end that maintenance too early. Apply a working configuration first, or exclude each of these hosts, as in -limit '!${hosts[0]}'.`,
    ),
  ];
}

const listStoredHandlers = (state: StateFile) =>
  listStoredInstances(state)
    .filter(({ type }) => type.endsWith("_action"))
    .flatMap((instance) => {
      const before = decodeStoredInstance(instance);
      return "severity" in before
        ? []
        : { ...subjectFromAddress(instance.address), type: instance.type, before };
    });
