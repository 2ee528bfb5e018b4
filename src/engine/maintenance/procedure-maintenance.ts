/**
 * @module Describes the hosts that procedures have left in maintenance. A procedure does not write the state, so these
 * hosts are stored separately.
 */

import type { Configuration } from "../../compiler/index.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { HostInMaintenance } from "../apply-outcome.ts";
import type { Plan } from "../plan.ts";
import { describeHostsInMaintenance } from "./block-warnings.ts";

/** Stores the hosts that procedures have left in maintenance, oldest first. Its methods never reject. */
export interface ProcedureMaintenanceStore {
  /** Returns the hosts, or an empty list if the record is missing or unreadable. */
  read(): Promise<readonly HostInMaintenance[]>;
  /** Edits the stored list, and returns a warning if that fails. The caller must hold the state lock. */
  update(
    edit: (stored: readonly HostInMaintenance[]) => readonly HostInMaintenance[],
  ): Promise<Diagnostic | undefined>;
}

/** Omits the entries of procedures and `maintenance` blocks that are no longer declared, because no run can end them. */
export const selectDeclared = (
  hosts: readonly HostInMaintenance[],
  { procedures = [] }: Configuration,
): readonly HostInMaintenance[] =>
  hosts.filter(({ circuit, block }) =>
    procedures
      .find(({ name }) => name === circuit)
      ?.block.body.items.some(
        (item) => item.kind === "block" && item.type === "maintenance" && item.labels[0]?.value === block,
      ),
  );

/** Returns warnings for the hosts of a plan or a drift report that a procedure has left in maintenance. */
export function describeProcedureMaintenance(
  hosts: readonly HostInMaintenance[],
  { changes }: Plan,
): readonly Diagnostic[] {
  if (hosts.length === 0) return [];
  const covered = new Set(changes.map(({ host }) => host));
  return describeHostsInMaintenance(
    hosts.filter(({ host }) => covered.has(host)),
    "They stay pending until that procedure succeeds there.",
  );
}

/** Builds the `inMaintenance` field of a procedure's outcome from the hosts of all procedures. */
export function summarizeProcedureMaintenance(hosts: readonly HostInMaintenance[], procedure: string) {
  const own = hosts.filter(({ circuit }) => circuit === procedure);
  return {
    hosts: [...new Set(own.map(({ host }) => host))],
    warnings: describeHostsInMaintenance(own, "Fix the problem and run the procedure again."),
  };
}
