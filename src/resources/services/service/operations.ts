/** @module Checks whether a service can reach its desired state, and builds the operations that change it. */

import {
  at,
  type Diagnostic,
  errorDiagnostic,
  findServicesByUnit,
  lines,
  type Operation,
  type Planned,
  type RequiredStart,
  reloadOwnRules,
  runningServiceKey,
  type Script,
  type ScriptOperation,
  slowScript,
  suggestName,
} from "../../framework/index.ts";
import { reportActiveTriggers } from "./active-triggers.ts";
import type { InitSystem, ServiceFacts } from "./init-system.ts";
import { initSystems } from "./init-systems.ts";
import type { ServiceSettings } from "./schema.ts";
import { type UnitAction, withActions } from "./unit-actions.ts";
import { enableLingering, qualifyName, runInScope } from "./user-scope.ts";

/** The state that a step declares for a service. A null setting is not managed. */
export type DesiredServiceState = Pick<
  Planned<ServiceSettings>,
  "name" | "running" | "enabled" | "masked"
> & {
  /** Whether the step is being removed, so that it does not have to find the service again. */
  readonly isRemoval?: boolean;
  readonly rollback_timeout?: unknown;
};

type PriorServiceState = { readonly running: boolean | null } | undefined;

/** Describes why a service cannot reach its desired state, for example because it is masked. */
interface ServicePreconditionError {
  readonly attribute: string;
  readonly code: string;
  readonly summary: string;
  readonly detail: string;
}

/** Returns the error detail for a service that does not exist, including a similar name if the host has one. */
export const describeMissingService = (name: string, { similar, user, init }: ServiceFacts): string =>
  `The service ${name} does not exist ${user ? `for the user ${user.name}` : "on the host"}.${similar === undefined ? "" : ` ${suggestName(similar)}`} Check the name with "systemctl ${user ? "--user " : ""}list-unit-files", or install the service in an earlier step.${init === "systemd" && !user && !similar ? " For the unit of a user, set user_scope." : ""}`;

function findPreconditionError(
  desired: DesiredServiceState,
  facts: ServiceFacts,
): ServicePreconditionError | undefined {
  const { name } = desired;
  if (!facts.exists && (desired.running === true || desired.enabled === true)) {
    return {
      attribute: "name",
      code: "service-not-found",
      summary: "Service not found",
      detail: describeMissingService(name, facts),
    };
  }
  // A mask does not stop a service, and a planned value may only have been read from the host.
  const starts = desired.running === true && !facts.running;
  const enables = desired.enabled === true && !facts.enabled;
  const isBlockedByMask =
    desired.masked === true
      ? starts || enables
      : facts.masked && desired.masked !== false && (desired.running === true || desired.enabled === true);
  if (isBlockedByMask) {
    return {
      attribute: desired.running === true ? "running" : "enabled",
      code: "service-masked",
      summary: "Service is masked",
      detail: `${name} is masked on the host, so it cannot be started or enabled. Set masked = false in a service step, or remove "running" and "enabled".`,
    };
  }
  if (facts.maskedUntilBoot === true && (starts || enables)) {
    return {
      attribute: starts ? "running" : "enabled",
      code: "service-runtime-masked",
      summary: "Service is masked until the next boot",
      detail: `${name} is masked until the next boot, so it cannot be started or enabled. Run "systemctl unmask --runtime ${name}" on the host, or remove "running" and "enabled".`,
    };
  }
  if (enables && !facts.canEnable && facts.fileState !== "static") {
    return {
      attribute: "enabled",
      code: "service-enable-unsupported",
      summary: "Service cannot be enabled",
      detail: `${name} cannot be enabled because ${explainCannotEnable(facts)}. Remove "enabled" from this step.`,
    };
  }
  if (desired.masked === true && facts.isLocalAlias === true) {
    return {
      attribute: "name",
      code: "service-masking-unsupported",
      summary: "Service masking is not supported",
      detail: `${name} is an alias of ${facts.id}, and systemd does not replace its link in /etc/systemd/system with a mask. To mask only the alias, delete that link on the host first. To prevent every start of ${facts.id}, use that name instead.`,
    };
  }
  if (desired.enabled === false && facts.isLocalAlias === true && desired.isRemoval !== true) {
    return {
      attribute: "name",
      code: "service-alias-not-disableable",
      summary: "Service cannot be disabled through an alias",
      detail: `${name} is an alias of ${facts.id}. Disabling the service deletes the alias, so this step could no longer find the service. Set name = "${facts.id}".`,
    };
  }
  if (desired.masked === true && getInitSystem(facts).mask === undefined) {
    return {
      attribute: "masked",
      code: "service-masking-unsupported",
      summary: "Service masking is not supported",
      detail: `The host's init system is ${facts.init}, but only systemd can mask services. Set enabled = false instead.`,
    };
  }
  return undefined;
}

/** Explains why a unit cannot be enabled, based on its `UnitFileState`. See "is-enabled" in systemctl(1). */
function explainCannotEnable({ fileState, also = [] }: ServiceFacts): string {
  switch (fileState) {
    case "indirect":
      return also.length === 0
        ? "its [Install] section contains only `Also=`. Enable the units listed there instead"
        : `its [Install] section only refers to other units. Enable ${also.join(" and ")} instead`;
    case "generated":
      return "it is a generated unit, and its source file (such as /etc/fstab) determines when it starts";
    case "transient":
      return "it is a transient unit, which exists only until it stops";
    case "alias":
      return "it is an alias of another unit. Enable that unit instead";
    default:
      return "it has no [Install] section, or is started on demand by other units";
  }
}

/** Returns an error if the service cannot be brought into the desired state. */
export function checkService(desired: DesiredServiceState, facts: ServiceFacts): readonly Diagnostic[] {
  const problem = findPreconditionError(desired, facts);
  if (problem === undefined) return [];
  return [
    errorDiagnostic(problem.code, problem.summary, problem.detail, { attribute: at(problem.attribute) }),
  ];
}

const getInitSystem = ({ init }: ServiceFacts): InitSystem => initSystems.find(({ name }) => name === init)!;

/**
 * Returns the operations that start, stop, enable, disable, mask or unmask a service. Call {@link checkService} first.
 *
 * @param mustRun whether the configuration starts or enables the service, for which the manager of a user must run
 */
export const changeService = (
  desired: DesiredServiceState,
  facts: ServiceFacts,
  prior?: PriorServiceState,
  mustRun = desired.running === true || desired.enabled === true,
): readonly Operation[] => [
  ...(mustRun ? enableLingering(facts) : []),
  ...runInScope(facts.user?.name, listChanges(desired, facts, prior)),
  ...(facts.id === "nftables.service" && !facts.isOffline && desired.running === !facts.running
    ? [slowScript("load the firewall rules after the change of the service nftables", reloadOwnRules)]
    : []),
];

function listChanges(
  desired: DesiredServiceState,
  facts: ServiceFacts,
  prior: PriorServiceState,
): readonly Operation[] {
  const { name } = desired;
  const system = getInitSystem(facts);
  const operations: Operation[] = [];
  const differs = (setting: "running" | "enabled" | "masked") =>
    desired[setting] !== null && desired[setting] !== facts[setting];
  const unit = facts.id ?? name;
  const start: UnitAction = { verb: "start", unit, mayHaveFailed: facts.neverStarted !== true };
  const add = (
    verb: "start" | "stop" | "enable" | "disable" | "mask" | "unmask",
    buildScript: InitSystem["start"] | undefined,
    extras?: Partial<ScriptOperation> | false,
  ) => {
    const script = buildScript?.(name, { ...facts, isReloaded: operations.length > 0 });
    if (script === undefined) return;
    const operation = { ...serviceOperation(verb, name, script, system), ...extras };
    // A step that changes a mask is never batched.
    if (verb === "mask" || verb === "unmask") operations.push(operation);
    else operations.push(withActions(operation, verb === "start" ? start : { verb, unit }));
  };
  if (differs("masked") && desired.masked === false) add("unmask", system.unmask);
  const starts = desired.running === true && differs("running") && !isCompletedOneshot(facts, prior);
  const loads = starts && !facts.user ? findServicesByUnit(unit) : [];
  const rollback = loads.length > 0 && { loads, revert: lines([system.disable(name), system.stop(name)]) };
  const combined = starts && desired.enabled === true ? system.enableAndStart?.(name, facts) : undefined;
  if (combined !== undefined) {
    const operation = { ...serviceOperation("enable and start", name, combined, system), ...rollback };
    return [withActions({ ...operation, isCompound: true }, { verb: "enable", unit }, start)];
  }
  if (differs("enabled")) {
    if (desired.enabled !== true) add("disable", system.disable);
    else if (facts.canEnable) add("enable", system.enable);
  }
  // Run the start command even if the service is already starting, because the command blocks until the service is
  // ready.
  if (starts || (desired.running === true && facts.starting === true)) add("start", system.start, rollback);
  else if (desired.running === false && (facts.running || facts.awaitsRestart)) {
    add("stop", system.stop);
    operations.push(...reportActiveTriggers(desired, facts));
  }
  if (differs("masked") && desired.masked === true) add("mask", system.mask);
  return operations;
}

/** Returns whether the service is a oneshot unit that an earlier apply started and that has since finished. */
const isCompletedOneshot = (facts: ServiceFacts, prior: PriorServiceState): boolean =>
  facts.idle === true && prior?.running === true;

/**
 * Detects whether this apply started a stopped service, so that a handler can skip a redundant restart.
 *
 * A service that was already starting does not count, because it may have read its configuration before the change.
 */
export function detectServiceStart(
  desired: DesiredServiceState,
  before: ServiceFacts,
  after: ServiceFacts,
  prior?: PriorServiceState,
): RequiredStart | undefined {
  if (desired.running !== true) return undefined;
  if (before.running || before.starting || isCompletedOneshot(before, prior)) return undefined;
  const name = qualifyName(desired.name, { user_scope: after.user?.name ?? null });
  return { serviceKey: runningServiceKey(name), isComplete: after.hasNoSocket === true, setting: "running" };
}

const serviceOperation = (verb: string, name: string, script: Script, init: InitSystem): ScriptOperation => ({
  do: "script",
  script,
  purpose: `${verb} the service ${name}`,
  dedicatedChannel: true,
  // The scripts of other init systems start the daemon themselves, and may pass their output on to it.
  isContained: init.name === "systemd",
  work: `service ${name}`,
  ...(init.name !== "systemd" && { advice: "Check the service's log file on the host." }),
});

/** The state that a service is left in when its step is removed with `on_remove = "delete"`. */
export const stoppedState = { running: false, enabled: false, masked: null } as const;
