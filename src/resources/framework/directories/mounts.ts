/**
 * @module Mount points on a host at or below a directory.
 */

import { raw } from "../../../host/shell/script.ts";
import mountsLibrary from "./mounts.sh";

/** Defines `c3x_print_mounts DIR`, which prints the mount points at or below a directory. */
export const mounts = raw(mountsLibrary);
