/**
 * @module Defines `conn3x_timer`, which runs a command on a schedule with a systemd timer.
 *
 * It avoids these problems of hand-written timers:
 * - The timer never fires, because it is enabled but not started, or sets only `OnUnitActiveSec`.
 * - systemd expands `%` and `$` in the command.
 * - A calendar event that systemd cannot parse is ignored.
 * - The timer's service file overrides an existing service with the same name.
 *
 * Reported in voxpupuli/puppet-systemd#391.
 */

import {
  type ApplyRequest,
  type Claim,
  claimUnitState,
  defineStep,
  driftedValues,
  errorAt,
  getFileText,
  getUnitKey,
  type Operation,
  type Planned,
  type Problems,
  planRenderedText,
  quickScript,
  reportReadFailure,
  requireAccounts,
  type Script,
  type ScriptOperation,
  type Stored,
  script,
  slowScript,
  type ValidateRequest,
  warnOfUnexpandedVariables,
} from "../../framework/index.ts";
import type { ServiceFacts } from "../service/init-system.ts";
import { offlineUnitsFunction } from "../service/systemd.ts";
import { type UnitAction, withActions } from "../service/unit-actions.ts";
import {
  enableLingering,
  needScopeUser,
  qualifiedNameImport,
  qualifyName,
  runInScope,
} from "../service/user-scope.ts";
import { commandAdvice } from "../shared/job-secrets.ts";
import { requireUser } from "../shared/job-user-check.ts";
import {
  claimUnitFile,
  getUnitDirectory,
  type UnitFacts,
  unitDirectory,
  unitFacts,
} from "../systemd_unit/facts.ts";
import { checkUnitFiles, reloadIfStale, removeUnits, writeUnitFile } from "../systemd_unit/operations.ts";
import { dropInFollowUp, warnOfOverrides } from "../systemd_unit/overrides.ts";
import { pauseTimers, resumeTimers } from "../systemd_unit/timer-schedule.ts";
import { verifyUnit } from "../systemd_unit/verify-units.ts";
import { timerBatch } from "./batch.ts";
import { environmentFileName, planFiles, readUnits, removeVariables } from "./environment-file.ts";
import { parseUnits } from "./parse-units.ts";
import { renderedSettings, type TimerSettings, timerSettings } from "./schema.ts";
import { renderUnits, splitUnits, timerHeader, unitNames } from "./units.ts";

export const timerKind = defineStep({
  name: "timer",
  description:
    "Runs a command on a schedule, using the systemd units `NAME.timer` and `NAME.service`. Runs never overlap, and `journalctl -u NAME` shows their output. To set other options on either unit, add a drop-in with a `systemd_unit` step.",
  example: `step "backup" {
  timer {
    name             = "backup"
    on_calendar      = "02:30"
    randomized_delay = "30min"
    persistent       = true
    command          = "tar -czf /var/backups/etc-$(date +%a).tar.gz /etc"
  }
}`,
  settings: timerSettings,
  validate: validateTimer,
  occupies: {
    id: { from: ["name", "user_scope"], format: ({ settings }) => qualifyName(settings.name, settings) },
    paths: ["timer", "service", "service-environment"].map((type) => `${unitDirectory}/{name}.${type}`),
    lock: ({ settings }) => `${unitDirectory}/${qualifyName(unitNames(settings)[0], settings)}`,
    claims: ({ settings, realNames }) => [
      ...needScopeUser(settings),
      ...claimUnitState(
        qualifyName(unitNames(settings)[0], settings),
        { running: settings.enabled, enabled: settings.enabled },
        "enabled",
      ),
      ...unitNames(settings).flatMap((unit): readonly Claim[] => [
        { key: [getUnitKey(qualifyName(unit, settings))], role: "sets", setting: "name" },
        ...claimUnitFile(unit, "timer", { settings, realNames }),
      ]),
      ...requireAccounts(settings, "user", "user"),
    ],
  },
  read: {
    query: unitFacts((settings: Planned<TimerSettings>) => [
      qualifyName(unitNames(settings)[0], settings),
      ...unitNames(settings),
      environmentFileName(settings),
    ]),
    followUp: dropInFollowUp,
    warnings: ({ facts }) => warnOfOverrides(facts),
    exists: ({ facts }) => facts.files[0]?.content !== undefined,
    values: ({ settings, isImport, facts, facts: { files, unit } }) => ({
      ...(isImport && parseUnits(settings.name, getFileText(files[0]!), getFileText(files[1]!))),
      ...driftedValues(
        timerSettings,
        settings,
        { enabled: unit?.enabled },
        { enabled: isInImage(unit) ? undefined : unit?.running },
        { enabled: unit?.user?.lingers === false ? false : undefined },
      ),
      rendered: readUnits(settings, facts),
    }),
    differences: {
      enabled({ host }) {
        const unit = host?.facts.unit;
        if (unit === undefined || unit.enabled !== host?.settings.enabled) return undefined;
        if (unit.enabled && unit.user?.lingers === false)
          return [{ text: "Lingering is disabled for the user.", remedy: "It will be enabled." }];
        return unit.running
          ? [{ text: "The timer is disabled but still active.", remedy: "It will be stopped." }]
          : [{ text: "The timer is enabled but not active.", remedy: "It will be started." }];
      },
    },
    onFailure: reportReadFailure("timer"),
  },
  preconditions({ known, facts }) {
    const error = known && checkUnitFiles(unitNames(known)[0], facts);
    return error && [error];
  },
  publicSettings: { names: ["command", "description"], place: "the unit", advice: commandAdvice },
  plan: {
    modify: ({ diff }) =>
      planRenderedText(diff, { settings: timerSettings, from: renderedSettings, render: renderUnits }),
    sideEffects: ({ known, facts }) => known && { text: describeImmediateRun(known, facts) },
  },
  apply: installTimer,
  delete: ({ prior, facts }) =>
    facts.files.some(({ content }) => content)
      ? runInScope(prior.user_scope, [...removeUnits(unitNames(prior)), ...removeVariables(prior, facts)])
      : [],
  import: qualifiedNameImport,
  execution: { batch: timerBatch },
});

function validateTimer({ config }: ValidateRequest<TimerSettings>): Problems {
  if (typeof config.user === "string" && typeof config.user_scope === "string") {
    const detail = 'The timer of a user always runs as that user. Remove "user" or "user_scope".';
    return [errorAt("user", "conflicting-settings", "Conflicting settings", detail)];
  }
  if ([config.on_calendar, config.interval, config.on_boot].some((one) => one !== null))
    return warnOfUnexpandedVariables(config.environment);
  const detail = 'A timer requires a schedule. Set at least one of "on_calendar", "interval" and "on_boot".';
  return [errorAt("on_calendar", "missing-argument", "Missing timer schedule", detail)];
}

/** Checks whether no manager can be started. That of a user is also offline until lingering is enabled. */
const isInImage = (unit: ServiceFacts | undefined): boolean => unit?.isOffline === true && !unit.user;

const extractTimes = (timerText: string): string => timerText.slice(timerText.indexOf("\n[Timer]\n") + 1);

/** Describes the runs that starting the timer triggers, because their times count from an event in the past. */
function describeImmediateRun(
  { enabled, on_boot, interval, rendered }: Stored<TimerSettings>,
  { files: [file], unit }: UnitFacts,
): readonly string[] {
  const hasSameTimes = extractTimes(getFileText(file!)) === extractTimes(splitUnits(rendered ?? "")[0]!);
  if (enabled !== true || isInImage(unit) || (unit?.running && hasSameTimes)) return [];
  if (on_boot !== null) return [`runs the command now if the host booted more than ${on_boot} ago`];
  return interval !== null && file?.content !== undefined
    ? [`runs the command now if its last run was more than ${interval} ago`]
    : [];
}

function installTimer({
  desired,
  facts,
  prior,
  isIgnored,
  isSensitive,
}: ApplyRequest<TimerSettings, UnitFacts>): readonly Operation[] {
  const { files, unit } = facts;
  const names = unitNames(desired);
  const [timer, service] = names;
  const { texts, variableWrites } = planFiles(desired, facts, isSensitive("environment"));
  const unitWrites = texts.flatMap((text, i) => writeUnitFile(names[i]!, files[i]!, text, unit!));
  const writes = [...variableWrites, ...unitWrites];
  const [enabled, isActive] = [unit!.enabled, unit!.running].map((now) =>
    isIgnored("enabled") ? now : desired.enabled === true,
  );
  const running = isActive && !isInImage(unit);
  const lingering = running ? enableLingering(unit!) : [];
  const inScope = (operations: readonly Operation[]) => runInScope(desired.user_scope, operations);
  if (writes.length === 0 && unit!.enabled === enabled && unit!.running === running)
    return [...lingering, ...inScope(prior === undefined || isLoaded(facts) ? [] : [reloadIfStale(timer)])];
  const mayBeTaken = files[0]!.content === undefined && facts.sources?.[1]?.fragment !== "";
  const requirements = [
    ...(mayBeTaken ? [requireFreeName(service)] : []),
    ...requireUser(desired.user ?? undefined),
  ];
  const checks = [
    ...requirements.map((one) => withActions(one, { verb: "check" })),
    verifyUnit({
      unit: timer,
      files: { [timer]: texts[0] ?? "", [service]: texts[1] ?? "" },
      isStrict: true,
    }),
  ];
  const oldText = getFileText(files[0]!);
  const newText = texts[0] ?? oldText;
  // A restart triggers `on_boot` again, so an active timer is restarted only if its times have changed.
  const pauses = unit!.running && extractTimes(oldText) !== extractTimes(newText);
  const resumes = running && oldText !== "" && (pauses || !unit!.running);
  return [
    ...inScope([
      ...(writes.length === 0 ? [] : checks),
      ...(pauses ? [pauseTimers([timer])] : []),
      ...writes,
    ]),
    ...lingering,
    ...inScope(
      resumes
        ? [changeTimerState(timer, enabled!), resumeTimers([timer])]
        : [changeTimerState(timer, enabled!, running ? "start" : "stop")],
    ),
  ];
}

/** Returns an operation that enables or disables a timer. With a `command`, it then reloads systemd and runs that. */
function changeTimerState(unit: string, isEnabled: boolean, command?: "start" | "stop"): Operation {
  const verb = isEnabled ? "enable" : "disable";
  const link = script`systemctl ${verb} --no-reload -- ${unit}`;
  const build = (body: Script, ...actions: UnitAction[]) =>
    withActions(slowScript(`${verb} ${unit}`, body, { isContained: true }), { verb, unit }, ...actions);
  if (command === undefined) return build(link);
  return build(
    script`${link} && systemctl daemon-reload && systemctl ${command} -- ${unit}`,
    { verb: "reload" },
    { verb: command === "start" ? "activate" : "stop", unit },
  );
}

/** Checks whether systemd has loaded both files as they are now. `NeedDaemonReload` is reliable for a loaded file. */
const isLoaded = ({ unit, sources }: UnitFacts): boolean =>
  sources?.every(
    ({ file, fragment, isCurrent }) => isCurrent && fragment === `${getUnitDirectory(unit)}/${file}`,
  ) === true;

/**
 * Returns an operation that fails if another service already has the name. Otherwise a timer named `nginx` would
 * replace the web server's unit.
 */
const requireFreeName = (service: string): ScriptOperation =>
  quickScript(
    `create ${service}`,
    script`${offlineUnitsFunction}
if [ -n "$c3x_image" ]; then file=$(c3x_show_offline ${service} | grep ^FragmentPath=)
else file=$(systemctl show -p FragmentPath -- ${service}) || exit
fi
file=\${file#*=}
[ -f "$file" ] && ! grep -qxF ${timerHeader} "$file" || exit 0
printf 'a service with this name already exists: %s\n' "$file" >&2
exit 1`,
    {
      advice:
        "Choose a different name for the timer. To create a timer that starts an existing service, use a systemd_unit step.",
    },
  );
