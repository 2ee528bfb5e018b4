/**
 * @module Infers whether a destroy must leave its object alone. The plugin protocol does not report why an instance is
 * destroyed, so the only evidence is in the other requests for the same host.
 */

import { getDeclaredRoute, getLoginName, getSshBlock } from "../../host/login/index.ts";
import type { DeclaredRoute } from "../../values/host-identifiers.ts";
import { getFields, getStringAt } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { Value } from "../../values/value.ts";
import { RemovalScopes } from "../objects/removal-scopes.ts";

/** Checks whether a stored object belongs to a step or handler with `run_on`. */
export const isDelegated = (stored: Value): boolean => getFields(stored)?.get("delegated")?.data === true;

/** The requests of one plan or apply of an external engine. */
export class RemovalEvidence {
  /** The configured values of `host_id`, for each host that has a planned object. */
  readonly #hostIds = new Map<DeclaredRoute | undefined, Set<string>>();
  /** The scopes by host, because separate module calls can give one name to different machines. */
  readonly #scopes = new Map<DeclaredRoute | undefined, RemovalScopes>();
  /** The scopes of all hosts, for the steps with `run_on`. */
  readonly #allScopes = new RemovalScopes();
  readonly #created = new Set<string>();

  /** Records an instance that is in the configuration. `prior` is null if the instance is new. */
  recordPlanned(prior: Value, planned: Value): void {
    const stored = getSshBlock(prior);
    const configured = getSshBlock(planned);
    const from = getDeclaredRoute(stored);
    const to = getDeclaredRoute(configured);
    // A circuit's host keeps its name at a new address. Any other instance may have moved to another host.
    const isSameHost =
      getLoginName(stored) !== undefined && getLoginName(stored) === getLoginName(configured);
    const id = getHostId(planned);
    for (const host of isSameHost ? [from, to] : [to]) {
      const ids = this.#hostIds.getOrInsertComputed(host, () => new Set());
      if (id !== undefined) ids.add(id);
    }
    for (const scopes of [this.#allScopes, this.#getScopes(to), this.#getScopes(stored ? from : to)])
      scopes.record(planned, prior);
  }

  /** Checks whether a configured instance has been planned on the host of a stored object. */
  hasPlannedOnHost(prior: Value): boolean {
    return this.#hostIds.has(getDeclaredRoute(getSshBlock(prior)));
  }

  /** Records an object that the apply is about to create. */
  recordCreated(type: string, object: Value): void {
    this.#created.add(getReplacementKey(type, object));
  }

  /** Returns the reason why a destroy that is being planned must leave its object alone, if there is one. */
  findKeepReason(type: string, prior: Value): "module_kept" | "host_replaced" | undefined {
    const host = getDeclaredRoute(getSshBlock(prior));
    const scopes = isDelegated(prior) ? this.#allScopes : this.#getScopes(host);
    if (scopes.keeps(prior)) return "module_kept";
    // An apply only plans the destroys of `create_before_destroy`, each after its replacement. If no object has been
    // planned on this host, the replacement is on another machine.
    const hasLeftHost =
      getHostId(prior) !== undefined &&
      !this.#hostIds.has(host) &&
      this.#created.has(getReplacementKey(type, prior));
    return hasLeftHost || this.isOnReplacedMachine(prior) ? "host_replaced" : undefined;
  }

  /** Checks whether the configuration has only other values of `host_id` for the host of a stored object. */
  isOnReplacedMachine(prior: Value): boolean {
    const id = getHostId(prior);
    const host = getDeclaredRoute(getSshBlock(prior));
    if (id === undefined || host === undefined) return false;
    const ids = this.#hostIds.get(host);
    return ids !== undefined && ids.size > 0 && !ids.has(id);
  }

  #getScopes(host: DeclaredRoute | undefined): RemovalScopes {
    return this.#scopes.getOrInsertComputed(host, () => new RemovalScopes());
  }
}

const getHostId = (object: Value): string | undefined => getStringAt(object, at("ssh", "host_id"));

/** A circuit names the host in `login`. For other resources, the object's own ID is the only link to its replacement. */
const getReplacementKey = (type: string, object: Value): string =>
  `${type} ${getLoginName(getSshBlock(object)) ?? getStringAt(object, at("id"))}`;
