/**
 * @module Defines the result of checking a planned change against the host, and helpers shared by the create, update
 * and destroy checks.
 */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { FailureCause } from "../../diagnostics/failure-cause.ts";
import { getRoute } from "../../host/login/index.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import type { ReadResult, RealNames } from "../../resources/framework/fact-query.ts";
import { toPlanRequest, withDefaults } from "../../resources/framework/hook-requests.ts";
import type { HostCheck } from "../../resources/framework/host-check.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import type { LocalFiles } from "../../resources/framework/local-file.ts";
import type { PlanContext, PlannedRemovals, SideEffects } from "../../resources/framework/plan-context.ts";
import type { Decision } from "../../revision/plan-decision.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { Value } from "../../values/value.ts";
import type { DeferredError } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";

/** The result of checking a planned change against the host at plan time. */
export interface PlanCheckResult {
  readonly diagnostics: readonly Diagnostic[];
  /** Whether the object to be created already exists on the host, or undefined if that is unknown. */
  readonly existedBefore?: boolean;
  readonly found?: NonNullable<Decision["found"]>;
  readonly isStock?: true;
  readonly existing?: NonNullable<Decision["existing"]>;
  readonly contents?: Decision["contents"];
  readonly fileDiffs?: Decision["fileDiffs"];
  readonly removing?: NonNullable<Decision["removing"]>;
  /** The planned object, including values that became known by reading the host. */
  readonly planned?: Value;
  /** The side effects that the change has on other objects. */
  readonly besides?: SideEffects;
  /** The lines that state which content a removal keeps or loses. */
  readonly removalNotes?: readonly string[];
  /** See `RemovalHooks.findSuccessors`. */
  readonly successors?: readonly string[] | undefined;
  /** Set if the host shows that the removed object must stay. */
  readonly keeps?: Decision["keeps"];
  /** Set if the host or the other steps show that a file only loses its grants. */
  readonly revokes?: "grants";
  readonly leavesAccess?: Decision["leavesAccess"];
  /** The data that was read from the host about this resource. Undefined if nothing was read. */
  readonly facts?: unknown;
  /** Whether the checked removal needs no operation on the host as it is now. */
  readonly needsNoOperation?: boolean;
  readonly forecast?: Decision["forecast"];
  readonly reach?: Decision["reach"];
  readonly covers?: Decision["covers"];
  readonly deferredErrors?: readonly DeferredError[];
  /** See `PlanResponse.removalErrors`. */
  readonly removalErrors?: readonly Diagnostic[];
  /** Whether the host was unreachable. */
  readonly unseen?: boolean;
  /** The canonical names that the host reported, such as `/run/x` for `/var/run/x`. See {@link ReadResult}. */
  readonly realNames?: RealNames;
  /** The cause for which the object could not be read. */
  readonly readFailure?: FailureCause | undefined;
}

export const emptyCheckResult: PlanCheckResult = { diagnostics: [] };

/** Returns the side effects of a planned change, such as dependent packages that would also be removed. */
export function getSideEffects(
  kind: StepKind,
  found: ReadResult<unknown>,
  object: PlainObject,
  removals: PlannedRemovals,
  {
    changes = [],
    prior,
    localFiles,
  }: Pick<PlanContext, "changes" | "prior"> & { localFiles?: LocalFiles } = {},
): Pick<PlanCheckResult, "besides"> {
  if (found.state !== "present") return {};
  const besides = kind.plan?.sideEffects?.({
    ...toPlanRequest(kind, object),
    facts: found.facts,
    removals,
    changes,
    localFiles,
    prior: prior && withDefaults(kind, prior),
  });
  if (besides === undefined) return {};
  const isEmpty = besides.text.length === 0 && !besides.removes && !besides.keepsVersions;
  return isEmpty ? {} : { besides: { removes: [], ...besides } };
}

/**
 * Builds the context that plan-time checks receive, such as the other changes planned on the host. Call it after
 * reading the host, because the login details are not available before then.
 */
export function getRunContext(
  { plannedChanges }: ProviderContext,
  session: ReadOnlySession,
): Pick<PlanContext, "plannedClaims" | "login"> {
  const plannedClaims = plannedChanges.on(getRoute(session)).changes.listClaims;
  const current = session.access.current();
  if (current === undefined) return { plannedClaims };
  const { become, becomeMethod, becomePassword, becomeUser } = session.login;
  const usesSudo = become && becomeMethod === "sudo" && current.user !== "root";
  return {
    plannedClaims,
    login: {
      ...current,
      ...(usesSudo && { sudo: { hasPassword: becomePassword !== undefined, user: becomeUser } }),
    },
  };
}

/**
 * Runs a kind's `plan.checkRelated` hook. An apply does not repeat it, because it only reports warnings.
 * @throws HostError if the host cannot be queried
 */
export async function checkRelatedToStep(
  {
    context,
    session,
    kind,
  }: { readonly context: ProviderContext; readonly session: ReadOnlySession; readonly kind: StepKind },
  object: PlainObject,
  found: ReadResult<unknown>,
  prior?: PlainObject,
): Promise<readonly Diagnostic[]> {
  if (found.state !== "present" || context.walk.applyPhase === "yes") return [];
  const look = kind.plan?.checkRelated?.({
    ...toPlanRequest(kind, object),
    facts: found.facts,
    prior: prior && withDefaults(kind, prior),
  });
  return look === undefined ? [] : checkRelatedObject(context, session, look);
}

/**
 * Runs a plan-time check on a related object, such as the service that a handler restarts.
 * @throws HostError if the host cannot be queried
 */
export async function checkRelatedObject(
  { facts, plannedChanges }: Pick<ProviderContext, "facts" | "plannedChanges">,
  session: ReadOnlySession,
  { kind, object, evaluate, claims }: HostCheck,
): Promise<readonly Diagnostic[]> {
  if (claims) plannedChanges.on(getRoute(session)).changes.addClaims(() => claims);
  const found = await facts.read(session, kind, object, "plan_check");
  // Instances are planned concurrently, so the other instances have recorded their claims by the time the read
  // returns.
  return evaluate(found, plannedChanges.on(getRoute(session)).changes.listClaims);
}
