/** @module Parses the values of `-since` and `-until`. As in journalctl(1), a time without a zone is local. */

const unitMilliseconds: Readonly<Record<string, number>> = {
  s: 1000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
  w: 604_800_000,
};

const timePattern =
  /^(?<date>\d{4}-\d\d-\d\d)(?:[T ](?<minute>\d\d:\d\d)(?<second>:\d\d)?(?<fraction>(?<=:\d\d:\d\d)\.\d{3})?(?<zone>Z|[+-]\d\d:\d\d)?)?$/;

/**
 * Parses a date, a date with a time, or a duration before `now`.
 * @param bound `end` selects the last millisecond of the given day, minute or second, so that `-until` includes it
 * @returns milliseconds since the epoch, or undefined if the text is invalid
 */
export function parseTimeArgument(text: string, bound: "start" | "end", now: number): number | undefined {
  const [, amount, unit = ""] = /^(\d{1,7})([smhdw])$/.exec(text) ?? [];
  if (amount !== undefined) return now - Number(amount) * unitMilliseconds[unit]!;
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
