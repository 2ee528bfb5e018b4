/** @module Changes the calendar of a systemd timer without starting its job. See systemd.timer(5). */

import { type Operation, raw, script, slowScript } from "../../framework/index.ts";
import startTimerLibrary from "./start-timer.sh";

const extractCalendar = (text: string): string =>
  (text.match(/^[ \t]*(?:OnCalendar|Persistent)[ \t]*=.*/gm) ?? []).join("\n");

/** Returns whether a unit is a timer, and two versions of its file or drop-in differ in their calendar settings. */
export const changesCalendar = (unit: string, before: string, after: string): boolean =>
  unit.endsWith(".timer") && extractCalendar(before) !== extractCalendar(after);

/**
 * Returns an operation that stops a timer before its calendar changes. When systemd reloads an active timer, it applies
 * the new calendar to the time since the last run, and starts the job at once if an event falls into that time.
 */
export const pauseTimer = (timer: string): Operation =>
  slowScript(`stop ${timer}`, script`systemctl stop -- ${timer}`);

/** Returns an operation that reloads systemd and starts a stopped timer, which then fires only for future events. */
export const resumeTimer = (timer: string): Operation =>
  slowScript(
    `start ${timer}`,
    script`${raw(startTimerLibrary)}
c3x_start_timer_from_now ${timer}`,
  );
