/**
 * @module Defines `conn3x_service`, which manages whether a service is running and whether it starts at boot.
 *
 * It avoids these bugs of similar tools:
 * - A masked service (ansible/ansible#42384) or a finished oneshot unit is reported as changed on every run.
 * - A unit is started with its outdated unit file (systemd/systemd#5478).
 * - A service that dies immediately counts as started.
 */

import {
  at,
  claimLink,
  claimUnitState,
  defineStep,
  describeLostPrograms,
  errorDiagnostic,
  getUnitKey,
  type PartialValues,
  type Problems,
  type ValidateRequest,
  warningDiagnostic,
} from "../../framework/index.ts";
import { unitDirectory } from "../systemd_unit/facts.ts";
import { warnOfActiveTriggers } from "./active-triggers.ts";
import { serviceBatch } from "./batch.ts";
import { errorDetails } from "./error-details.ts";
import { isAlias, observeService, serviceFacts } from "./facts.ts";
import { findServiceLockout } from "./lockout.ts";
import { changeService, checkService, detectServiceStart, stoppedState } from "./operations.ts";
import { type ServiceSettings, serviceSettings } from "./schema.ts";
import { describeCrash, explainStoppedService, isDown } from "./start-failure-reason.ts";
import { needScopeUser, qualifiedNameImport, qualifyName } from "./user-scope.ts";

/** Returns the settings for planning a removal. They include an internal flag for {@link checkService}. */
function settingsForRemoval(): PartialValues<ServiceSettings> {
  const values = { ...stoppedState, isRemoval: true };
  return values;
}

const readFailureAdvice =
  'If the host has no init system, as in most containers, skip the step with when = host.facts.init_system != "none". Otherwise, check the init system on the host, for example with "systemctl is-system-running", and set become = true in the ssh settings if that needs root privileges.';

export const serviceKind = defineStep({
  name: "service",
  description:
    "Manages whether a service is running and whether it starts at boot. It supports systemd, OpenRC and SysV init. A unit with `Type=oneshot` counts as running once it has completed successfully.",
  example: `step "nginx" {
  service {
    name    = "nginx"
    running = true
    enabled = true
  }
}`,
  settings: serviceSettings,
  validate: validateState,
  occupies: {
    id: { from: ["name", "user_scope"], format: ({ settings }) => qualifyName(settings.name, settings) },
    claims({ settings, realNames }) {
      const name = qualifyName(realNames?.[settings.name] ?? settings.name, settings);
      const hasType = /\.(?:service|socket|timer|mount|automount|swap|target|path|slice)$/.test(
        settings.name,
      );
      // A mask takes the place of the unit file (systemctl(1)).
      const mask = `${unitDirectory}/${settings.name}${hasType ? "" : ".service"}`;
      return [
        { key: [getUnitKey(name)], role: "needs", identifies: true, setting: "name" },
        ...claimUnitState(name, settings),
        ...needScopeUser(settings),
        ...(settings.masked === true && !settings.user_scope ? claimLink(mask, "/dev/null", "masked") : []),
      ];
    },
  },
  read: {
    query: serviceFacts,
    followUp: errorDetails,
    exists: ({ facts }) => facts.exists || "empty",
    values: ({ settings, facts, isSet }) => observeService(facts, settings, isSet("enabled")),
    differences: { running: ({ host }) => describeCrash(host?.facts) },
    onFailure({ settings, failure, phase }) {
      if (phase !== "apply") return [];
      const detail = `The service ${settings.name} ${failure.state === "absent" ? "was not found" : failure.why}. ${readFailureAdvice}`;
      return [
        {
          do: "refuse",
          code: "service-management-unavailable",
          summary: "Failed to read the service state",
          detail,
        },
      ];
    },
  },
  preconditions: ({ planned, facts }) => checkService(planned, facts),
  plan: {
    modify({ diff }) {
      // Masking removes the links that start a service at boot, and unmasking does not restore them.
      if (diff.hasChange("masked") && diff.config("enabled") === null) diff.setNewComputed("enabled");
      // Otherwise, the apply would enforce the state that the refresh happened to find, such as that of a restart loop.
      if ((diff.hasChange("enabled") || diff.hasChange("masked")) && diff.config("running") === null)
        diff.setNewComputed("running");
    },
    check: ({ planned, facts, context }) => [
      ...(findServiceLockout(planned, facts, context) ?? []),
      ...warnOfActiveTriggers(facts, context),
    ],
  },
  apply: ({ desired, facts, prior, isSet }) =>
    changeService(
      desired,
      facts,
      prior,
      (["running", "enabled"] as const).some((name) => isSet(name) && desired[name] === true),
    ),
  delete({ prior, facts }) {
    // Disabling a unit can delete its alias, which then cannot be used to stop it.
    const name = isAlias(prior.name, facts) ? facts.id! : prior.name;
    return facts.exists ? changeService({ name, ...stoppedState, isRemoval: true }, facts) : [];
  },
  removal: {
    asSettings: settingsForRemoval,
    weakens: ({ prior }) => (prior.running === false ? [] : describeLostPrograms([prior.name])),
  },
  import: qualifiedNameImport,
  display: { removal: () => "is stopped and disabled" },
  execution: {
    batch: serviceBatch,
    started: ({ settings, before, after, prior }) => detectServiceStart(settings, before, after, prior),
    explainMismatch: ({ settings, after }) =>
      after.state === "present" && isDown(after.facts, settings)
        ? explainStoppedService(settings.name, after.facts)
        : undefined,
  },
});

function validateState({ config }: ValidateRequest<ServiceSettings>): Problems {
  if (config.masked === true && (config.running === true || config.enabled === true)) {
    return [
      errorDiagnostic(
        "conflicting-settings",
        "Conflicting settings",
        'A masked service cannot be running or enabled. Remove "running" and "enabled", or set them to false.',
        { attribute: at("masked") },
      ),
    ];
  }
  if (config.running !== null || config.enabled !== null || config.masked !== null) return [];
  return [
    warningDiagnostic(
      "missing-argument",
      "Missing service state",
      'This step has no effect. Set at least one of "running", "enabled" and "masked".',
      { attribute: at("name") },
    ),
  ];
}
