import { knownEntries, type Plain, type Settings } from "../../framework/index.ts";
import type { renderedSettings, TimerSettings } from "./schema.ts";

export const unitNames = ({ name }: { readonly name: string }) =>
  [`${name}.timer`, `${name}.service`] as const;

export const timerHeader = "# Managed by a timer step of Conn3x.";

const boundary = "\n# The service that it starts:\n";

export const joinUnits = (timer: string, service: string): string => `${timer}${boundary}${service}`;

export const splitUnits = (rendered: string): readonly string[] => rendered.split(boundary);

/** Quotes a string as one word in a unit file. JSON escapes are valid there (see "Quoting" in systemd.syntax(7)). */
const quoted = (text: string): string => JSON.stringify(text);

type UnitSettings = readonly (readonly [string, string | boolean | null])[];

/** Formats the settings that are not null. `%` is escaped so that systemd does not expand it as a specifier such as `%n`. */
const formatSettings = (settings: UnitSettings): string =>
  settings
    .map(([key, value]) => (value === null ? "" : `${key}=${String(value).replaceAll("%", "%%")}\n`))
    .join("");

const section = (name: string, settings: UnitSettings): string => `[${name}]\n${formatSettings(settings)}`;

const listVariables = (environment: Plain): UnitSettings =>
  knownEntries(environment).map(([name, value]) => ["Environment", quoted(`${name}=${value}`)]);

export const formatVariables = (environment: Plain): string => formatSettings(listVariables(environment));

const formatShellCommand = (command: string): string =>
  `/bin/sh -c ${quoted(command).replaceAll("$", () => "$$")}`;

/** Returns the content of both unit files as one string, which {@link splitUnits} can separate. */
export function renderUnits(timer: Pick<Settings<TimerSettings>, (typeof renderedSettings)[number]>): string {
  const head = `${timerHeader}\n${section("Unit", [["Description", timer.description ?? timer.name]])}`;
  const times = section("Timer", [
    ["OnCalendar", timer.on_calendar],
    ["OnBootSec", timer.on_boot],
    // OnUnitActiveSec counts from the previous run, so OnActiveSec is needed to trigger the first run.
    ["OnActiveSec", timer.interval],
    ["OnUnitActiveSec", timer.interval],
    // The default accuracy of one minute is too coarse for short intervals.
    ["AccuracySec", "1s"],
    ["RandomizedDelaySec", timer.randomized_delay],
    ["Persistent", timer.persistent || null],
  ]);
  const service = section("Service", [
    ["Type", "oneshot"],
    ["User", timer.user],
    ["WorkingDirectory", timer.cwd],
    ["SyslogIdentifier", timer.name],
    ...listVariables(timer.environment),
    ["ExecStart", formatShellCommand(timer.command)],
  ]);
  return joinUnits(
    [head, times, section("Install", [["WantedBy", "timers.target"]])].join("\n"),
    [head, service].join("\n"),
  );
}
