/**
 * @module Validates the schedule of a cron job according to crontab(5).
 *
 * Cron ignores an entire file if one line is invalid, and reports that only in its log. Existing libraries are
 * unsuitable because they accept Quartz and Jenkins syntax, which cron rejects.
 */
import { type Show, splitWords } from "../../framework/index.ts";

const nicknames = splitWords("@reboot @yearly @annually @monthly @weekly @daily @midnight @hourly");

interface CronScheduleField {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  /** The symbolic names of the field's values, such as `jan` and `feb`. The first name stands for `min`. */
  readonly names?: readonly string[];
}

const fields: readonly CronScheduleField[] = [
  { name: "minute", min: 0, max: 59 },
  { name: "hour", min: 0, max: 23 },
  { name: "day of the month", min: 1, max: 31 },
  { name: "month", min: 1, max: 12, names: splitWords("jan feb mar apr may jun jul aug sep oct nov dec") },
  { name: "day of the week", min: 0, max: 7, names: splitWords("sun mon tue wed thu fri sat") },
];

/** Returns a validation message if the schedule is neither five valid cron fields nor a shortcut such as `@daily`. */
export function checkSchedule(schedule: string, show: Show): string | undefined {
  if (nicknames.includes(schedule)) return undefined;
  const words = splitWords(schedule);
  if (words.length !== fields.length)
    return `must be five fields (minute, hour, day, month, weekday) such as "30 2 * * *", or one of ${nicknames.join(", ")}`;
  const wrong = fields.findIndex((field, i) => !words[i]!.split(",").every((range) => isRange(range, field)));
  if (wrong < 0) return undefined;
  const { name, min, max } = fields[wrong]!;
  return `must have a valid ${name} field (values from ${min} to ${max}, ascending ranges, or step values)${show(`, not "${words[wrong]}"`)}`;
}

function isRange(text: string, { min, max, names = [] }: CronScheduleField): boolean {
  const [whole, from, to, step] = /^(?:\*|(\w+)(?:-(\w+))?)(?:\/(\d+))?$/.exec(text.toLowerCase()) ?? [];
  if (whole === undefined) return false;
  // Reject intervals that exceed the field's range, because `*/90` would not run every 90 minutes. Also reject forms
  // such as `5/10`, which Debian's cron does not accept.
  if (step !== undefined && (Number(step) < 1 || Number(step) > max + 1 || (from && !to))) return false;
  if (from === undefined) return true;
  const toNumber = (word: string) => (/^\d+$/.test(word) ? Number(word) : min + names.indexOf(word));
  const [first, last] = [toNumber(from), toNumber(to ?? from)];
  return min <= first && first <= last && last <= max;
}
