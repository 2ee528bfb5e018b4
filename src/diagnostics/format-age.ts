/** @module Formats the time that has passed since an event. */

const units = [
  ["d", 86_400_000],
  ["h", 3_600_000],
  ["m", 60_000],
  ["s", 1000],
] as const;

/** Formats the age of an RFC 3339 timestamp, as in `45m ago`. */
export function formatAge(time: string, now: Date): string {
  const age = Math.max(0, now.getTime() - Date.parse(time));
  const [unit, size] = units.find(([, one]) => age >= 2 * one) ?? units[3];
  return `${Math.floor(age / size)}${unit} ago`;
}
