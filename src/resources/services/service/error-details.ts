/** @module Reads the properties of a service that only its errors and warnings need. */

import {
  type CommandResponse,
  isPlanRead,
  type Planned,
  type Probe,
  type ReadPurpose,
} from "../../framework/index.ts";
import { listTriggers, printActiveUnits } from "./active-triggers.ts";
import { isAlias } from "./facts.ts";
import type { ServiceFacts } from "./init-system.ts";
import { initSystems } from "./init-systems.ts";
import type { ServiceSettings } from "./schema.ts";
import { isDown } from "./start-failure-reason.ts";
import { parseStoredRules, queryStoredRules, storedRulesSection } from "./stored-rules.ts";
import { probeInScope } from "./user-scope.ts";

interface ErrorDetailsRequest {
  readonly facts: ServiceFacts;
  readonly settings: Pick<Planned<ServiceSettings>, "name" | "running" | "enabled"> &
    Partial<Pick<Planned<ServiceSettings>, "masked">>;
  readonly purpose: ReadPurpose;
}

/**
 * An extra query that gathers details for error messages. If a service died after the apply, it reads the exit status
 * and logs. If a unit cannot be enabled, it reads the unit's `Also=` setting. Before an alias is disabled or
 * masked, it checks whether the alias is a link in `/etc`. Before a firewall is started, it reads the stored rules. For a
 * service that must stay stopped, it reads which of its triggers are active.
 */
export const errorDetails = {
  buildProbe: (request: ErrorDetailsRequest) => probeInScope(request.facts.user, selectProbe(request)),
  parse({
    response,
    facts,
  }: {
    readonly response: CommandResponse;
    readonly facts: ServiceFacts;
  }): ServiceFacts {
    const text = response.stdout.toString("utf8");
    if (text.includes(storedRulesSection))
      return { ...facts, storedRules: parseStoredRules(response.stdout) };
    // The last-run query returns properties, whereas the `Also=` query returns a list of unit names.
    if (/^ExecMainCode=|^ConditionResult=/m.test(text)) return { ...facts, lastRun: text };
    if (text.startsWith("alias\n")) return { ...facts, isLocalAlias: true };
    if (text.endsWith(" is active\n")) return { ...facts, activeTriggers: text.match(/^\S+/gm)! };
    return { ...facts, also: text.split(/\s+/).filter((name) => name !== "") };
  },
};

function selectProbe({ facts, settings, purpose }: ErrorDetailsRequest): Probe | undefined {
  const { init, enabled, canEnable, fileState } = facts;
  const system = initSystems.find(({ name }) => name === init);
  if (purpose === "verify" && isDown(facts, settings)) {
    const script = system?.queryLastRun?.(settings.name);
    return script && { type: "script", script, hidesResponse: true };
  }
  if (!isPlanRead(purpose) && purpose !== "act") return undefined;
  const rules = isPlanRead(purpose) && queryStoredRules(settings, facts);
  if (rules) return rules;
  const disables = settings.enabled === false && enabled;
  const masks = settings.masked === true && !facts.masked;
  if ((disables || masks) && isAlias(settings.name, facts)) {
    const script = system?.queryAlias?.(settings.name);
    return script && { type: "script", script };
  }
  const triggers = isPlanRead(purpose) && !facts.running ? listTriggers(settings, facts) : [];
  if (triggers.length > 0) return { type: "script", script: printActiveUnits(triggers) };
  if (settings.enabled !== true || enabled || canEnable || fileState !== "indirect") return undefined;
  const script = system?.queryAlso?.(settings.name);
  return script === undefined ? undefined : { type: "script", script };
}
