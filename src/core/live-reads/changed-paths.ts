/** @module Records the parts of each host that the changes planned so far can modify (rule L2). */

import { posix } from "node:path";
import type { RealNames } from "../../resources/framework/fact-query.ts";
import { isNull, type Value } from "../../values/value.ts";
import { getFootprint, mayContain } from "../forecast/footprint.ts";

const getHost = (type: string, object: Value) => getFootprint(type, object, undefined).host;

/** The paths that the planned changes can modify on each host. */
export class ChangedPaths {
  readonly #byHost = new Map<string | undefined, Set<string> | "anything">();
  /** The hosts on which `-adopt` is expected to record a handler or command, and whether that requires evidence. */
  readonly #assumed = new Map<string | undefined, boolean>();
  /** The hosts on which a step shows that they are already configured (rule C18). */
  readonly #configured = new Set<string | undefined>();

  /** Records a handler or command that `-adopt` is expected not to run, unless something else changes its host. */
  assumeRecorded(type: string, object: Value, needsEvidence: boolean): void {
    const host = getHost(type, object);
    this.#assumed.set(host, needsEvidence || this.#assumed.get(host) === true);
  }

  /** Records that an object shows that its host is already configured. */
  recordEvidence(type: string, object: Value): void {
    this.#configured.add(getHost(type, object));
  }

  /** Checks whether a read follows a handler or command that `-adopt` is expected not to run. */
  followsAssumption(type: string, read: Value): boolean {
    return this.#assumed.size > 0 && this.#assumed.has(getHost(type, read));
  }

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
    const host = getHost(type, read);
    const changed = this.#byHost.get(host) ?? new Set<string>();
    if (changed === "anything") return true;
    if (this.#assumed.has(host) && changed.size > 0) return true;
    if (this.#assumed.get(host) && !this.#configured.has(host)) return true;
    const overlaps = (path: string) =>
      watched?.some((one) => mayContain(path, posix.resolve(one)) || mayContain(posix.resolve(one), path)) ??
      true;
    return [...changed].some(overlaps);
  }
}
