/** @module Warns that a socket, timer or path unit can start a stopped service again, as `systemctl stop` does. */
import {
  type Diagnostic,
  getUnitKey,
  type Operation,
  type PlanContext,
  type Planned,
  propertyKey,
  quickScript,
  type Script,
  script,
  warningAt,
} from "../../framework/index.ts";
import type { ServiceFacts } from "./init-system.ts";
import type { ServiceSettings } from "./schema.ts";
import { withActions } from "./unit-actions.ts";
import { qualifyName } from "./user-scope.ts";

type StoppedService = Partial<Pick<Planned<ServiceSettings>, "running" | "masked">> & {
  readonly name: string;
  readonly isRemoval?: boolean;
};

const summary = "Stopped service can be started again";
const explanation =
  "is active and can start the service again. Stop and disable that unit in an earlier service step.";

/** Returns the units that could undo `running = false`. Nothing can start a masked service. */
export const listTriggers = (desired: StoppedService, facts: ServiceFacts): readonly string[] =>
  desired.running !== false || desired.isRemoval || (desired.masked ?? facts.masked) === true
    ? []
    : (facts.triggers ?? []);

/** Returns a script that prints `UNIT SUFFIX` for each active unit. */
export const printActiveUnits = (units: readonly string[], suffix = "is active"): Script =>
  script`for unit in ${units}; do if systemctl is-active --quiet -- "$unit"; then printf '%s %s\n' "$unit" ${suffix}; fi; done`;

/** Returns the operations that warn after a service has been stopped. */
export function reportActiveTriggers(desired: StoppedService, facts: ServiceFacts): readonly Operation[] {
  const units = listTriggers(desired, facts);
  const report = script`${printActiveUnits(units, explanation)} >&2`;
  return units.length === 0
    ? []
    : [
        withActions(quickScript(`check the triggers of ${desired.name}`, report, { warns: summary }), {
          verb: "report",
        }),
      ];
}

/** Returns the plan's warnings for a service that is already stopped, so that the apply has no operation that could warn. */
export function warnOfActiveTriggers(
  { activeTriggers = [], user }: ServiceFacts,
  context: PlanContext | undefined,
): readonly Diagnostic[] {
  if (!context?.isConfigured?.("running")) return [];
  const isStoppedEarlier = (unit: string) => {
    const [object, property] = propertyKey(
      [getUnitKey(qualifyName(unit, { user_scope: user?.name ?? null }))],
      "running",
    );
    return context
      .plannedClaims?.("unit")
      .some(({ key, value }) => key[0] === object && key[1] === property && value === "false");
  };
  return activeTriggers
    .filter((unit) => !isStoppedEarlier(unit))
    .map((unit) => warningAt("running", "service-trigger-active", summary, `${unit} ${explanation}`));
}
