/** @module Applies the causes of removals, `on_host_removed = "forget"` and a module's `on_remove` when Conn3x runs OpenTofu or Terraform. */

import { grantsAccess, keepObject, type Provider, providerSchema } from "../../../core/index.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { once } from "../../../values/memoize.ts";
import { isNull, type Value } from "../../../values/value.ts";
import { valueKey } from "../../../values/value-lookup-key.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { getInstanceSubject } from "../../evaluate/resources/instance-identity.ts";
import { createLoginLookup } from "../../plan/ssh-settings-lookup.ts";
import { createStepRemovalTest } from "../../plan/stored/removal-cause.ts";
import {
  findForgottenInstances,
  findRetainedInstances,
  overridesDecision,
  type StoredInstance,
} from "../../plan/stored/retained-instances.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
import type { ProviderSideChannel } from "../provider/provider-side-channel.ts";
import { createMoveResolver } from "./instance-ssh-settings.ts";
import type { EngineStateInstance } from "./state-instances.ts";

/**
 * Wraps a provider so that it receives the cause of each removal. It then neither reads the objects of forgotten hosts nor
 * checks their removal, and revokes access only for a removed step.
 */
export function withRemovalCauses(
  provider: Provider,
  stored: Promise<readonly EngineStateInstance[]>,
  getLoaded: () => LoadedConfiguration,
  { forgetsHosts, isDestroy }: { readonly forgetsHosts: boolean; readonly isDestroy: boolean },
): Provider {
  const getInstances = once(async () => describeStoredInstances(provider, await stored, getLoaded()));
  const getForgotten = once(async () =>
    toKeys(forgetsHosts ? findForgottenInstances(getLoaded(), await getInstances(), (one) => one) : []),
  );
  const getRemovedSteps = once(async () =>
    toKeys((await getInstances()).filter(createStepRemovalTest(getLoaded()))),
  );
  const has = (keys: ReadonlySet<string>, type: string, object: Value): boolean =>
    keys.size > 0 && keys.has(toKey(type, object));
  return {
    ...provider,
    readResource: async (request) =>
      forgetsHosts && has(await getForgotten(), request.type, request.current)
        ? { state: request.current, private: request.private, diagnostics: [] }
        : provider.readResource(request),
    async planResource(request) {
      const { type, prior, config } = request;
      if (!isNull(config)) return provider.planResource(request);
      if (has(await getForgotten(), type, prior)) return provider.planResource({ ...request, forgets: true });
      const isRemovedStep =
        !isDestroy && grantsAccess(type, prior) && has(await getRemovedSteps(), type, prior);
      return provider.planResource({
        ...request,
        keepsAccess: isRemovedStep ? false : isDestroy || undefined,
      });
    },
  };
}

function describeStoredInstances(
  provider: Provider,
  stored: readonly EngineStateInstance[],
  loaded: LoadedConfiguration,
): readonly (StoredInstance & { readonly type: string })[] {
  const logins = createLoginLookup(loaded);
  const getCurrentAddress = createMoveResolver(stored, loaded);
  return stored.flatMap((one) => {
    if (!provider.schema.resources.has(one.type)) return [];
    const { value: object } = provider.upgradeState(one.type, one.schemaVersion, one.attributes);
    if (object === undefined) return [];
    const { resource, key } = getCurrentAddress(one);
    const subject = getInstanceSubject(loaded.resources.get(resource)?.resource, resource, key);
    return [
      { type: one.type, object, subject, isConfigured: logins.forInstance(resource, key) !== undefined },
    ];
  });
}

const toKeys = (
  instances: Iterable<{ readonly type: string; readonly object: Value }>,
): ReadonlySet<string> => new Set([...instances].map(({ type, object }) => toKey(type, object)));

const toKey = (type: string, object: Value): string => `${type} ${valueKey(object)}`;

/**
 * Marks the deletions that must not touch their host, and instructs the provider to skip them.
 *
 * @param fullPlan the plan without filters such as `-step`, which shows the instances that the configuration keeps
 */
export function keepRetainedObjects(
  plan: Plan,
  loaded: LoadedConfiguration,
  log: ProviderSideChannel,
  fullPlan = plan,
): Plan {
  const isDeleted = ({ decision }: PlannedChange) => decision.action === "delete";
  const isOwn = ({ type }: PlannedChange) => providerSchema.resources.has(type);
  const own = plan.changes.filter(isOwn);
  if (!own.some(isDeleted)) return plan;
  const retained = findRetainedInstances(
    loaded,
    own.filter(({ before }) => !isNull(before)),
    (change) => ({
      subject: change,
      object: unmarkDeep(change.before).value,
      isConfigured: !isDeleted(change),
      reason: isDeleted(change) ? change.decision.reasons[0] : undefined,
    }),
    fullPlan.changes
      .filter((change) => isOwn(change) && !isDeleted(change))
      .map((change) => ({ subject: change, object: unmarkDeep(change.after).value })),
  );
  const changes = plan.changes.map((change): PlannedChange => {
    const keeps = retained.get(change);
    if (keeps === undefined || !overridesDecision(keeps, change.decision)) return change;
    log.keep(change.type, unmarkDeep(change.before).value, keeps);
    return { ...change, decision: keepObject(change, keeps) };
  });
  return { ...plan, changes };
}
