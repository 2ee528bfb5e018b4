/**
 * @module Implements a module's `on_remove = "keep"`, which keeps an object when its step, module or host is removed,
 * but not when only its `for_each` key is removed.
 *
 * Plain OpenTofu does not pass the reason for a destroy to the provider. The compiler therefore names each step on each
 * host in `removal_scopes`. The first step of the circuit lists the steps with `for_each`, and engines plan that step
 * before them, because they depend on it. After a `moved` block, the stored object of that step has the former names.
 */

import { getFields, isElements } from "../../values/nested-values.ts";
import type { Value } from "../../values/value.ts";

/** The steps of such modules that are still configured, by host. */
export class RemovalScopes {
  readonly #configured = new Set<unknown>();

  /** Records the steps that a planned object lists, also under the names that its stored object has for them. */
  record(planned: Value, stored?: Value): void {
    const scopes = listScopes(planned);
    const steps = scopes.map(getStepName);
    const former = listScopes(stored).filter((one) => steps.includes(getStepName(one)));
    for (const scope of [...scopes, ...former]) this.#configured.add(scope.data);
  }

  /** Checks whether a stored object is in such a module, and no planned object has listed its step on its host. */
  keeps(stored: Value): boolean {
    const [own] = listScopes(stored);
    return own !== undefined && !this.#configured.has(own.data);
  }
}

/** A scope ends with `/STEP/HOST`. */
const getStepName = ({ data }: Value): string | undefined => String(data).split("/").at(-2);

function listScopes(object: Value | undefined): readonly Value[] {
  if (object === undefined) return [];
  const scopes = getFields(object)?.get("removal_scopes")?.data ?? null;
  return isElements(scopes) ? scopes : [];
}
