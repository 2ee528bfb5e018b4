/**
 * @module Corrects the prior state of an instance if it does not describe the machine in the configuration.
 *
 * OpenTofu refreshes an instance with its stored login, but applies it with the configured one. It also plans each
 * changed instance again during the apply, when another resource may have replaced the machine. It repeats that plan
 * in the process that applies the instance, so the correction is kept in memory.
 */

import { getSshBlock, hasEndpointChanged, mayBeClone } from "../../host/login/index.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import { isNull } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { hostError, hostWarning } from "../hosts/host-diagnostics.ts";
import type { PlanRequest } from "../provider.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";
import { machineChangedWarning, readResource } from "../read/read-resource.ts";
import { isAnotherMachine } from "../stored/machine-id.ts";
import { decodePrivate } from "../stored/private-data.ts";
import type { PriorCorrection } from "./prior-correction.ts";

/**
 * Reads the configured machine if the refresh could not log in or used another address, and identifies it if this
 * is the plan during the apply.
 * @param request a request with a prior state and a configuration. Its `login` is the login that the refresh used.
 * @returns undefined if the prior state is correct, or if the address has changed without `host_id`, which the apply handles
 */
export async function correctPrior(
  context: ProviderContext,
  { type, prior, config, priorPrivate, login = getSshBlock(prior) }: PlanRequest,
): Promise<PriorCorrection | undefined> {
  const kind = context.kinds.get(type)!;
  if (context.engine === "embedded" || kind.role === "action" || wasSkipped(getFields(prior)))
    return undefined;
  const data = decodePrivate(kind.schema, priorPrivate);
  const configured = getSshBlock(config);
  if (configured === undefined || mayBeClone(getSshBlock(prior), configured, data.readAt)) return undefined;
  const session = findSession(context, configured);
  if (session === undefined) return undefined;
  const isUnread = data.unread && (login === undefined || !valuesEqual(login, configured));
  if (isUnread || hasEndpointChanged(getSshBlock(prior), configured, data.readAt)) {
    const read = await readResource(
      context,
      { type, current: prior, private: priorPrivate, login: configured },
      "again",
    );
    const { diagnostics } = read;
    if (read.unread) return { diagnostics };
    if (isNull(read.state)) return { isMissing: true, diagnostics };
    return isUnread ? { refreshed: read, diagnostics } : undefined;
  }
  // Only the apply plans without a refresh, apart from `-refresh=false`.
  if (context.walk.applyPhase === "no") return undefined;
  let failure = await context.machines.findConnectionFailure(session);
  // The lost connection may have been to a machine that has since been replaced.
  if (failure?.code === "lost") failure = await context.machines.findConnectionFailure(session);
  if (failure !== undefined)
    return {
      diagnostics: [],
      unverified: context.walk.applyPhase === "yes" ? hostError(failure) : hostWarning(failure),
    };
  return isAnotherMachine(data.machine, await context.machines.getId(session), false)
    ? { isMissing: true, diagnostics: [machineChangedWarning(session)] }
    : undefined;
}
