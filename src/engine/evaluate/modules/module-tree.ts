/** @module Lists the configurations of the root module and of all modules that it calls, directly or indirectly. */
import type { Configuration } from "../../../compiler/index.ts";

/** The configuration of a module, with its position in the module tree. */
export interface ModuleTreeEntry {
  readonly configuration: Configuration;
  /** The names of the module calls that lead to this module, outermost first. It is empty for the root module. */
  readonly path: readonly string[];
}

/** Yields the configuration of every module, starting with the root. A module that is called twice is yielded twice. */
export function* walkConfigurations(
  configuration: Configuration,
  path: readonly string[] = [],
): Iterable<ModuleTreeEntry> {
  yield { configuration, path };
  for (const call of configuration.modules.values()) {
    if (call.configuration !== undefined) yield* walkConfigurations(call.configuration, [...path, call.name]);
  }
}
