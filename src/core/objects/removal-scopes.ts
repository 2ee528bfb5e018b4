/**
 * @module Implements a module's `on_remove = "keep"`, which keeps an object when its step, module or host is removed,
 * but not when only its `for_each` key is removed.
 *
 * Plain OpenTofu does not pass the reason for a destroy to the provider. The compiler therefore names each step on each
 * host in `removal_scopes`. The first step of the circuit lists the steps with `for_each`, and engines plan that step
 * before them, because they depend on it.
 */

import { getFields } from "../../revision/proposed-new-state.ts";
import { isElements } from "../../values/nested-values.ts";
import type { Value } from "../../values/value.ts";

/** The steps of such modules that are still configured, by host. */
export class RemovalScopes {
  readonly #configured = new Set<unknown>();

  /** Records the steps that a planned object lists. */
  record(planned: Value): void {
    for (const scope of listScopes(planned)) this.#configured.add(scope.data);
  }

  /** Checks whether a stored object is in such a module, and no planned object has listed its step on its host. */
  keeps(stored: Value): boolean {
    const [own] = listScopes(stored);
    return own !== undefined && !this.#configured.has(own.data);
  }
}

function listScopes(object: Value): readonly Value[] {
  const scopes = getFields(object)?.get("removal_scopes")?.data ?? null;
  return isElements(scopes) ? scopes : [];
}
