/** @module Reads the state of services from the host's init system. */
import {
  type FactQuery,
  lines,
  type RealNames,
  ResponseError,
  runningServiceKey,
  script,
  tidy,
  withRealNames,
} from "../../framework/index.ts";
import type { ServiceFacts } from "./init-system.ts";
import { initSystems, withInitSystem } from "./init-systems.ts";
import { qualifyName, type Scope } from "./user-scope.ts";
import { withUserScope } from "./user-units-query.ts";

const systemServiceFacts: FactQuery<ServiceFacts, string, Scope & { readonly name: string }> = {
  subject: (settings) => qualifyName(settings.name, settings),
  buildScript: (units) =>
    tidy(
      withInitSystem(
        Object.fromEntries(
          initSystems.map((init) => [init.name, lines([script`echo ${init.name}`, init.query(units)])]),
        ),
      ),
    ),
  parse(stdout, units) {
    const text = stdout.toString("utf8");
    const end = text.indexOf("\n");
    const init = initSystems.find(({ name }) => name === text.slice(0, Math.max(end, 0)));
    if (init === undefined)
      throw new ResponseError("could not be read: the host did not report its init system");
    return init.parse(text.slice(end + 1), units).map((facts, i) => toResult(units[i]!, facts));
  },
};

export const serviceFacts = withUserScope(systemServiceFacts, (unit) => ({
  units: [unit],
  combine: ([facts]) => toResult(unit, facts!),
}));

const toResult = (unit: string, facts: ServiceFacts) =>
  withRealNames({ state: "present", facts }, findRealName(unit, facts));

/** Returns whether a name is an alias of the unit that the facts describe. */
export const isAlias = (unit: string, facts: ServiceFacts): boolean =>
  findRealName(unit, facts) !== undefined;

const findRealName = (unit: string, { id }: ServiceFacts): RealNames | undefined =>
  id === undefined || runningServiceKey(id) === runningServiceKey(unit) ? undefined : { [unit]: id };

/**
 * Returns the `running`, `enabled` and `masked` values to report for a service. A service that does not exist is
 * neither running nor enabled.
 *
 * A oneshot unit exits after it has run, and systemd may forget that it ran. To avoid a permanent diff, an inactive
 * oneshot unit that has not failed satisfies `running = true`. A static unit satisfies `enabled = true`, as it does for
 * `systemctl is-enabled`. The unit of a user only does so with lingering, without which it does not start at boot.
 * A service that waits for its automatic restart satisfies neither value of `running`.
 *
 * @param isEnabledSet whether the value of `enabled` is configured, as opposed to read from the host
 */
export const observeService = (
  { running, idle, awaitsRestart, enabled, masked, fileState, user }: ServiceFacts,
  settings: { readonly running: boolean | null; readonly enabled?: boolean | null },
  isEnabledSet = true,
) => ({
  running:
    running ||
    (idle === true && settings.running === true) ||
    (awaitsRestart === true && settings.running === false),
  enabled:
    (enabled || (fileState === "static" && settings.enabled === true)) &&
    !(user?.lingers === false && isEnabledSet && settings.enabled === true),
  masked,
});
