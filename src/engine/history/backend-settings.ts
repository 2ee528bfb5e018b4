/** @module Finds the settings of the state backend for any engine, without starting that engine. */
import type { Configuration } from "../../compiler/index.ts";
import { readEngineRecord, readRecord } from "../state/backend/saved-backend-config.ts";
import {
  type BackendSettingsSchema,
  type BackendSettingValues,
  readBlockSettings,
  withEnvironment,
} from "../state/backend/settings.ts";

/**
 * Returns the settings from the `backend` block, the `-backend-config` options of the last `init` and the environment.
 * Invalid settings are omitted, because the engine reports them.
 * @param isExternal whether OpenTofu or Terraform manages the state. Each engine saves the options in its own file.
 */
export async function readBackendSettings(
  { backend }: Pick<Configuration, "backend">,
  spec: BackendSettingsSchema,
  isExternal: boolean,
  environment: NodeJS.ProcessEnv,
): Promise<BackendSettingValues> {
  if (backend === undefined) return {};
  const { record } = await readRecord();
  const embedded = record?.type === backend.type ? record.given : undefined;
  // `conn3x run` has no -engine option, so it must also find a remote backend that only OpenTofu has initialised.
  const usesExternal = isExternal || (embedded === undefined && backend.type !== "local");
  const external = usesExternal ? await readEngineRecord(environment) : undefined;
  const saved = external?.type === backend.type ? external.settings : undefined;
  const ignore = (): void => undefined;
  const settings = { ...readBlockSettings(backend, spec, ignore), ...(saved ?? embedded) };
  return withEnvironment(settings, spec, environment, ignore);
}
