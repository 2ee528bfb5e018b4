/** @module Draws the recent drift checks as stacked bars. It uses SVG, because the page's policy forbids style attributes. */
import { type CheckTotals, problemStates } from "../../../engine/history/index.ts";
import { formatHostCount } from "../unrefreshed-hosts.ts";
import { formatUtcTime } from "./record-html.ts";

/** The states from the bottom of a bar to its top. */
const states = [...problemStates, "ok"] as const;

/** The smallest share of the chart's height, so that one failed host among thousands is visible. */
const minShare = 0.04;

const countAll = ({ counts }: CheckTotals): number =>
  Object.values(counts).reduce((sum, count) => sum + count, 0);

/** Renders one bar for each check. There must be at least one. */
export function checksChartHtml(checks: readonly CheckTotals[]): string {
  const scale = Math.max(1, ...checks.map(countAll));
  const period = new Set([checks[0]!, checks.at(-1)!].map(({ started }) => formatUtcTime(started)));
  return `<div class="chart">${checks.map((check) => barHtml(check, scale)).join("\n")}</div>
<p class="legend">${states.map((state) => `<span data-state="${state}">${state}</span>`).join(" ")}</p>
<p class="note">One bar per check, ${[...period].join(" to ")}. The full height is ${formatHostCount(scale)}.</p>`;
}

function barHtml({ started, counts }: CheckTotals, scale: number): string {
  const present = states.filter((state) => counts[state] !== undefined);
  let total = 0;
  const segments = present.map((state) => {
    const height = Math.round(1000 * Math.max(minShare, counts[state]! / scale));
    total += height;
    return `<rect data-state="${state}" y="${-total}" width="1" height="${height}"/>`;
  });
  const title = `${formatUtcTime(started)}: ${present.map((state) => `${counts[state]} ${state}`).join(", ")}`;
  const top = Math.max(1000, total);
  return `<svg role="img" viewBox="0 ${-top} 1 ${top}" preserveAspectRatio="none"><title>${title}</title>${segments.join("")}</svg>`;
}
