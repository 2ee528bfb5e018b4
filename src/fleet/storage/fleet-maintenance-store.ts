/**
 * @module Stores the hosts that procedures have left in maintenance in a sharded workspace. An ordinary workspace keeps
 * them in its history, which several workers could not update at the same time.
 */

import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Project } from "../../engine/index.ts";
import { getMaintenanceKey } from "../../engine/maintenance/hosts-in-maintenance.ts";
import {
  type ProcedureMaintenanceStore,
  selectDeclared,
} from "../../engine/maintenance/procedure-maintenance.ts";
import { createFencedError } from "../../engine/state/backend/reservation.ts";
import { BackendError } from "../../engine/state/state-backend.ts";
import { editObject } from "./edit-object.ts";
import type { ObjectStore } from "./fleet-storage.ts";

type DrainedHosts = Awaited<ReturnType<ProcedureMaintenanceStore["read"]>>;

const key = "procedure-maintenance";

const parse = (text = "[]"): DrainedHosts => JSON.parse(text);

/**
 * Returns the hosts of all procedures, including those that are no longer declared.
 * @throws BackendError
 */
export const readAllDrainedHosts = async (objects: ObjectStore): Promise<DrainedHosts> =>
  parse((await objects.read(key))?.text);

/**
 * Creates the store. Its `read` method rejects with a `BackendError` on failure, so that a worker repeats its activity.
 * @param lost prevents updates once the worker has lost its lease, because its successor may have made newer ones
 */
export function createFleetMaintenanceStore(
  objects: ObjectStore,
  project: Pick<Project, "configuration" | "root">,
  lost?: AbortSignal,
): ProcedureMaintenanceStore {
  const { configuration } = project.root ?? project;
  return {
    read: async () =>
      configuration.procedures?.length
        ? selectDeclared(await readAllDrainedHosts(objects), configuration)
        : [],
    async update(edit) {
      try {
        await editObject(objects, key, (text) => {
          if (lost?.aborted) throw createFencedError("the hosts in maintenance");
          return JSON.stringify(edit(parse(text)));
        });
        return undefined;
      } catch (error) {
        if (!(error instanceof BackendError)) throw error;
        return warningDiagnostic(
          "maintenance-write-failed",
          "Failed to record the hosts in maintenance",
          `${error.message}\n\nLater runs may not report correctly which hosts a procedure has left in maintenance.`,
        );
      }
    },
  };
}

/**
 * Moves the record of the hosts in maintenance when a workspace is split or merged. A kill leaves them in both stores.
 * @returns the warnings
 */
export async function moveDrainedHosts(
  from: ProcedureMaintenanceStore | undefined,
  to: ProcedureMaintenanceStore | undefined,
): Promise<readonly Diagnostic[]> {
  const hosts = (await from?.read()) ?? [];
  if (hosts.length === 0 || to === undefined) return [];
  const keys = new Set(hosts.map(getMaintenanceKey));
  const selectOthers = (stored: DrainedHosts) => stored.filter((host) => !keys.has(getMaintenanceKey(host)));
  const problem =
    (await to.update((stored) => [...selectOthers(stored), ...hosts])) ?? (await from!.update(selectOthers));
  return problem === undefined ? [] : [problem];
}
