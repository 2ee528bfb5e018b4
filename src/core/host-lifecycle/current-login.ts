/** @module Applies the provider's `circuit_files` to the login that is stored with an instance. */

import { copyLoginFiles, getSshBlock, haveSameFileSettings } from "../../host/login/index.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields, setPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { isNull, type Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import type { PlanRequest } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import { decodePrivate, type PrivateData } from "../stored/private-data.ts";

/** Returns the stored `ssh` block with the current file paths, or undefined if the stored block is up to date. */
export function getCurrentLogin(
  { configured, kinds }: ProviderContext,
  type: string,
  stored: Value,
  privateData: Uint8Array,
): Value | undefined {
  if (isNull(stored)) return undefined;
  const { loginFiles } = decodePrivate(kinds.get(type)!.schema, privateData);
  return configured.now.loginFiles.withCurrentPaths(getSshBlock(stored), loginFiles);
}

/**
 * Returns the configuration with the stored file paths, if the state does not need the new ones. The plugin protocol
 * allows a plan to keep a stored value in place of a configured one, provided that neither is null.
 *
 * @returns undefined if the paths are the same, or if a later refresh could not find the new paths
 */
export function withStoredPaths(
  { configured, walk }: ProviderContext,
  kind: Kind,
  { prior, config }: Pick<PlanRequest, "prior" | "config">,
  data: PrivateData,
): Value | undefined {
  if (isNull(prior)) return undefined;
  const stored = getSshBlock(prior);
  const desired = getSshBlock(config);
  if (stored === undefined || desired === undefined || valuesEqual(stored, desired)) return undefined;
  // During an apply, the engine only plans instances that already have a change, which includes the new paths.
  if (walk.applyPhase !== "no") return undefined;
  const entry = configured.now.loginFiles.findEntry(desired, data.loginFiles);
  const needsLogin = kind.role === "step" && !wasSkipped(getFields(prior));
  if (entry === undefined) return undefined;
  if (needsLogin && entry !== data.loginFiles) return undefined;
  if (!haveSameFileSettings(stored, desired)) return undefined;
  return setPath(config, at("ssh"), () => copyLoginFiles(stored, desired));
}
