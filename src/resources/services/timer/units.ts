/**
 * @module Renders the timer and service unit files of a timer step as a single string. See systemd.timer(5) and
 * systemd.service(5).
 */

import { posix } from "node:path";
import { knownEntries, requireTrustedCwd, type Settings } from "../../framework/index.ts";
import type { renderedSettings, TimerSettings } from "./schema.ts";

export const unitNames = ({ name }: { readonly name: string }) =>
  [`${name}.timer`, `${name}.service`] as const;

export const timerHeader = "# Managed by a timer step of Conn3x.";

const boundary = "\n# The service that it starts:\n";

export const joinUnits = (timer: string, service: string): string => `${timer}${boundary}${service}`;

export const splitUnits = (rendered: string): readonly string[] => rendered.split(boundary);

/** Quotes a string as one word in a unit file. JSON escapes are valid there (see "Quoting" in systemd.syntax(7)). */
const quoted = (text: string): string => JSON.stringify(text);

/**
 * Formats a section of a unit file, omitting null settings. `%` is escaped so that systemd does not expand it as a
 * specifier such as `%n`.
 */
const section = (name: string, settings: readonly (readonly [string, string | boolean | null])[]): string =>
  [
    `[${name}]\n`,
    ...settings.flatMap(([key, value]) =>
      value === null ? [] : `${key}=${String(value).replaceAll("%", "%%")}\n`,
    ),
  ].join("");

const formatShellCommand = (command: string): string =>
  `/bin/sh -c ${quoted(command).replaceAll("$", () => "$$")}`;

/**
 * Returns the command that checks a working directory such as `/tmp/job` before each run, or null for other directories.
 * Any user can create the directory again after a reboot or systemd-tmpfiles(8) has removed it.
 */
const formatCwdCheck = (cwd: string | null): string | null =>
  cwd !== null && /^\/(?:(?:var\/)?tmp|dev\/shm|(?:run|var)\/lock)\//.test(posix.resolve(cwd))
    ? formatShellCommand(`PATH=/usr/bin:/bin:$PATH; ${requireTrustedCwd(cwd)}`)
    : null;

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
    ...knownEntries(timer.environment).map(
      ([name, value]) => ["Environment", quoted(`${name}=${value}`)] as const,
    ),
    ["ExecStartPre", formatCwdCheck(timer.cwd)],
    ["ExecStart", formatShellCommand(timer.command)],
  ]);
  return joinUnits(
    [head, times, section("Install", [["WantedBy", "timers.target"]])].join("\n"),
    [head, service].join("\n"),
  );
}
