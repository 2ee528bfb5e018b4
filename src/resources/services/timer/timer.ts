/**
 * @module `conn3x_timer`: a command that systemd runs on a schedule.
 *
 * Faults of timers written by hand that it avoids:
 * - The timer is enabled and not started, or has only `OnUnitActiveSec`: it never fires.
 * - systemd expands the `%` and `$` of the command.
 * - A calendar event that systemd cannot parse is ignored.
 * - The service's file hides a service of the same name.
 *
 * Reported in voxpupuli/puppet-systemd#391.
 */

import { raw, script } from "../../../host/shell/script.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { needsNamed } from "../../framework/accounts/settings.ts";
import type { StepKind } from "../../framework/kind.ts";
import { importName, nameId } from "../../framework/name-id.ts";
import { obstacle } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { setting } from "../../framework/paths/settings.ts";
import { requireUnsquattedCwd } from "../../framework/paths/squatted-cwd.ts";
import { converging, quickScript, slowScript } from "../../framework/system/converge.ts";
import { observeViews, wantedOf } from "../../framework/system/observe.ts";
import { planRendered } from "../../framework/text/rendered.ts";
import { textOf } from "../../framework/text/text-file.ts";
import { requireUser } from "../shared/users.ts";
import { type UnitFacts, type UnitSubject, unitFacts } from "../systemd_unit/facts.ts";
import {
  reloadIfStale,
  removeUnits,
  unitObstacle,
  verifyUnit,
  writeUnitFile,
} from "../systemd_unit/operations.ts";
import { timerSchema } from "./schema.ts";
import { joinUnits, splitUnits, timerHeader, timerRendering, unitNames } from "./units.ts";

export const timerKind: StepKind<UnitFacts, UnitSubject> = {
  role: "step",
  name: "timer",
  type: "conn3x_timer",
  example: `step "backup" {
  timer {
    name             = "backup"
    on_calendar      = "02:30"
    randomized_delay = "30min"
    persistent       = true
    command          = "tar -czf /var/backups/etc-$(date +%a).tar.gz /etc"
  }
}`,
  id: nameId,
  imported: importName,
  check: ({ on_calendar, interval, on_boot }) =>
    [on_calendar, interval, on_boot].every((one) => one === null)
      ? [
          obstacle(
            "on_calendar",
            "missing-argument",
            "Timer has no schedule",
            "Set on_calendar, interval or on_boot.",
          ),
        ]
      : [],
  plan: (diff) => planRendered(diff, timerRendering),
  facts: unitFacts((object) => [unitNames(object)[0], ...unitNames(object)]),
  isOurs: ({ files: [timer] }) => timer?.content !== undefined,
  observe: ({ files: [timer, service], unit }, object) => ({
    ...observeViews(timerSchema, object, { enabled: unit?.enabled }, { enabled: unit?.running }),
    rendered: joinUnits(textOf(timer!), textOf(service!)),
  }),
  needs: (object) => needsNamed(object, "user", "user"),
  ...converging({
    noun: "timer",
    schema: timerSchema,
    obstacle: (want, facts) => unitObstacle(unitNames(want)[0], facts),
    operate,
    remove: (prior, { files }) =>
      files.some(({ content }) => content) ? [removeUnits(unitNames(prior))] : [],
  }),
};

function operate(want: PlainObject, { files, unit }: UnitFacts, prior?: PlainObject): readonly Operation[] {
  const names = unitNames(want);
  const [timer, service] = names;
  const texts = typeof want.rendered === "string" ? splitUnits(want.rendered) : [];
  const writes = texts.flatMap((text, i) => writeUnitFile(names[i]!, files[i]!, text));
  const [enabled, running] = [unit!.enabled, unit!.running].map(
    (now) => wantedOf({ enabled: now }, want).enabled !== false,
  );
  if (writes.length === 0 && unit!.enabled === enabled && unit!.running === running)
    return prior === undefined ? [] : [reloadIfStale(timer)];
  const checks = [
    ...(files[0]!.content === undefined ? [requireFreeName(service)] : []),
    ...requireUser(setting(want, "user")),
    verifyUnit(timer, { [timer]: texts[0] ?? "", [service]: texts[1] ?? "" }, true),
  ];
  const [install, run] = [enabled ? "enable" : "disable", running ? "restart" : "stop"];
  return [
    ...(writes.length === 0 ? [] : checks),
    ...(enabled || running ? checkCwd(want) : []),
    ...writes,
    slowScript(
      `${install} ${timer}`,
      script`systemctl ${install} --no-reload -- ${timer} && systemctl daemon-reload && systemctl ${run} -- ${timer}`,
    ),
  ];
}

/** In a directory such as `/tmp`, the working directory must exist, and belong to root or to the timer's user. */
function checkCwd(want: PlainObject): readonly Operation[] {
  const cwd = setting(want, "cwd");
  if (cwd === undefined) return [];
  return [
    quickScript("check the timer's cwd", raw(requireUnsquattedCwd(cwd, setting(want, "user"))), {
      advice: "Create the directory in an earlier step, preferably outside /tmp and /var/tmp.",
    }),
  ];
}

/** A timer named `nginx` would replace the web server's unit. */
const requireFreeName = (service: string): Operation =>
  quickScript(
    `create ${service}`,
    script`file=$(systemctl show -p FragmentPath -- ${service}) || exit
file=\${file#*=}
[ -f "$file" ] && ! grep -qxF ${timerHeader} "$file" || exit 0
printf 'the host has a service of this name: %s\n' "$file" >&2
exit 1`,
    { advice: "Give the timer another name. For a timer that starts an existing service, use systemd_unit." },
  );
