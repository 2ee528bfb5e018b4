/** @module Implements the date and time functions, which operate on RFC 3339 timestamps. */
import { parseNanoseconds } from "../../../values/duration.ts";
import { numberType, stringType } from "../../../values/type.ts";
import { numberValue, stringValue, unknownValue } from "../../../values/value.ts";
import {
  type EagerFunction,
  type FunctionError,
  functionError,
  isFunctionError,
} from "../function-definition.ts";
import { parameter, stringArgument, stringFunction } from "./arguments.ts";

interface ParsedTimestamp {
  /** The number of nanoseconds since the Unix epoch. */
  readonly nanoseconds: bigint;
  /** The time zone offset, in minutes east of UTC. */
  readonly offsetMinutes: number;
}

const timestampPattern = /^(\d{4})-(\d\d)-(\d\d)T(\d\d):(\d\d):(\d\d)(?:\.(\d+))?(Z|([+-])(\d\d):(\d\d))$/;

function parseTime(value: string): ParsedTimestamp | FunctionError {
  const match = timestampPattern.exec(value);
  if (match === null)
    return functionError(`not a valid RFC3339 timestamp: ${describeInvalidTimestamp(value)}`);
  const [, year, month, day, hour, minute, second, fraction = "", zone, sign, zoneHour, zoneMinute] = match;
  const date = new Date(0);
  // Avoid `Date.UTC`, which interprets the years 0-99 as 1900-1999.
  date.setUTCFullYear(Number(year), Number(month) - 1, Number(day));
  date.setUTCHours(Number(hour), Number(minute), Number(second));
  const milliseconds = date.getTime();
  const roundTrip = date.toISOString().slice(0, 19);
  if (roundTrip !== value.slice(0, 19))
    return functionError("not a valid RFC3339 timestamp: the date or time is out of range");
  const offset = zone === "Z" ? 0 : (Number(zoneHour) * 60 + Number(zoneMinute)) * (sign === "-" ? -1 : 1);
  const nanoseconds =
    BigInt(milliseconds - offset * 60_000) * 1_000_000n + BigInt(fraction.slice(0, 9).padEnd(9, "0"));
  return { nanoseconds, offsetMinutes: offset };
}

function describeInvalidTimestamp(value: string): string {
  if (!/^\d{4}-/.test(value)) return `cannot use ${JSON.stringify(value.slice(0, 4))} as year`;
  if (/^\d{4}-\d\d-\d\d[^T]/.test(value)) return "missing required time introducer 'T'";
  if (/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?$/.test(value)) return "missing UTC offset";
  return "must have the form YYYY-MM-DDThh:mm:ssZ";
}

/** Returns a `Date` whose UTC fields hold the local date and time of a timestamp. */
const toLocalDate = ({ nanoseconds, offsetMinutes }: ParsedTimestamp): Date =>
  new Date(Number(nanoseconds / 1_000_000n) + offsetMinutes * 60_000);

/** Formats the year of a date with at least four digits, as Go does. */
function formatYear(date: Date): string {
  const year = date.getUTCFullYear();
  return (year < 0 ? "-" : "") + String(Math.abs(year)).padStart(4, "0");
}

function formatTime(time: ParsedTimestamp): string {
  const date = toLocalDate(time);
  const afterYear = date.toISOString().slice(-20, -5);
  return formatYear(date) + afterYear + formatOffset(time.offsetMinutes, ":", "Z");
}

function formatOffset(offsetMinutes: number, separator: string, utc: string): string {
  if (offsetMinutes === 0 && utc !== "") return utc;
  const size = Math.abs(offsetMinutes);
  return (
    (offsetMinutes < 0 ? "-" : "+") +
    padTwoDigits(Math.floor(size / 60)) +
    separator +
    padTwoDigits(size % 60)
  );
}

const padTwoDigits = (value: number): string => String(value).padStart(2, "0");

function timeadd(value: string, duration: string): string | FunctionError {
  const time = parseTime(value);
  if (isFunctionError(time)) return time;
  const added = parseNanoseconds(duration);
  if (typeof added === "string") return functionError(`time: ${added}`);
  return formatTime({ ...time, nanoseconds: time.nanoseconds + added });
}

const months = "January February March April May June July August September October November December".split(
  " ",
);
const weekdays = "Sunday Monday Tuesday Wednesday Thursday Friday Saturday".split(" ");

function formatdate(format: string, value: string): string | FunctionError {
  const time = parseTime(value);
  if (isFunctionError(time)) return { ...time, argument: 1 };
  let result = "";
  for (const [token] of format.matchAll(/'(?:[^']|'')*'?|([A-Za-z])\1*|[^A-Za-z']+/g)) {
    if (token.startsWith("'")) {
      if (
        token.length < 2 ||
        !token.endsWith("'") ||
        (/^'(?:'')*[^']*''$/.test(token) && token.length > 2 && !isClosed(token))
      ) {
        return functionError("unterminated literal '", 0);
      }
      result += token === "''" ? "'" : token.slice(1, -1).replaceAll("''", "'");
    } else if (/^[A-Za-z]/.test(token)) {
      const text = formatVerb(token, time);
      if (typeof text === "object") return { ...text, argument: 0 };
      result += text;
    } else result += token;
  }
  return result;
}

/** Checks whether a quoted literal in a date format is terminated, which requires an even number of quotes. */
function isClosed(token: string): boolean {
  return (token.split("'").length - 1) % 2 === 0;
}

function formatVerb(verb: string, time: ParsedTimestamp): string | FunctionError {
  const date = toLocalDate(time);
  const hour = date.getUTCHours();
  const choices: Readonly<Record<string, string>> = {
    YY: padTwoDigits(date.getUTCFullYear() % 100),
    YYYY: formatYear(date),
    M: String(date.getUTCMonth() + 1),
    MM: padTwoDigits(date.getUTCMonth() + 1),
    MMM: months[date.getUTCMonth()]!.slice(0, 3),
    MMMM: months[date.getUTCMonth()]!,
    D: String(date.getUTCDate()),
    DD: padTwoDigits(date.getUTCDate()),
    EEE: weekdays[date.getUTCDay()]!.slice(0, 3),
    EEEE: weekdays[date.getUTCDay()]!,
    h: String(hour),
    hh: padTwoDigits(hour),
    H: String(hour % 12 || 12),
    HH: padTwoDigits(hour % 12 || 12),
    AA: hour < 12 ? "AM" : "PM",
    aa: hour < 12 ? "am" : "pm",
    m: String(date.getUTCMinutes()),
    mm: padTwoDigits(date.getUTCMinutes()),
    s: String(date.getUTCSeconds()),
    ss: padTwoDigits(date.getUTCSeconds()),
    Z: formatOffset(time.offsetMinutes, ":", "Z"),
    ZZZ: formatOffset(time.offsetMinutes, "", "UTC"),
    ZZZZ: formatOffset(time.offsetMinutes, "", ""),
    ZZZZZ: formatOffset(time.offsetMinutes, ":", ""),
  };
  if (Object.hasOwn(choices, verb)) return choices[verb]!;
  const forms = Object.keys(choices).filter((form) => form[0] === verb[0]);
  if (forms.length === 0) return functionError(`invalid date format verb ${JSON.stringify(verb)}`);
  return functionError(
    `invalid date format verb ${JSON.stringify(verb)}: must be one of ${forms.join(", ")}`,
  );
}

/** The times that `plantimestamp()` and `timestamp()` return. */
export interface TimestampFunctionClock {
  /** The time at which the plan was created. If it is undefined, `plantimestamp()` returns an unknown value. */
  readonly planTime?: Date;
  /** The time that `timestamp()` returns. It is undefined during planning, which makes the result unknown. */
  readonly now?: Date;
}

const formatToSeconds = (date: Date): string => date.toISOString().replace(/\.\d+Z$/, "Z");

export function timeFunctions({ planTime, now }: TimestampFunctionClock): readonly EagerFunction[] {
  const current = (name: string, date: Date | undefined): EagerFunction => ({
    name,
    params: [],
    returnType: stringType,
    call: () =>
      date === undefined ? unknownValue(stringType, { notNull: true }) : stringValue(formatToSeconds(date)),
  });
  return [
    stringFunction("timeadd", ["timestamp", "duration"], timeadd),
    stringFunction("formatdate", ["format", "time"], formatdate),
    {
      name: "timecmp",
      params: [parameter("timestamp_a", stringType), parameter("timestamp_b", stringType)],
      returnType: numberType,
      call: (args) => {
        const [a, b] = args.map((value) => parseTime(stringArgument(value)));
        if (isFunctionError(a!)) return { ...a, argument: 0 };
        if (isFunctionError(b!)) return { ...b, argument: 1 };
        return numberValue(a!.nanoseconds < b!.nanoseconds ? -1 : a!.nanoseconds > b!.nanoseconds ? 1 : 0);
      },
    },
    current("timestamp", now),
    current("plantimestamp", planTime),
  ];
}
