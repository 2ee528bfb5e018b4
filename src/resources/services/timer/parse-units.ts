/** @module Derives the settings of a timer step from its unit files during an import. It reverses `renderUnits`. */

import type { PartialValues } from "../../framework/index.ts";
import type { TimerSettings } from "./schema.ts";

/** Returns the values of a key in a unit file, in which `%%` stands for a percent sign. */
export const readValues = (unit: string, key: string): readonly string[] =>
  [...unit.matchAll(new RegExp(`^${key} *= *(.+)$`, "gm"))].map(([, value]) => value!.replaceAll("%%", "%"));

const readValue = (unit: string, key: string): string | null => readValues(unit, key).at(-1) ?? null;

/** Returns the content of a single word in double quotes, or undefined for any other text. */
function unquote(text: string): string | undefined {
  try {
    return text.startsWith('"') ? JSON.parse(text) : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Returns the settings that two unit files express. If the units were written by hand, the next plan shows the lines
 * that a timer step cannot express.
 */
export function parseUnits(name: string, timer: string, service: string): PartialValues<TimerSettings> {
  const start = readValue(service, "ExecStart");
  const description = readValue(timer, "Description");
  const variables = readValues(service, "Environment").flatMap((text) => {
    const [, variable, value] = /^(\w+)=(.*)$/s.exec(unquote(text) ?? text) ?? [];
    return variable === undefined ? [] : [[variable, value!] as const];
  });
  return {
    command: start && (unquote(start.replace(/^\/bin\/sh -c /, "").replaceAll("$$", "$")) ?? start),
    description: description === name ? null : description,
    on_calendar: readValue(timer, "OnCalendar"),
    on_boot: readValue(timer, "OnBootSec"),
    interval: readValue(timer, "OnUnitActiveSec"),
    randomized_delay: readValue(timer, "RandomizedDelaySec"),
    persistent: /^(true|yes|on|1)$/.test(readValue(timer, "Persistent") ?? "") || null,
    user: readValue(service, "User"),
    cwd: readValue(service, "WorkingDirectory"),
    environment: variables.length === 0 ? null : Object.fromEntries(variables),
  };
}
