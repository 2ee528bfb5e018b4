/**
 * @module Checks the host paths that a container or a volume binds. The engine follows symbolic links as root.
 */
import { script } from "../../script/script.ts";
import type { Operation } from "../operation.ts";
import { checkUserLinks } from "../paths/owned-inputs.ts";
import { engineOperation } from "./engine.ts";

/**
 * Returns the operation that refuses a source which leads through a user's link to another owner's files. Without root, the
 * check is skipped, because the login may be unable to search directories that the engine's daemon can.
 *
 * @param sources paths on the host; names of volumes and other values are ignored
 */
export function checkBindSources(sources: readonly string[]): readonly Operation[] {
  const paths = sources.filter((source) => /^\/(?!\/)/.test(source));
  if (paths.length === 0) return [];
  return [engineOperation("check the bind mounts", script`[ "$(id -u)" != 0 ] || ${checkUserLinks(paths)}`)];
}
