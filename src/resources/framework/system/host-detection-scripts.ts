/**
 * @module Shell code that detects a host's init system, its package manager, and whether it needs a reboot.
 */

import { raw } from "../../../host/shell/script.ts";
import initSystemLibrary from "./init-system.sh";
import packageManagerLibrary from "./package-manager.sh";

/** Defines `c3x_init`, which prints the name of the init system and keeps it in `$c3x_init`. */
export const detectInitSystem = raw(initSystemLibrary);

/** Defines `c3x_manager`, which prints the name of the package manager and keeps it in `$c3x_manager`. */
export const detectPackageManager = raw(packageManagerLibrary);

/**
 * A script that prints `required` if the host needs a reboot, and `unneeded` otherwise. It checks Debian's
 * `reboot-required` file and the `needs-restarting` tool of RPM-based hosts.
 */
export const detectRebootRequired =
  raw(`if [ -e /run/reboot-required ] || [ -e /var/run/reboot-required ]; then echo required
elif command -v needs-restarting >/dev/null 2>&1 && ! needs-restarting -r >/dev/null 2>&1; then echo required
else echo unneeded; fi`);
