/** @module Reads the provider's settings for the copies on hosts. */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { CopyLimits } from "../../host/shell/copies/copy-request.ts";
import { parseSize } from "../../values/byte-size.ts";
import { calendarUnits, parseDuration } from "../../values/duration.ts";
import { getFields } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { Value } from "../../values/value.ts";

const defaultLimits: CopyLimits = { maxAgeMinutes: 30 * 24 * 60, maxBytes: 2 ** 30 };

/** Returns the limits that the provider block sets, or undefined if it switches copies off. */
export function readCopyLimits(config: Value | undefined): CopyLimits | undefined {
  if (readSetting(config, "keep_copies") === false) return undefined;
  return {
    maxAgeMinutes: parseMaxAge(readSetting(config, "copies_max_age")) ?? defaultLimits.maxAgeMinutes,
    maxBytes: parseMaxSize(readSetting(config, "copies_max_size")) ?? defaultLimits.maxBytes,
  };
}

/** Reports the limits in the provider block that are invalid. */
export function checkCopyLimits(config: Value): readonly Diagnostic[] {
  const check = (name: string, parse: (setting: unknown) => number | undefined, expected: string) => {
    const setting = readSetting(config, name);
    if (typeof setting !== "string" || parse(setting) !== undefined) return [];
    const detail = `"${name}" must be ${expected}. To keep no copies, set keep_copies = false.`;
    return [errorDiagnostic("invalid-value", `Invalid value for ${name}`, detail, { attribute: at(name) })];
  };
  return [
    ...check("copies_max_age", parseMaxAge, 'a duration of at least one minute, such as "12h" or "90d"'),
    ...check("copies_max_size", parseMaxSize, 'a size above zero, such as "500M" or "2G"'),
  ];
}

const readSetting = (config: Value | undefined, name: string): unknown =>
  config && getFields(config)?.get(name)?.data;

function parseMaxAge(setting: unknown): number | undefined {
  const milliseconds = typeof setting === "string" ? parseDuration(setting, calendarUnits) : undefined;
  return Math.floor((milliseconds ?? 0) / 60_000) || undefined;
}

const parseMaxSize = (setting: unknown): number | undefined =>
  (typeof setting === "string" && parseSize(setting)) || undefined;
