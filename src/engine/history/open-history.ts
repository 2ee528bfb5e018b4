/** @module Selects the store that holds the history of a state. */
import { join } from "node:path";
import { historyPath } from "../../platform/files/state-paths.ts";
import { embeddedEngine } from "../embedded/embedded-engine.ts";
import type { Engine, Project } from "../engine.ts";
import type { BackendDeclaration } from "../state/backend/configured-backend.ts";
import { getLocalStatePath, localSpec } from "../state/backend/local-backend.ts";
import { parsePgSettings, pgSpec } from "../state/backend/pg-settings.ts";
import { parseS3Settings } from "../state/backend/s3/s3-settings.ts";
import { s3Spec } from "../state/backend/s3/s3-spec.ts";
import { type BackendSettingsSchema, withEnvironment } from "../state/backend/settings.ts";
import { hasCloudBlock } from "../state/backend/state-restrictions.ts";
import { localDirectory } from "../state/backend/state-server.ts";
import { selectedWorkspace } from "../state/backend/workspace.ts";
import { throwBackendError } from "../state/state-backend.ts";
import { readBackendSettings } from "./backend-settings.ts";
import { createDirectoryStore } from "./directory-store.ts";
import { withEncryption } from "./encrypted-store.ts";
import { openHistoryKeyring } from "./history-keyring.ts";
import type { HistoryStore } from "./history-store.ts";
import { createPgStore } from "./pg-store.ts";
import { createS3Store } from "./s3-store.ts";

/** Holds a subdirectory for each workspace if the backend cannot store a history. */
export const fallbackDirectory = join(localDirectory, "history");

/** The inputs that determine where a history is stored, and for how long. */
export interface HistoryLocation {
  readonly project: Pick<Project, "configuration" | "variables" | "statePath">;
  readonly engine: Engine;
  /** The `history` settings of `conn3x.json`. */
  readonly settings: {
    /** Whether runs are recorded. Defaults to true. */
    readonly enabled?: boolean;
    /** The directory to use instead of the default location. It gets one subdirectory for each workspace. */
    readonly directory?: string;
    /** The number of days for which records are kept, or 0 to keep them forever. Defaults to 365. */
    readonly retention_days?: number;
  };
}

/**
 * Opens the history of the selected workspace, without reading or creating it. The caller must close the store.
 * @throws BackendError if the backend settings are invalid
 */
export const openHistory = async (location: HistoryLocation): Promise<HistoryStore> =>
  withEncryption(await selectStore(location, process.env), await openHistoryKeyring(location.project));

/**
 * Opens the store without encryption.
 * @param backend the backend to use instead of the configured one
 */
export async function selectStore(
  { project: { configuration, statePath }, engine, settings }: HistoryLocation,
  environment: NodeJS.ProcessEnv,
  backend?: BackendDeclaration,
): Promise<HistoryStore> {
  const workspace = selectedWorkspace(environment);
  const inDirectory = (directory: string) =>
    createDirectoryStore(join(directory, encodeURIComponent(workspace)));
  const nextToState = (path: string) => createDirectoryStore(historyPath(path), path);
  const readSettings = async (spec: BackendSettingsSchema) =>
    backend
      ? withEnvironment(backend.block, spec, environment, () => undefined)
      : readBackendSettings(configuration, spec, engine.name !== embeddedEngine.name, environment);
  const directory = environment.CONN3X_HISTORY_DIR || settings.directory;
  if (directory !== undefined) return inDirectory(directory);
  if (statePath !== undefined) return nextToState(statePath);
  switch ((backend ?? configuration.backend)?.type ?? (hasCloudBlock(configuration) ? "cloud" : "local")) {
    case "local":
      return nextToState(getLocalStatePath(await readSettings(localSpec), workspace));
    case "pg":
      return createPgStore(
        parsePgSettings(await readSettings(pgSpec), environment, throwBackendError)!,
        workspace,
      );
    case "s3":
      return createS3Store(
        parseS3Settings(await readSettings(s3Spec), environment, throwBackendError)!,
        workspace,
      );
    default:
      return inDirectory(fallbackDirectory);
  }
}
