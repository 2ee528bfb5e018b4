/**
 * @module Gives the moved result of a `run_once` command the login of its new host while OpenTofu or Terraform loads it
 * (rule C26). A `moved` block alone would leave it with the address and the identity of the old machine.
 */

import { type Provider, withNewLogin, withoutMachine } from "../../../core/index.ts";
import { getStringAt } from "../../../values/nested-values.ts";
import { at } from "../../../values/path.ts";
import type { Value } from "../../../values/value.ts";

/** The stored results that move in this run. */
export class ResultTransfers {
  /** The new logins by revision, because the plugin protocol does not report the address of an instance. */
  readonly #logins = new Map<string | undefined, Value | undefined>();

  /** @param login the planned `ssh` block of the new host */
  add(stored: Value, login: Value | undefined): void {
    this.#logins.set(getRevision(stored), login);
  }

  /** Wraps a provider so that it upgrades and refreshes these results as if they came from their new hosts. */
  wrap(provider: Provider): Provider {
    const isMoved = (object: Value): boolean =>
      this.#logins.size > 0 && this.#logins.has(getRevision(object));
    return {
      ...provider,
      upgradeState: (type, version, json) => {
        const upgraded = provider.upgradeState(type, version, json);
        const { value } = upgraded;
        if (value === undefined || !isMoved(value)) return upgraded;
        return { ...upgraded, value: withNewLogin(type, value, this.#logins.get(getRevision(value))) };
      },
      readResource: (request) =>
        provider.readResource(
          isMoved(request.current)
            ? { ...request, private: withoutMachine(request.type, request.private) }
            : request,
        ),
    };
  }
}

const getRevision = (object: Value): string | undefined => getStringAt(object, at("revision"));
