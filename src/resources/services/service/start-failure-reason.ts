/**
 * @module Explains why a service is not running although it was started.
 */

import type { Difference } from "../../framework/index.ts";
import { markOutput, parseUnitProperties, quoted, splitNonEmptyLines } from "../../framework/index.ts";
import type { ServiceFacts } from "./init-system.ts";

/** The value of `CLD_EXITED` in waitid(2). Any other non-zero `ExecMainCode` means that a signal ended the process. */
const exitedNormally = 1;

/** Returns whether the service is down although the settings require it to run. A finished oneshot unit is not down. */
export const isDown = ({ running, idle }: ServiceFacts, settings: { readonly running: unknown }): boolean =>
  settings.running === true && !running && idle !== true;

/** Describes the drift of `running` if it is the result of a crash. */
export function describeCrash(facts: ServiceFacts | undefined): readonly Difference[] | undefined {
  if (facts?.crashResult === undefined) return undefined;
  return [{ text: "systemd reports the unit as failed.", cause: `crashed (result: ${facts.crashResult})` }];
}

/** Builds the error detail that explains why a service stopped. It ends with the last log lines. */
export function explainStoppedService(name: string, { lastRun = "" }: ServiceFacts): string {
  const [properties = "", ...rest] = lastRun.split("\n\n");
  const log = splitNonEmptyLines(rest.join("\n")).map((line) => `\n  ${markOutput(line)}`);
  const logText = log.length === 0 ? "" : `Its last log lines follow.${log.join("")}`;
  return `Service ${quoted(name)} ${describeEnd(properties)}. ${logText || "Check its log on the host."}`;
}

function describeEnd(text: string): string {
  const properties = parseUnitProperties(text);
  const number = (name: string) => Number(properties.get(name) ?? 0);
  if (properties.get("ConditionResult") === "no" && number("ConditionTimestampMonotonic") > 0)
    return "was skipped by systemd because a start condition in its unit file is not met";
  const [code, status] = [number("ExecMainCode"), number("ExecMainStatus")];
  const microseconds = number("ExecMainExitTimestampMonotonic") - number("ExecMainStartTimestampMonotonic");
  // systemd discards these properties when it unloads an inactive unit, and other init systems do not have them.
  if (code === 0 || microseconds < 0) return "did not keep running after it was started";
  const when = `${(microseconds / 1e6).toFixed(1)} s after it started`;
  return code === exitedNormally
    ? `exited ${when} (status ${status})`
    : `was killed ${when} (signal ${status})`;
}
