/** @module Finds the targets to leave out of the members with several hosts in `run_on` and `on_unreachable = "skip"`. */
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import { getEarlyScopes } from "../evaluate/names/early-scopes.ts";
import { expandResource, listInstanceKeys } from "../evaluate/resources/instance-expansion.ts";
import { getInstanceSubject, getTarget } from "../evaluate/resources/instance-identity.ts";
import { createSelection } from "../select/selection.ts";
import type { DownTarget, RunFilterOptions } from "../select/selection-options.ts";

/** Checks whether the machine that an instance logs in to is down. `target` is its name in `run_on`. */
type TargetTest = (instance: {
  readonly resource: string;
  readonly key: string;
  readonly target: string;
}) => Promise<boolean>;

/**
 * Returns the targets that are down, for each selected member that may skip them. The last targets of a host are not
 * skipped, so that the member fails instead of having no effect.
 */
export async function findDownTargets(
  loaded: LoadedConfiguration,
  names: RunFilterOptions,
  isDown: TargetTest,
): Promise<readonly DownTarget[]> {
  const members = [...loaded.resources.values()].filter(({ resource }) => resource.origin?.skipsDownTargets);
  if (members.length === 0) return [];
  const selection = createSelection(names, loaded, { resources: new Map() }, "normal");
  const scopes = getEarlyScopes(loaded.evalContext);
  const found = members.map(async ({ resource, module }) => {
    const { address } = resource;
    const { expansion } = expandResource(resource, scopes.scope({}, undefined, module));
    const instances = (expansion === undefined ? [] : listInstanceKeys(expansion)).flatMap((key) => {
      const subject = getInstanceSubject(resource, address, key, expansion);
      if (!selection.includes(address, subject)) return [];
      const origin = subject.isShared ? undefined : subject.host;
      return { resource: address, key: String(key), target: getTarget(subject)!, origin };
    });
    const tests = [...Map.groupBy(instances, ({ target }) => target)].map(async ([target, [first]]) =>
      (await isDown(first!)) ? [target] : [],
    );
    const down = new Set((await Promise.all(tests)).flat());
    const needed = [...Map.groupBy(instances, ({ origin }) => origin).values()]
      .filter((own) => own.every(({ target }) => down.has(target)))
      .flatMap((own) => own.map(({ target }) => target));
    return [...down.difference(new Set(needed))].map((target) => ({ resource: address, target }));
  });
  return (await Promise.all(found)).flat();
}
