/** @module Lists the settings that the compiler generates for steps and handlers. */

/** The settings that the compiler derives from the place of a step or handler in the configuration. */
export const generatedSettings = [
  "delegated",
  "removal_scopes",
  "live_when",
  "disable_in_place",
  "restored_by",
  "restore_name",
  "migration_scope",
  "loop_lock",
  "step_address",
];
