/** @module Parses durations in the syntax of Go's `time.ParseDuration`, which OpenTofu uses. */
import type { BigFloat } from "./big-float.ts";
import type { Value } from "./value.ts";

export const durationHint = 'The value must be a duration such as "500ms", "30s", "5m" or "1h".';

/** The length of each unit, in nanoseconds. */
type Units = Readonly<Record<string, bigint>>;

const clockUnits = { s: 1_000_000_000n, m: 60_000_000_000n, h: 3_600_000_000_000n };
const goUnits: Units = { ns: 1n, us: 1_000n, µs: 1_000n, μs: 1_000n, ms: 1_000_000n, ...clockUnits };
/** The units from seconds to weeks. */
export const calendarUnits = { ...clockUnits, d: 86_400_000_000_000n, w: 604_800_000_000_000n };

/**
 * Parses a duration such as `-1h30m0.5s`. The result must fit in a signed 64-bit integer, which allows about 292 years.
 *
 * @returns the nanoseconds, or the error message that Go would give
 */
export function parseNanoseconds(text: string, units: Units = goUnits): bigint | string {
  const shown = JSON.stringify(text);
  const [, sign, body = ""] = /^([+-]?)(.*)$/s.exec(text)!;
  if (body === "0") return 0n;
  if (body === "") return `invalid duration ${shown}`;
  let total = 0n;
  for (const [part, whole = "", fraction = "", unit = ""] of body.matchAll(/(\d*)(?:\.(\d*))?([^\d.]*)/g)) {
    if (part === "") continue;
    if (whole === "" && fraction === "") return `invalid duration ${shown}`;
    if (!Object.hasOwn(units, unit))
      return `${unit === "" ? "missing unit" : `unknown unit ${JSON.stringify(unit)}`} in duration ${shown}`;
    total += (BigInt(whole + fraction) * units[unit]!) / 10n ** BigInt(fraction.length);
  }
  const duration = sign === "-" ? -total : total;
  return BigInt.asIntN(64, duration) === duration ? duration : `invalid duration ${shown}`;
}

/**
 * Parses a duration such as `500ms` or `1m30s`. A plain number means seconds.
 *
 * @returns the milliseconds, or undefined if the duration is invalid or negative
 */
export function parseDuration(text: string, units: Units = goUnits): number | undefined {
  const nanoseconds = parseNanoseconds(/^\d+(?:\.\d+)?$/.test(text) ? `${text}s` : text, units);
  return typeof nanoseconds === "string" || nanoseconds < 0n ? undefined : Number(nanoseconds) / 1e6;
}

/** Calls {@link parseDuration} for a setting, which may be a string or a number. */
export const parseDurationValue = ({ data }: Value): number | undefined =>
  parseDuration(typeof data === "string" ? data : String((data as BigFloat | null)?.toNumber?.()));
