/** @module Declares the options of `conn3x schedules set`. */

import { parseDuration } from "../../values/duration.ts";
import { checkDuration, type OptionSpec } from "../command-line/option.ts";
import { flag, selectionOptions, variableOptions } from "../command-line/shared-options.ts";
import { unmanaged } from "../command-line/unmanaged-options.ts";

const checkSeconds = (text: string): string | undefined =>
  checkDuration(text) ?? (parseDuration(text)! >= 1000 ? undefined : `must be at least 1s, not "${text}"`);

export const setOptions = [
  {
    kind: "value",
    name: "procedure",
    value: "NAME",
    description: "Run this procedure instead of a drift check, without further approval",
  },
  {
    kind: "value",
    name: "every",
    value: "DURATION",
    check: checkSeconds,
    description: "Run at this interval, such as 30m or 6h",
  },
  {
    kind: "value",
    name: "cron",
    value: "EXPRESSION",
    description:
      'Run at these times in UTC, such as "0 6 * * MON-FRI". Start with CRON_TZ=ZONE for another time zone',
  },
  {
    kind: "value",
    name: "worker-timeout",
    value: "DURATION",
    check: checkSeconds,
    description:
      "Report the hosts of a zone as failed if none of its workers is free for this long (default 2m)",
  },
  {
    kind: "value",
    name: "signing-key",
    value: "FILE",
    description: "SSH key that signs the schedule (default: CONN3X_SIGNING_KEY)",
  },
  // Only a command that declares this option may start programs, and signing needs ssh-keygen.
  { ...flag("no-exec", "Do not start local programs"), hidden: true },
  unmanaged,
  ...variableOptions,
  ...selectionOptions,
] as const satisfies readonly OptionSpec[];

export type ScheduleSetOption = (typeof setOptions)[number];
