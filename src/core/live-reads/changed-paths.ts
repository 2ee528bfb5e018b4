/** @module Records the parts of each host that the changes planned so far can modify (rule L2). */

import { posix } from "node:path";
import type { RealNames } from "../../resources/framework/fact-query.ts";
import { isNull, type Value } from "../../values/value.ts";
import { getFootprint, mayContain } from "../forecast/footprint.ts";

/** The paths that the planned changes can modify on each host. */
export class ChangedPaths {
  readonly #byHost = new Map<string | undefined, Set<string> | "anything">();

  /** Records that an object is created, changed or removed. A null object is ignored. */
  record(type: string, object: Value, realNames?: RealNames): void {
    if (isNull(object)) return;
    const { host, reach, paths } = getFootprint(type, object, realNames);
    const known = this.#byHost.get(host) ?? new Set<string>();
    if (known === "anything") return;
    for (const path of paths) known.add(path);
    this.#byHost.set(host, reach === "paths" || reach === "accounts" ? known : "anything");
  }

  /**
   * Checks whether a recorded change can affect the result of a read.
   *
   * @param watched the paths on which the result depends, or undefined if it can depend on anything
   */
  mayAffect(type: string, read: Value, watched: readonly string[] | undefined): boolean {
    const changed = this.#byHost.get(getFootprint(type, read, undefined).host) ?? new Set<string>();
    if (changed === "anything") return true;
    const overlaps = (path: string) =>
      watched?.some((one) => mayContain(path, posix.resolve(one)) || mayContain(posix.resolve(one), path)) ??
      true;
    return [...changed].some(overlaps);
  }
}
