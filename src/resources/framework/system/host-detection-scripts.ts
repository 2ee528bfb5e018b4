/**
 * @module Shell code that detects a host's init system, its package manager, and whether it needs a reboot.
 */

import { raw } from "../../../host/shell/script.ts";
import initSystemLibrary from "./init-system.sh";
import packageManagerLibrary from "./package-manager.sh";
import rebootRequiredLibrary from "./reboot-required.sh";

/** Defines `c3x_init`, which prints the name of the init system and keeps it in `$c3x_init`. */
export const detectInitSystem = raw(initSystemLibrary);

/** Defines `c3x_manager`, which prints the name of the package manager and keeps it in `$c3x_manager`. */
export const detectPackageManager = raw(packageManagerLibrary);

/** A script that prints `required` if the host needs a reboot, and `unneeded` otherwise. */
export const detectRebootRequired = raw(`${rebootRequiredLibrary}
if c3x_needs_reboot; then echo required; else echo unneeded; fi`);
