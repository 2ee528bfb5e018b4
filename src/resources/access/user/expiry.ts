/**
 * @module The day on which an account expires: a date in settings, days since 1970-01-01 (UTC) in shadow(5).
 */
const dayLength = 86_400_000;

/** Null for `never`; NaN for what is no date. */
export const expiryDay = (text: string): number | null =>
  text === "never" ? null : Date.parse(`${text}T00:00:00Z`) / dayLength;

export const expiryText = (day: number | null): string =>
  day === null ? "never" : (new Date(day * dayLength).toJSON()?.split("T")[0] ?? "never");

export const hasPassed = (day: number | null): boolean => day !== null && day * dayLength <= Date.now();

/** Day 0 is left out: shadow(5) says that tools read it both as "expired" and as "never". */
export function badExpiry(text: string): string | undefined {
  const day = expiryDay(text);
  return day === null || (day > 0 && expiryText(day) === text)
    ? undefined
    : 'must be "never", or a date after 1970-01-01 such as "2030-12-31"';
}
