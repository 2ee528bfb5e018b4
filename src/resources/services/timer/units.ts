/**
 * @module The two unit files of a timer, as one text: systemd.timer(5), systemd.service(5).
 */

import type { Plain, PlainObject } from "../../../values/plain.ts";
import { entriesOf } from "../../framework/plain-settings.ts";
import type { Rendering } from "../../framework/text/rendered.ts";

export const unitNames = ({ name }: PlainObject) =>
  [`${String(name)}.timer`, `${String(name)}.service`] as const;

export const timerHeader = "# Managed by a timer step of Conn3x.";

const boundary = "\n# The service that it starts:\n";

export const joinUnits = (timer: string, service: string): string => `${timer}${boundary}${service}`;

export const splitUnits = (rendered: string): readonly string[] => rendered.split(boundary);

/** One word of systemd.syntax(7), "Quoting", whose escapes include JSON's. */
const quoted = (text: string): string => JSON.stringify(text);

/** Settings that are null are left out. A `%` would begin a specifier. */
const section = (name: string, settings: readonly (readonly [string, Plain | undefined])[]): string =>
  [
    `[${name}]\n`,
    ...settings.flatMap(([key, value = null]) =>
      value === null ? [] : `${key}=${String(value).replaceAll("%", "%%")}\n`,
    ),
  ].join("");

function render(timer: PlainObject): string {
  const head = `${timerHeader}\n${section("Unit", [["Description", timer.description ?? timer.name]])}`;
  const times = section("Timer", [
    ["OnCalendar", timer.on_calendar],
    ["OnBootSec", timer.on_boot],
    // OnUnitActiveSec counts from the last run: alone, it would never bring the first.
    ["OnActiveSec", timer.interval],
    ["OnUnitActiveSec", timer.interval],
    // The default of one minute would swallow short intervals.
    ["AccuracySec", "1s"],
    ["RandomizedDelaySec", timer.randomized_delay],
    ["Persistent", timer.persistent || null],
  ]);
  const service = section("Service", [
    ["Type", "oneshot"],
    ["User", timer.user],
    ["WorkingDirectory", timer.cwd],
    ["SyslogIdentifier", timer.name],
    ...entriesOf(timer.environment).map(
      ([name, value]) => ["Environment", quoted(`${name}=${value}`)] as const,
    ),
    ["ExecStart", `/bin/sh -c ${quoted(String(timer.command)).replaceAll("$", () => "$$")}`],
  ]);
  return joinUnits(
    [head, times, section("Install", [["WantedBy", "timers.target"]])].join("\n"),
    [head, service].join("\n"),
  );
}

export const timerRendering: Rendering = {
  from: [
    "name",
    "description",
    "command",
    "on_calendar",
    "on_boot",
    "interval",
    "randomized_delay",
    "persistent",
    "user",
    "cwd",
    "environment",
  ],
  render,
};
