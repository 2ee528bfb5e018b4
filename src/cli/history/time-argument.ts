/** @module Parses the values of `-since` and `-until`. As in journalctl(1), a time without a zone is local. */

import { calendarUnits, parseDuration } from "../../values/duration.ts";

const timePattern =
  /^(?<date>\d{4}-\d\d-\d\d)(?:[T ](?<minute>\d\d:\d\d)(?<second>:\d\d)?(?<fraction>(?<=:\d\d:\d\d)\.\d{3})?(?<zone>Z|[+-]\d\d:\d\d)?)?$/;

/**
 * Parses a date, a date with a time, or a duration before `now`.
 * @param bound `end` selects the last millisecond of the given day, minute or second, so that `-until` includes it
 * @returns milliseconds since the epoch, or undefined if the text is invalid
 */
export function parseTimeArgument(text: string, bound: "start" | "end", now: number): number | undefined {
  // A plain number could be meant as a year.
  const age = /[a-z]$/.test(text) ? parseDuration(text, calendarUnits) : undefined;
  if (age !== undefined) return now - age;
  const defaults = bound === "start" ? ["00:00", ":00", ".000"] : ["23:59", ":59", ".999"];
  const parts = timePattern.exec(text)?.groups ?? {};
  const { date, minute = defaults[0], second = defaults[1], fraction = defaults[2], zone = "" } = parts;
  const time = Date.parse(`${date}T${minute}${second}${fraction}${zone}`);
  if (date === undefined || Number.isNaN(time)) return undefined;
  // `Date.parse` accepts days such as 30 February.
  return new Date(date).toISOString().startsWith(date) ? time : undefined;
}

export const checkTimeArgument = (text: string): string | undefined =>
  parseTimeArgument(text, "start", 0) === undefined
    ? `must be a date such as 2027-01-31, a time such as 2027-01-31T14:30, or a duration such as 12h or 7d, not "${text}"`
    : undefined;
