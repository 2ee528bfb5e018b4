/** @module Changes the calendar of a systemd timer without starting its job. See systemd.timer(5). */

import { type Operation, raw, script, slowScript } from "../../framework/index.ts";
import { withActions } from "../service/unit-actions.ts";
import startTimerLibrary from "./start-timer.sh";

const extractCalendar = (text: string): string =>
  (text.match(/^[ \t]*(?:OnCalendar|Persistent)[ \t]*=.*/gm) ?? []).join("\n");

/** Returns whether a unit is a timer, and two versions of its file or drop-in differ in their calendar settings. */
export const changesCalendar = (unit: string, before: string, after: string): boolean =>
  unit.endsWith(".timer") && extractCalendar(before) !== extractCalendar(after);

/**
 * Returns an operation that stops timers before their calendar changes. When systemd reloads an active timer, it applies
 * the new calendar to the time since the last run, and starts the job at once if an event falls into that time.
 */
export const pauseTimers = (timers: readonly string[]): Operation =>
  withActions(
    slowScript(`stop ${timers.join(", ")}`, script`systemctl stop -- ${timers}`, { isContained: true }),
    ...timers.map((unit) => ({ verb: "pause", unit }) as const),
  );

/** Returns an operation that reloads systemd and starts stopped timers, which then fire only for future events. */
export const resumeTimers = (timers: readonly string[]): Operation =>
  withActions(
    slowScript(
      `start ${timers.join(", ")}`,
      script`${raw(startTimerLibrary)}
c3x_start_timer_from_now ${timers}`,
      { isContained: true },
    ),
    { verb: "reload" },
    ...timers.map((unit) => ({ verb: "resume", unit }) as const),
  );
