/** @module Finds the settings of the state backend for any engine, without starting that engine. */
import { join } from "node:path";
import type { Configuration } from "../../compiler/index.ts";
import { asObject } from "../../values/json/json-tree.ts";
import { readRecord } from "../state/backend/saved-backend-config.ts";
import {
  type BackendSettingsSchema,
  type BackendSettingValues,
  readBlockSettings,
  withEnvironment,
} from "../state/backend/settings.ts";
import { readTextIfExists } from "../state/state-file-text.ts";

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
  const saved = usesExternal ? await readExternalSettings(backend.type, environment) : undefined;
  const ignore = (): void => undefined;
  const settings = { ...readBlockSettings(backend, spec, ignore), ...(saved ?? embedded) };
  return withEnvironment(settings, spec, environment, ignore);
}

/** Reads the backend settings that `tofu init` or `terraform init` saved in `.terraform/terraform.tfstate`. */
async function readExternalSettings(
  type: string,
  environment: NodeJS.ProcessEnv,
): Promise<BackendSettingValues | undefined> {
  const path = join(environment.TF_DATA_DIR || ".terraform", "terraform.tfstate");
  const saved = await readTextIfExists(path)
    .then((text) => asObject(asObject(JSON.parse(text ?? "{}") as unknown).backend))
    .catch(() => undefined);
  if (saved?.type !== type) return undefined;
  return Object.fromEntries(
    Object.entries(asObject(saved.config)).filter(([, value]) => value !== null),
  ) as BackendSettingValues;
}
