/** @module Lists the steps that took the most time in a long apply. */
import { sanitizeLine } from "../../diagnostics/terminal-text.ts";
import type { EventSubject } from "../../engine/index.ts";
import { displayName, stepPath } from "../../values/step-name.ts";
import { formatElapsed } from "./progress.ts";

/** The duration in milliseconds from which an apply counts as long. */
const longApplyMs = 60_000;

const minStepMs = 1000;
const maxListedSteps = 5;

/**
 * Returns the slowest steps, each with its slowest host, or an empty string after a short apply.
 * @param elapsed the duration of the apply in milliseconds
 */
export function renderSlowestSteps<Instance extends EventSubject>(
  instances: readonly Instance[],
  getDuration: (instance: Instance) => number | undefined,
  elapsed: number,
): string {
  if (elapsed < longApplyMs) return "";
  const slow = instances
    .map((instance) => ({ instance, duration: getDuration(instance) ?? 0 }))
    .filter(({ duration }) => duration >= minStepMs)
    .sort((a, b) => b.duration - a.duration);
  const byStep = Map.groupBy(slow, ({ instance }) => stepPath(instance));
  const lines = [...byStep.values()].slice(0, maxListedSteps).map(([slowest]) => {
    const { instance, duration } = slowest!;
    return `${formatElapsed(duration).padStart(8)}  ${sanitizeLine(displayName(instance))}\n`;
  });
  return lines.length === 0 ? "" : `\nSlowest steps of ${formatElapsed(elapsed)}:\n${lines.join("")}`;
}
