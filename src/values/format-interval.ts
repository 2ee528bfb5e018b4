/** @module Formats a length of time for people. */

const units = [
  ["d", 86_400_000],
  ["h", 3_600_000],
  ["m", 60_000],
  ["s", 1000],
] as const;

/** Formats a number of milliseconds in one unit, as in `45m`. */
export function formatInterval(milliseconds: number): string {
  const [unit, size] = units.find(([, one]) => milliseconds >= 2 * one) ?? units[3];
  return `${Math.floor(milliseconds / size)}${unit}`;
}
