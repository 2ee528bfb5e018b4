/**
 * @module The two unit files of a timer, as one text: systemd.timer(5), systemd.service(5).
 */

import { knownEntries, type Settings } from "../../framework/index.ts";
import type { renderedSettings, TimerSettings } from "./schema.ts";

export const unitNames = ({ name }: { readonly name: string }) =>
  [`${name}.timer`, `${name}.service`] as const;

export const timerHeader = "# Managed by a timer step of Conn3x.";

const boundary = "\n# The service that it starts:\n";

export const joinUnits = (timer: string, service: string): string => `${timer}${boundary}${service}`;

export const splitUnits = (rendered: string): readonly string[] => rendered.split(boundary);

/** One word of systemd.syntax(7), "Quoting", whose escapes include JSON's. */
const quoted = (text: string): string => JSON.stringify(text);

/** Settings that are null are left out. A `%` would begin a specifier. */
const section = (name: string, settings: readonly (readonly [string, string | boolean | null])[]): string =>
  [
    `[${name}]\n`,
    ...settings.flatMap(([key, value]) =>
      value === null ? [] : `${key}=${String(value).replaceAll("%", "%%")}\n`,
    ),
  ].join("");

/** Returns the text of both unit files. */
export function renderUnits(timer: Pick<Settings<TimerSettings>, (typeof renderedSettings)[number]>): string {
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
    ...knownEntries(timer.environment).map(
      ([name, value]) => ["Environment", quoted(`${name}=${value}`)] as const,
    ),
    ["ExecStart", `/bin/sh -c ${quoted(timer.command).replaceAll("$", () => "$$")}`],
  ]);
  return joinUnits(
    [head, times, section("Install", [["WantedBy", "timers.target"]])].join("\n"),
    [head, service].join("\n"),
  );
}
