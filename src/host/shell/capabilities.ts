/**
 * @module Capabilities of a file (capabilities(7)), which the kernel takes away when it is given to another user or written to.
 */
import capabilitiesLibrary from "./capabilities.sh";
import { lines, raw, type Script, script } from "./script.ts";

/** Defines `c3x_save_caps FILE` and `c3x_restore_caps FILE`. */
export const capabilities: Script = raw(capabilitiesLibrary);

/** @param change gives the file to another user: shell text of one command or list */
export const keepingCapabilities = (path: string | Script, change: Script): Script =>
  lines([
    capabilities,
    script`c3x_save_caps ${path}
${change}
c3x_r=$?
c3x_restore_caps ${path} && [ $c3x_r -eq 0 ]`,
  ]);
