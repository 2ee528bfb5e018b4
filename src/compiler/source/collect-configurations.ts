/** @module Lists the modules of a configuration. */
import type { Configuration } from "../model.ts";

/** Returns the given configuration followed by the configurations of all its local modules, without duplicates. */
export function collectConfigurations(configuration: Configuration): readonly Configuration[] {
  const found = new Set<Configuration>();
  const visit = (one: Configuration): void => {
    if (found.has(one)) return;
    found.add(one);
    for (const { configuration: called } of one.modules.values()) if (called !== undefined) visit(called);
  };
  visit(configuration);
  return [...found];
}
