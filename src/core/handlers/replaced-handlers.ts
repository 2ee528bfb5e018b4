/**
 * @module Tracks the handlers that an external engine has deleted in order to replace them. It does so before their steps, so
 * these handlers are pending until it creates them again (rule C17).
 */

import { getRoute, getSshBlock } from "../../host/login/index.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import type { Route } from "../../values/host-identifiers.ts";
import { memoize } from "../../values/memoize.ts";
import { isNull, type Value } from "../../values/value.ts";
import type { EngineWalk } from "../host-lifecycle/engine-walk.ts";
import { getRestoreName } from "../objects/restorable-step.ts";
import type { ApplyRequest } from "../provider.ts";
import { findSession, type ProviderContext, withoutConnecting } from "../provider-context.ts";
import { decodePlanned } from "../stored/planned-private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";

type ReplacedHandler = Pick<ApplyRequest, "type" | "prior">;

const getRecords = memoize((_: EngineWalk) => new Map<Route, ReplacedHandler[]>());

const identify = (handler: Value): unknown => getRestoreName(handler) ?? plainObject(handler).id;

/** Records that the apply deletes a handler to replace it, or that it creates one. */
export function recordReplacement(context: ProviderContext, request: ApplyRequest): void {
  const { type, prior, planned, plannedPrivate } = request;
  const ssh = getSshBlock(isNull(planned) ? prior : planned);
  const session = withoutConnecting(context, () => findSession(context, ssh));
  if (session === undefined) return;
  const replaced = getRecords(context.walk).getOrInsert(getRoute(session), []);
  const { creating, isTriggered } = decodePlanned(plannedPrivate);
  if (isNull(planned) && (creating !== undefined || isTriggered)) replaced.push({ type, prior });
  if (!isNull(prior)) return;
  const index = replaced.findIndex((one) => one.type === type && identify(one.prior) === identify(planned));
  if (index >= 0) replaced.splice(index, 1);
}

/** Returns the handlers on a host that the apply has deleted, and has yet to create again. */
export const listReplacedHandlers = (
  { walk }: ProviderContext,
  session: ReadOnlySession,
): readonly ReplacedHandler[] => getRecords(walk).get(getRoute(session)) ?? [];
