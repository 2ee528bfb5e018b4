/**
 * @module Recognises a working directory that uses only the Conn3x provider, local modules and a local state. Conn3x
 * does not need the engine's `init` or `state pull` there, each of which starts the engine once more.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import {
  type Configuration,
  collectConfigurations,
  getCompiledLocalSource,
  listRequiredProviders,
  withPrivateCopies,
} from "../../../compiler/index.ts";
import { tryParseJson } from "../../../values/json/json-text.ts";
import { arrayAt, textAt } from "../../../values/json/json-tree.ts";
import { hasEncryptionSettings } from "../../encryption/with-encryption.ts";
import { walkConfigurations } from "../../evaluate/modules/module-tree.ts";
import { getLocalStatePath } from "../../state/backend/local-backend.ts";
import { selectedWorkspace } from "../../state/backend/workspace.ts";
import { readTextIfExists } from "../../state/read-state-file.ts";

const inDataDirectory = (path: string): string => join(process.env.TF_DATA_DIR || ".terraform", path);

/** Checks that no backend is configured, and that the engine has not recorded one during an earlier `init`. */
const hasDefaultBackend = ({ backend, unsupportedBlocks, incomplete }: Configuration): boolean =>
  backend === undefined &&
  !incomplete &&
  !unsupportedBlocks.some(({ block }) => block.type === "terraform" || block.type === "tofu") &&
  !existsSync(inDataDirectory("terraform.tfstate"));

/** Returns the path of the engine's state, or undefined if it may be encrypted or stored by a configured backend. */
export const findPlainStateFile = (configuration: Configuration): string | undefined =>
  hasDefaultBackend(configuration) && !hasEncryptionSettings(configuration)
    ? getLocalStatePath({}, selectedWorkspace(process.env))
    : undefined;

/**
 * Checks whether the engine's `init` would only record the local modules, and has already recorded all of them. The
 * engine accepts a module if its manifest has the same source for the call. In every doubtful case, the result is false.
 * Source: `moduleWalkerLoad` in OpenTofu's `internal/configs/configload/loader_load.go`.
 */
export async function hasRecordedAllModules(root: Configuration): Promise<boolean> {
  const usesOnlyConn3x = collectConfigurations(root).every(
    (one) =>
      one.unsupportedBlocks.length === 0 && listRequiredProviders(one).every(({ name }) => name === "conn3x"),
  );
  if (!usesOnlyConn3x || !hasDefaultBackend(root) || existsSync(".terraform.lock.hcl")) return false;
  const manifest = await readTextIfExists(inDataDirectory("modules/modules.json")).catch(() => undefined);
  const recorded = new Map(
    arrayAt(tryParseJson(manifest ?? ""), "Modules")
      .filter((one) => existsSync(textAt(one, "Dir") ?? ""))
      .map((one) => [textAt(one, "Key"), textAt(one, "Source")]),
  );
  return [...walkConfigurations(withPrivateCopies(root))].every(({ configuration, path }) =>
    [...configuration.modules.keys()].every((name) => {
      const source = getCompiledLocalSource(name, configuration);
      return source !== undefined && source === recorded.get([...path, name].join("."));
    }),
  );
}
