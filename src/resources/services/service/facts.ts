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

export const serviceFacts: FactQuery<ServiceFacts, string, { readonly name: string }> = {
  subject: ({ name }) => name,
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
    return init
      .parse(text.slice(end + 1), units)
      .map((facts, i) => withRealNames({ state: "present", facts }, findRealName(units[i]!, facts)));
  },
};

const findRealName = (unit: string, { id }: ServiceFacts): RealNames | undefined =>
  id === undefined || runningServiceKey(id) === runningServiceKey(unit) ? undefined : { [unit]: id };

/**
 * Returns the observed `running`, `enabled` and `masked` values of a service.
 *
 * A service that does not exist is neither running nor enabled. An idle oneshot unit counts as running if the settings
 * require that, because the step already started it and systemd may have no record of the run.
 */
export const observeService = (
  { running, idle, enabled, masked }: ServiceFacts,
  settings: { readonly running: boolean | null },
) => ({
  running: running || (idle === true && settings.running === true),
  enabled,
  masked,
});
