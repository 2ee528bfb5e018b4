/** @module Relates a deleted or disabled handler to the other changes of a plan (rule C22). */

import type { Step } from "../../model/host-model.ts";
import { isWithdrawn } from "../../model/needs.ts";
import { toObjectRequest } from "../../resources/framework/hook-requests.ts";
import { kinds } from "../../resources/index.ts";
import { skippedRevision } from "../../revision/handlers/markers.ts";
import { listTriggers } from "../../revision/handlers/triggers.ts";
import type { DeclaredRoute } from "../../values/host-identifiers.ts";
import { memoize } from "../../values/memoize.ts";
import { getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { toModelStep } from "../claims/model-step.ts";
import {
  appliesObject,
  findDeclaredRoute,
  isEnabledObject,
  toRemoval,
} from "../forecast/instance-transition.ts";
import { getOwnerRevision } from "../ownership/host-owners.ts";
import type { Change } from "../review/change.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { getFinalRunNeed, getHandlerObject, removesStep } from "./final-runs.ts";

/** The changes of a plan, or those that the provider has planned so far. */
export class ChangeIndex {
  size = 0;
  readonly #byHost = new Map<DeclaredRoute | undefined, Change[]>();
  readonly #byRevision = new Map<unknown, Change>();

  add(change: Change): void {
    this.size++;
    this.#byHost.getOrInsert(getHost(change), []).push(change);
    this.#byRevision.set(getOwnerRevision(change.before), change);
  }

  listOnHost(change: Change): readonly Change[] {
    return this.#byHost.get(getHost(change)) ?? [];
  }

  /** Returns the changes of the stored steps that notify a handler. */
  listNotifiers(handler: Change): readonly Change[] {
    return listTriggers(handler.before)
      .filter((revision) => revision !== skippedRevision)
      .flatMap((revision) => this.#byRevision.get(revision) ?? []);
  }

  /** Returns the revisions of the notifying steps that the plan removes or updates, and that can run a deleted handler. */
  listAwaited(handler: Change): readonly string[] {
    return this.listNotifiers(handler)
      .filter((step) => removesStep(step) || step.decision.action === "update")
      .filter((step) => hasSameLogin(step, handler))
      .map(({ before }) => String(getOwnerRevision(before)));
  }

  /** Returns the notifying removals that cannot run a deleted handler, because they could not read its record. */
  listForeignRemovals(handler: Change): readonly Change[] {
    return this.listNotifiers(handler).filter((step) => removesStep(step) && !hasSameLogin(step, handler));
  }

  /** Checks whether another change on the host of a handler performs the same or a stronger action on its service. */
  isCovered(handler: Change): boolean {
    const { serviceKey, isRestart } = getRestart(handler)!;
    return this.listOnHost(handler).some((other) => {
      if (other.decision.action === "update" || !appliesObject(other)) return false;
      const restart = getRestart(other);
      if (restart === undefined || restart.serviceKey !== serviceKey) return false;
      return restart.isRestart || !isRestart;
    });
  }

  /** Checks whether the plan removes or disables a step that manages the service of a handler. */
  withdrawsServiceStep(handler: Change, remaining: readonly Step[] = []): boolean {
    const withdrawn = this.listOnHost(handler).flatMap(listWithdrawnClaims);
    return isWithdrawn(remaining, withdrawn, getFinalRunNeed(handler)!.claims);
  }

  /** Checks whether the plan removes or disables the last such step. */
  losesService(handler: Change): boolean {
    if (!this.withdrawsServiceStep(handler)) return false;
    const remaining = this.listOnHost(handler).filter((one) => isEnabledObject(one.after));
    return this.withdrawsServiceStep(handler, remaining.map(toStep));
  }
}

/** Checks whether a stored step and a stored handler act on the same host as the same user. */
function hasSameLogin(step: Change, handler: Change): boolean {
  const hasSameSetting = (name: string): boolean =>
    getPath(step.before, at("ssh", name))?.data === getPath(handler.before, at("ssh", name))?.data;
  return getHost(step) === getHost(handler) && ["user", "become", "become_user"].every(hasSameSetting);
}

/** Returns the host of a change. */
export const getHost = memoize((change: Change) => findDeclaredRoute(change.type, getHandlerObject(change)));

const listWithdrawnClaims = memoize((change: Change) =>
  isEnabledObject(change.after) ? [] : toRemoval(change).stored,
);

const toStep = memoize((change: Change) => toModelStep(change));

/** Returns the service of a handler and its action, or undefined for any other change. */
export function getRestart(change: Change) {
  const kind = kinds.get(change.type);
  // The condition is missing while the name of the service is unknown.
  if (kind?.role !== "action" || getFinalRunNeed(change) === undefined) return undefined;
  return kind.restarts?.(toObjectRequest(kind, plainObject(getHandlerObject(change))));
}
