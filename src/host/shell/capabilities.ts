/**
 * @module Preserves file capabilities (capabilities(7)), which the kernel clears when a file is written to or its owner
 * changes.
 */
import capabilitiesLibrary from "./capabilities.sh";
import { lines, raw, type Script, script } from "./script.ts";

/**
 * Defines the shell functions `c3x_save_caps FILE` and `c3x_restore_caps FILE`, which save and restore a file's Linux
 * capabilities.
 */
export const capabilities: Script = raw(capabilitiesLibrary);

/**
 * Wraps a shell command so that the capabilities of a file are saved before it and restored afterwards.
 *
 * @param change a command or command list that changes the file's owner
 */
export const preserveCapabilities = (path: string | Script, change: Script): Script =>
  lines([
    capabilities,
    script`c3x_save_caps ${path}
${change}
c3x_r=$?
c3x_restore_caps ${path} && [ $c3x_r -eq 0 ]`,
  ]);
