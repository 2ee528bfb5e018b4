/** @module Lists, creates and deletes workspaces for the embedded engine. Each function closes the backend. */
import { randomUUID } from "node:crypto";
import {
  type Diagnostic,
  errorDiagnostic,
  hasErrors,
  warningDiagnostic,
} from "../../../diagnostics/diagnostic.ts";
import { defaultWorkspace } from "../../../values/urn.ts";
import { withStateLock } from "../edit.ts";
import { openStore } from "../open-store.ts";
import { hasShardedMarker } from "../sharded-marker.ts";
import { emptyStateFile } from "../state.ts";
import { diagnosticFromBackendError, type StateBackend } from "../state-backend.ts";
import { listStoredInstances } from "../stored-instances.ts";
import { serializeState } from "../write-state.ts";
import { isShardWorkspace, isValidWorkspaceName } from "./workspace.ts";

/** The names of all workspaces. The default workspace is first, and the others are sorted. */
export type WorkspaceList =
  | { readonly names: readonly string[]; readonly problem?: undefined }
  | { readonly names?: undefined; readonly problem: Diagnostic };

/** Lists the workspaces that are stored in the same location as the backend's state, except those of shards. */
export async function listWorkspaces(backend: StateBackend): Promise<WorkspaceList> {
  try {
    const stored = (await backend.workspaces?.list()) ?? [];
    const names = stored.filter((name) => isValidWorkspaceName(name) && !isShardWorkspace(name));
    return { names: [...new Set([defaultWorkspace, ...names.sort()])] };
  } catch (error) {
    return {
      problem: diagnosticFromBackendError(
        error,
        "workspace-list-failed",
        "Failed to list workspaces",
        backend.name,
      ),
    };
  } finally {
    await backend.close();
  }
}

/**
 * Creates a workspace by storing an empty state. A state that another run has stored in the meantime is kept.
 * @param lockTimeout the time to wait for the state lock, in milliseconds
 */
export const createWorkspace = (backend: StateBackend, lockTimeout: number): Promise<readonly Diagnostic[]> =>
  withStateLock({ path: backend, operation: "workspace new", lockTimeout }, async () => {
    const { content, problem } = await backend.read();
    if (problem !== undefined) return [problem];
    if (!content?.length)
      await backend.write(backend.encode(serializeState({ ...emptyStateFile, lineage: randomUUID() })));
    return [];
  });

/**
 * Deletes a workspace. The objects in the journal of a killed run count as resources of the workspace.
 * @param lockTimeout the time to wait for the state lock, in milliseconds
 * @param force whether to delete a workspace that still contains resources
 */
export const deleteWorkspace = (
  backend: StateBackend,
  name: string,
  lockTimeout: number,
  force: boolean,
): Promise<readonly Diagnostic[]> =>
  withStateLock({ path: backend, operation: "workspace delete", lockTimeout }, async () => {
    const { store, problem } = await openStore(backend);
    if (store === undefined) return [problem];
    const unfinished = [...store.begun.resources.values()].reduce(
      (sum, { instances }) => sum + instances.size,
      0,
    );
    const count = listStoredInstances(store.state).length + store.file.foreign.length + unfinished;
    const closed = await store.close();
    if (hasErrors(closed)) return closed;
    if (hasShardedMarker(store.file)) return [shardedWorkspaceError(name)];
    if (count > 0 && !force) return [workspaceNotEmptyError(name, count)];
    // Otherwise, a later workspace with the same name would recover the unfinished changes.
    await backend.journal.replace([]);
    await backend.workspaces?.deleteCurrent();
    return count === 0 ? [] : [abandonedObjectsWarning(name, count)];
  });

const formatCount = (count: number): string => `${count} resource ${count === 1 ? "instance" : "instances"}`;

const workspaceNotEmptyError = (name: string, count: number): Diagnostic =>
  errorDiagnostic(
    "workspace-not-empty",
    "Workspace is not empty",
    `The state of the workspace "${name}" contains ${formatCount(count)}. To remove their objects from the hosts, first run "TF_WORKSPACE=${name} conn3x destroy". To leave the objects on the hosts and stop managing them, pass -force.`,
  );

const shardedWorkspaceError = (name: string): Diagnostic =>
  errorDiagnostic(
    "state-sharded",
    "State is sharded",
    `The instances of the workspace "${name}" are stored in shards. Run "TF_WORKSPACE=${name} conn3x shards merge" first, and then delete the workspace.`,
  );

const abandonedObjectsWarning = (name: string, count: number): Diagnostic =>
  warningDiagnostic(
    "workspace-objects-abandoned",
    "Deleted workspace was not empty",
    `The workspace "${name}" contained ${formatCount(count)}. Their objects remain on the hosts, and Conn3x no longer manages them.`,
  );
