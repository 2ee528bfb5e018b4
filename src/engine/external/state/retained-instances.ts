/** @module Applies `on_host_removed = "forget"` and a module's `on_remove` when Conn3x runs OpenTofu or Terraform. */

import { keepObject, type Provider, providerSchema } from "../../../core/index.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { isNull, type Value } from "../../../values/value.ts";
import { valueKey } from "../../../values/value-lookup-key.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { getInstanceSubject } from "../../evaluate/resources/instance-identity.ts";
import { createLoginLookup } from "../../plan/ssh-settings-lookup.ts";
import {
  findForgottenInstances,
  findRetainedInstances,
  overridesDecision,
} from "../../plan/stored/retained-instances.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
import type { ProviderSideChannel } from "../provider/provider-side-channel.ts";
import { createMoveResolver } from "./instance-ssh-settings.ts";
import type { EngineStateInstance } from "./state-instances.ts";

/** Wraps a provider so that it neither reads the objects of forgotten hosts nor checks their removal. */
export function withoutForgottenHosts(
  provider: Provider,
  stored: Promise<readonly EngineStateInstance[]>,
  loaded: LoadedConfiguration,
): Provider {
  let keys: Promise<ReadonlySet<string>> | undefined;
  const isForgotten = async (type: string, object: Value): Promise<boolean> => {
    keys ??= stored.then((instances) => listForgottenObjects(provider, instances, loaded));
    const forgotten = await keys;
    return forgotten.size > 0 && forgotten.has(toKey(type, object));
  };
  return {
    ...provider,
    readResource: async (request) =>
      (await isForgotten(request.type, request.current))
        ? { state: request.current, private: request.private, diagnostics: [] }
        : provider.readResource(request),
    planResource: async (request) =>
      provider.planResource(
        isNull(request.config) && (await isForgotten(request.type, request.prior))
          ? { ...request, forgets: true }
          : request,
      ),
  };
}

function listForgottenObjects(
  provider: Provider,
  stored: readonly EngineStateInstance[],
  loaded: LoadedConfiguration,
): ReadonlySet<string> {
  const logins = createLoginLookup(loaded);
  const getCurrentAddress = createMoveResolver(stored, loaded);
  const instances = stored.flatMap((one) => {
    if (!provider.schema.resources.has(one.type)) return [];
    const { value: object } = provider.upgradeState(one.type, one.schemaVersion, one.attributes);
    if (object === undefined) return [];
    const { resource, key } = getCurrentAddress(one);
    const subject = getInstanceSubject(loaded.resources.get(resource)?.resource, resource, key);
    return [
      { type: one.type, object, subject, isConfigured: logins.forInstance(resource, key) !== undefined },
    ];
  });
  const forgotten = findForgottenInstances(loaded, instances, (one) => one);
  return new Set([...forgotten].map(({ type, object }) => toKey(type, object)));
}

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
