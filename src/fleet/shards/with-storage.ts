/** @module Opens the storage of the selected workspace for one command. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { selectedWorkspace } from "../../engine/index.ts";
import type { FleetStorage } from "../storage/fleet-storage.ts";
import { openFleetStorage } from "../storage/open-fleet-storage.ts";
import { collectDiagnostics } from "./shard-session.ts";

/** Runs `work` and closes the storage. Returns the result, or the diagnostics of an expected error. */
export const withStorage = <Result>(
  project: Parameters<typeof openFleetStorage>[0],
  work: (storage: FleetStorage) => Promise<Result>,
): Promise<{ readonly result?: Result; readonly diagnostics: readonly Diagnostic[] }> =>
  collectDiagnostics(async () => {
    const storage = await openFleetStorage(project, selectedWorkspace(process.env));
    return work(storage).finally(() => storage.close());
  });
