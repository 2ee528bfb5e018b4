/**
 * @module The kernel's table of mounts: proc_pid_mountinfo(5).
 */

import { splitOptions, unescapeField } from "../../framework/system/fstab.ts";
import { rowsOf } from "../../framework/tool-output.ts";

export interface LiveMount {
  readonly path: string;
  readonly source: string;
  readonly type: string;
  /** Those of the mount point, then those of its file system. */
  readonly options: readonly string[];
}

/** In the kernel's order: of two mounts on one path, the later one hides the earlier. */
export const parseMountinfo = (text: string): readonly LiveMount[] =>
  rowsOf(text).map((row) => {
    const fields = row.split(" ").map(unescapeField);
    const [path = "", flags = ""] = fields.slice(4);
    const [type = "", source = "", options = ""] = fields.slice(fields.indexOf("-", 6) + 1);
    return { path, source, type, options: splitOptions(`${flags},${options}`) };
  });
