/** @module Refuses the state of a later release, whose new attributes this release would ignore or drop. */
import { newerStateError, stateVersion } from "../../core/index.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { StateFile } from "./state.ts";

/** Returns an error if any instance has a higher schema version than this release writes. */
export function checkSchemaVersions({ resources }: StateFile): Diagnostic | undefined {
  for (const { instances } of resources.values())
    for (const { schemaVersion } of instances.values())
      if (schemaVersion > stateVersion) return newerStateError(schemaVersion, stateVersion);
  return undefined;
}
