/** @module Rejects the cron expressions that Temporal would interpret differently from crontab(5). */

/** Returns a sentence that explains the difference, or undefined if there is none. Temporal validates the rest. */
export function checkCron(expression: string): string | undefined {
  const fields = expression
    .trim()
    .replace(/^(?:CRON_)?TZ=\S+\s+/, "")
    .split(/\s+/);
  if (fields[0]!.startsWith("@")) return undefined;
  if (fields.length !== 5)
    return 'A cron expression must have five fields: the minute, hour, day of the month, month and day of the week, as in -cron="0 6 * * *".';
  const isRestricted = (field: string): boolean => !/^[*?]/.test(field);
  return isRestricted(fields[2]!) && isRestricted(fields[4]!)
    ? "The cron expression restricts both the day of the month and the day of the week. Temporal would require both to match, unlike cron. Create one schedule for each of them."
    : undefined;
}
