import { expect, test } from "vitest";
import { parseTimeArgument } from "./time-argument.ts";

const now = Date.parse("2027-01-10T12:00:00Z");

test.each([
  ["90m", "start", "2027-01-10T10:30:00.000Z"],
  ["7d", "end", "2027-01-03T12:00:00.000Z"],
  ["1w", "start", "2027-01-03T12:00:00.000Z"],
  ["2027-01-04T09:30Z", "start", "2027-01-04T09:30:00.000Z"],
  ["2027-01-04T09:30+02:00", "end", "2027-01-04T07:30:59.999Z"],
  ["2027-01-04 09:30:12.345Z", "end", "2027-01-04T09:30:12.345Z"],
] as const)("parses %s as the %s of a period", (text, bound, expected) => {
  expect(new Date(parseTimeArgument(text, bound, now)!).toISOString()).toBe(expected);
});

test("a date covers the whole local day", () => {
  expect(parseTimeArgument("2027-01-04", "start", now)).toBe(new Date(2027, 0, 4).getTime());
  expect(parseTimeArgument("2027-01-04", "end", now)).toBe(new Date(2027, 0, 5).getTime() - 1);
});

test.each(["", "7", "-7d", "yesterday", "2027-02-30", "2027-13-01", "2027-01-04T25:00", "04/01/2027"])(
  "rejects %j",
  (text) => expect(parseTimeArgument(text, "start", now)).toBeUndefined(),
);
