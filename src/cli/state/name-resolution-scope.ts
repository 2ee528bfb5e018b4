/** @module Prepares the resolution of step names and `-limit` for `conn3x import` and `conn3x state`. */
import {
  isStepName,
  loadForNameResolution,
  type NameResolutionScope,
  splitPatterns,
} from "../../engine/index.ts";
import type { ParsedOptions } from "../command-line/option.ts";
import type { limit } from "../command-line/shared-options.ts";
import { type ConfigurationWithVariables, readConfiguration } from "../configuration/configuration.ts";

/**
 * Returns the scope in which the names are resolved, or undefined if the engine can use them as they are. Errors in the
 * configuration are ignored, because the state commands must also work while a step is being renamed.
 *
 * @param read the configuration, if the command has already loaded it
 */
export async function createResolutionScope(
  options: ParsedOptions<typeof limit>,
  names: readonly string[],
  read?: Pick<ConfigurationWithVariables, "configuration" | "variables">,
): Promise<NameResolutionScope | undefined> {
  const patterns = splitPatterns(options.list("limit"));
  if (patterns.length === 0 && !names.some(isStepName)) return undefined;
  const { configuration, variables } = read ?? (await readConfiguration(options));
  return { loaded: loadForNameResolution(configuration, variables), limit: patterns };
}
