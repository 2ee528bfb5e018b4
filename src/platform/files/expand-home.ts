import { homedir } from "node:os";
import { join } from "node:path";

/** Expands a leading `~` in a path to the local user's home directory. */
export const expandHome = (path: string): string =>
  path === "~" || path.startsWith("~/") ? join(homedir(), path.slice(1)) : path;
