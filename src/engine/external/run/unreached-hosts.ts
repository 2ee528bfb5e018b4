/** @module Refuses a saved plan or a destroy in which a host that is down would leave the other hosts half-changed. */

import { isLiveReadType, unavailableHostError } from "../../../core/index.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { isIdle } from "../../../revision/forecast.ts";
import { isNull } from "../../../values/value.ts";
import type { Plan } from "../../plan.ts";

/** Returns the error for a plan that must be applied as a whole, if it changes both reached and unreached hosts. */
export function checkUnreachedHosts({ changes, mode }: Plan): Diagnostic | undefined {
  const changing = changes.filter(
    ({ type, host, decision, after }) =>
      host !== undefined &&
      decision.action !== "none" &&
      !(isIdle(decision) || isLiveReadType(type) || (isNull(after) && decision.keeps)),
  );
  const down = new Set(changing.filter(({ unreached }) => unreached).map(({ host }) => host));
  const [first] = down;
  if (first === undefined || changing.every(({ host }) => down.has(host))) return undefined;
  const advice =
    mode === "destroy" ? "run without -engine" : `apply without a plan file, or add -limit='!${first}'`;
  return unavailableHostError(first, "down", `To change only the other hosts, ${advice}.`);
}
