/** @module Formats the time that has passed since an event. */
import { formatInterval } from "../values/format-interval.ts";

/** Formats the age of an RFC 3339 timestamp, as in `45m ago`. */
export const formatAge = (time: string, now: Date): string =>
  `${formatInterval(Math.max(0, now.getTime() - Date.parse(time)))} ago`;
