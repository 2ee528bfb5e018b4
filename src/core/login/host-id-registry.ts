/**
 * @module Recognises the destroy of an object whose machine has been replaced. With `create_before_destroy`, OpenTofu
 * plans that destroy separately and without a configuration, after it has planned the objects on the new machine.
 */

import { getStringAt } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { Value } from "../../values/value.ts";

/** The `host_id` values that the planned instances have. */
export class HostIdRegistry {
  readonly #ids = new Map<string, Set<string>>();

  /** Records the `host_id` of a planned object, if it is set and known. */
  record(type: string, planned: Value): void {
    const id = getStringAt(planned, at("ssh", "host_id"));
    if (id === undefined) return;
    const key = getHostKey(type, planned);
    this.#ids.set(key, (this.#ids.get(key) ?? new Set<string>()).add(id));
  }

  /** Checks whether the host of a stored object has been planned, but only with another `host_id`. */
  isReplaced(type: string, stored: Value): boolean {
    const id = getStringAt(stored, at("ssh", "host_id"));
    return id !== undefined && this.#ids.get(getHostKey(type, stored))?.has(id) === false;
  }
}

/** A circuit names the host in `login`. For other resources, the object's own ID is the only link to its replacement. */
const getHostKey = (type: string, object: Value): string =>
  getStringAt(object, at("ssh", "login")) ?? `${type} ${getStringAt(object, at("id"))}`;
