/** @module Renders a complete plan as text for the terminal. */

import type { Colors } from "picocolors/types";
import { formatNameList } from "../../diagnostics/name-list.ts";
import { sanitizeText, wrapToString } from "../../diagnostics/terminal-text.ts";
import type { OutputChange, Plan, PlannedChange } from "../../engine/index.ts";
import { changesHost, classifyEffect } from "../../engine/json/index.ts";
import type { InstancePlanAction } from "../../revision/plan-decision.ts";
import { withMark } from "../../values/marks.ts";
import type { Value } from "../../values/value.ts";
import { renderSections } from "./circuits/plan-sections.ts";
import { renderRiskSummary } from "./circuits/risk-summary.ts";
import { createPlanListing } from "./circuits/row-grouping.ts";
import { renderPlanSummary } from "./circuits/summary-counts.ts";
import { describeCoverage, renderRolloutOrder } from "./circuits/targeting-and-rollout-lines.ts";
import { findDriftedInstances, renderDrift } from "./drift.ts";
import { foldChanges, formatAddressWithoutHost, type GroupedPlanEntry } from "./group-identical-changes.ts";
import { hidePrivateKeys } from "./hide-private-keys.ts";
import { suggestOnboarding } from "./onboarding-text.ts";
import { type ChangeSymbol, formatLine, markColor } from "./plan-line.ts";
import { getActionMark } from "./resource-block.ts";
import { findUncertainChanges, formatUncertainHosts } from "./uncertain-changes.ts";
import {
  collectHosts,
  formatHostCount,
  formatOnHosts,
  nameUnreadHosts,
  selectComparedChanges,
} from "./unrefreshed-hosts.ts";
import { diffLines, valuesDiffer } from "./value-diff.ts";
import { createLabelFormatter, defaultFormatter } from "./value-lines.ts";

export const planFormats = ["circuits", "resources", "markdown", "html"] as const;

/** The plan formats that produce plain text. */
type PlanFormat = Exclude<(typeof planFormats)[number], "markdown" | "html">;

export interface PlanRenderOptions {
  readonly colors: Colors;
  readonly width: number;
  /**
   * The output format. `circuits` shows steps and handlers, and `resources` shows the underlying Terraform resources.
   */
  readonly format: PlanFormat;
  /** Whether to show each host separately instead of merging identical changes. */
  readonly expand: boolean;
  /** Whether to list the delete, create and update operations that make up each replacement. Defaults to false. */
  readonly replaceSteps?: boolean;
}

/** The maximum number of host names that are listed under a change that applies to several hosts. */
const maxListedHosts = 20;

/** A longer plan and its summary line do not fit on a screen of 24 lines, so it ends with a summary of its risks. */
const maxShortPlanLines = 20;

/** Renders all planned changes, followed by the summary line and the changes to outputs. */
export function renderPlan(plan: Plan, options: PlanRenderOptions): string {
  if (plan.mode === "refresh-only") return renderRefreshOnly(plan, options);
  const outputs = renderOutputChanges(plan.outputs, options.colors);
  if (isEmptyPlan(plan))
    return wrapToString(
      renderNoChanges(plan, options.colors),
      options.format === "circuits" ? options.width : Infinity,
    );
  const circuitChanges = options.format === "circuits" ? plan.changes.filter(belongsToCircuit) : [];
  const others =
    circuitChanges.length === 0 ? plan.changes : plan.changes.filter((each) => !belongsToCircuit(each));
  const resources = renderResources(others, options);
  const sections = renderSections(createPlanListing(circuitChanges), options);
  const isLong =
    options.format === "circuits" &&
    (sections + resources).split("\n", maxShortPlanLines + 1).length > maxShortPlanLines;
  const risks = isLong ? renderRiskSummary(createPlanListing(plan.changes), options) : "";
  const last =
    options.format === "circuits"
      ? renderPlanSummary(plan, options)
      : renderResourceSummary(plan, options.colors);
  const advice = suggestOnboarding(plan);
  const note = advice && `\n${wrapToString(advice, options.width)}\n`;
  return `${sections}${resources}${sections !== "" && resources === "" ? "\n" : ""}${renderDeferredReads(plan, options)}${risks}${renderRolloutOrder(plan, options.width)}${last}\n${note}${outputs}`;
}

/**
 * Renders a row with OpenTofu's `<=` symbol for each data source that is read during the apply. Returns an empty string
 * if there are none.
 */
export function renderDeferredReads(
  { deferredReads = [] }: Plan,
  { colors, expand }: PlanRenderOptions,
): string {
  const sources = Map.groupBy(deferredReads.toSorted(), (address) =>
    expand ? address : address.replace(lastKey, ""),
  );
  const rows = [...sources].map(([source, [first, ...more]]) => {
    const name = more.length === 0 ? first! : `${source} (${instanceCount(more.length + 1)})`;
    return ` ${colors.cyan("<=")} ${colors.bold(sanitizeText(name))}  will be read during apply\n`;
  });
  return rows.length === 0 ? "" : `${rows.join("")}\n`;
}

const lastKey = /\[(?:\d+|"(?:[^"\\]|\\.)*")\]$/;

/** Renders changes as resource blocks in the style of OpenTofu. Returns an empty string if nothing changes. */
export function renderResources(changes: readonly PlannedChange[], options: PlanRenderOptions): string {
  const entries = foldChanges(
    changes.map((one) => (isNoOp(one) ? one : hidePrivateKeys(one))),
    options,
  );
  const shown = entries.map((entry) => `${renderEntry(entry, options)}\n\n`).join("");
  return entries.length === 0 ? "" : `\n${renderLegend(entries, options.colors)}\n${shown}`;
}

/** Checks whether a plan has no resource changes, moves, imports or output changes. */
export const isEmptyPlan = ({ changes, outputs }: Plan): boolean =>
  changes.every(isNoOp) && !outputs.some(({ before, after }) => valuesDiffer(before, after));

export const belongsToCircuit = ({ circuit }: PlannedChange): boolean => circuit !== undefined;

/** Checks whether an instance is unchanged and is neither moved nor imported. */
const isNoOp = ({ decision, movedFrom, importing }: PlannedChange): boolean =>
  decision.action === "none" && movedFrom === undefined && importing === undefined;

function renderRefreshOnly(plan: Plan, options: PlanRenderOptions): string {
  const drift = renderDrift(plan, options);
  const note = (text: string): string => `${wrapToString(text, options.width)}\n`;
  if (findDriftedInstances(plan.changes).length > 0)
    return drift + note("A refresh records these changes in the state and does not modify any host.");
  // Without this note, -detailed-exitcode would exit with 2 for no visible reason.
  return plan.stateChanged
    ? drift +
        note(
          "Values that Conn3x does not manage have changed on the hosts. A refresh records them in the state.",
        )
    : `\n${note('The hosts were compared with the state. Run "conn3x drift" to include changes that an earlier refresh recorded.')}${drift}`;
}

/** Renders the message for an empty plan. It says "No changes" only if every selected host was read. */
function renderNoChanges(plan: Plan, colors: Colors): string {
  const unread = nameUnreadHosts(plan).trimEnd();
  const heading = unread
    ? colors.yellow(sanitizeText(unread))
    : plan.needsReview
      ? colors.yellow(sanitizeText(`Review ${formatNameList(plan.needsReview)}.`))
      : colors.green("No changes.");
  return `\n${colors.bold(heading)} ${describeEmptyPlan(plan)}${describeCoverage(plan)}\n`;
}

/** The warnings about held drift. Every engine reports them, whereas only the embedded one reveals its decisions. */
const heldDriftCodes = [
  "setting-changed-on-host",
  "object-missing-on-host",
  "needs-held-object",
  "package-upgrades-available",
];

function describeEmptyPlan({ changes, mode, isPartial, coverage, needsReview, diagnostics }: Plan): string {
  if (changes.length === 0 && coverage?.failed) return "Every selected step depends on a failed host.";
  if (changes.length === 0 && (coverage?.skipped || needsReview)) return "No other host is selected.";
  if (mode === "destroy") return "There is nothing to destroy.";
  if (changes.length === 0)
    return isPartial
      ? "No step or resource matches the selection."
      : "The configuration does not manage any objects.";
  if (diagnostics.some(({ code }) => heldDriftCodes.includes(code)))
    return 'The hosts differ from the configuration, but the drift mode "warn" keeps those differences.';
  const read = selectComparedChanges(changes);
  if (read.length === 0) return "The state matches the configuration, but drift was not checked.";
  const subject =
    read.length < changes.length ? "objects that were read" : isPartial ? "selected objects" : "hosts";
  return `The ${subject} match the configuration.\n\nChecked ${instanceCount(read.length)}${formatOnHosts(collectHosts(read).size)} and found nothing to do.`;
}

const instanceCount = (count: number): string => `${count} ${count === 1 ? "instance" : "instances"}`;

/**
 * Renders the "Conn3x will perform the following actions" heading, with a legend of the change symbols that appear in
 * the plan.
 */
function renderLegend(entries: readonly GroupedPlanEntry[], colors: Colors): string {
  const present = new Set(entries.map(({ changes }) => getActionMark(changes[0]!.decision)));
  const words: readonly [ChangeSymbol, string][] = [
    ["+", "create"],
    ["~", "update in place"],
    ["-/+", "delete and then create replacement"],
    ["+/-", "create replacement and then delete"],
    ["-", "delete"],
  ];
  const marks = words
    .filter(([mark]) => present.has(mark))
    .map(([mark, word]) => `  ${markColor(mark, colors)(mark.padStart(3))} ${word}\n`);
  return marks.length === 0
    ? "Conn3x will perform the following actions:\n"
    : `Conn3x will perform the following actions, indicated with these symbols:\n${marks.join("")}`;
}

function renderEntry(entry: GroupedPlanEntry, { colors, width }: PlanRenderOptions): string {
  const { changes, reason, notes, steps, block } = entry;
  const [first] = changes;
  const subject = changes.length === 1 ? first!.address : groupName(changes);
  const comment = `  ${colors.bold(`# ${sanitizeText(subject)}${formatDeposedSuffix(changes)}`)} ${sanitizeText(reason)}`;
  const origins = notes.map((note) => `  # ${sanitizeText(note)}`);
  const hosts = changes.length === 1 ? [] : hostLines(changes, width);
  const more = [...hosts, ...steps.map((step, i) => `#   ${i + 1}. ${sanitizeText(step)}`)];
  const dimmed = more.map((text) => `  ${colors.dim(text)}`);
  return [comment, ...origins, ...dimmed, ...block.map((each) => formatLine(each, colors))].join("\n");
}

/**
 * Returns a suffix such as ` (deposed object 6f5eb581)` for an object that is left over from a replacement, as OpenTofu
 * does.
 */
function formatDeposedSuffix(changes: readonly PlannedChange[]): string {
  const { deposed } = changes[0]!;
  if (deposed === undefined) return "";
  return changes.length === 1 ? ` (deposed object ${deposed})` : " (deposed objects)";
}

/**
 * Returns the heading for a change that is identical on several hosts, such as `conn3x_package.web__tools (curl) on 3
 * hosts`.
 */
function groupName(changes: readonly PlannedChange[]): string {
  return `${formatAddressWithoutHost(changes[0]!)} on ${formatHostCount(collectHosts(changes).size)}`;
}

function hostLines(changes: readonly PlannedChange[], width: number): string[] {
  // A host can occur more than once, because an instance can have several deposed objects.
  const hosts = [...collectHosts(changes)];
  const more = hosts.length - maxListedHosts;
  const words = hosts
    .slice(0, maxListedHosts)
    .map((host, i) => (i === Math.min(hosts.length, maxListedHosts) - 1 ? host : `${host},`));
  if (more > 0) words.push(`and ${more} more (use -expand to list them)`);
  const lines: string[] = [];
  for (const word of words) {
    const last = lines.at(-1);
    if (last === undefined || last.length + word.length + 3 > width) lines.push(`#   ${word}`);
    else lines[lines.length - 1] = `${last} ${word}`;
  }
  return lines;
}

/** Returns the summary of `-format=resources`: `Plan: 0 to create, 1 to update, ... 1 of 20 hosts will change.` */
function renderResourceSummary(plan: Plan, colors: Colors): string {
  const { changes } = plan;
  const count = (action: InstancePlanAction): number =>
    changes.filter(({ decision }) => decision.action === action).length;
  const uncertain = findUncertainChanges(changes);
  const changing = collectHosts(changes.filter((change) => changesHost(change) && !uncertain.has(change)));
  const possible = formatUncertainHosts(collectHosts([...uncertain]).difference(changing).size);
  const all = collectHosts(changes).size;
  const deletions = changes.filter(({ decision }) => decision.action === "delete");
  const effects = deletions.map(classifyEffect);
  const forgotten = effects.filter((effect) => effect !== "kept" && effect !== "removed").length;
  const kept = effects.filter((effect) => effect === "kept").length;
  const imported = changes.filter(({ importing }) => importing !== undefined).length;
  return (
    `${colors.bold("Plan:")} ${nameUnreadHosts(plan)}${imported === 0 ? "" : `${imported} to import, `}${count("create")} to create, ${count("update")} to update, ${count("replace")} to replace, ` +
    `${deletions.length - kept - forgotten} to delete, ${kept === 0 ? "" : `${kept} to leave on the host, `}${forgotten === 0 ? "" : `${forgotten} to forget, `}${count("none")} unchanged.` +
    (all === 0 ? "" : ` ${changing.size} of ${formatHostCount(all)} will change${possible}.`) +
    describeCoverage(plan)
  );
}

/** Renders the "Changes to outputs" section. Returns an empty string if all outputs are unchanged. */
export function renderOutputChanges(outputs: readonly OutputChange[], colors: Colors): string {
  const changed = outputs.filter(({ before, after }) => valuesDiffer(before, after));
  if (changed.length === 0) return "";
  const label = createLabelFormatter(
    changed.map(({ name }) => name),
    false,
    defaultFormatter,
  );
  const style = { ...defaultFormatter, requiresReplace: [], drifted: [] };
  const lines = changed.flatMap(({ name, before, after, sensitive }) => {
    const position = { path: [{ attribute: name }], depth: 0, label: label(name), end: "" };
    const [old, now] = sensitive ? [markSensitive(before), markSensitive(after)] : [before, after];
    return diffLines(old, now, position, style);
  });
  return `\nChanges to outputs:\n${lines.map((each) => formatLine(each, colors)).join("\n")}\n`;
}

const markSensitive = (value: Value | undefined): Value | undefined =>
  value === undefined ? undefined : withMark(value, "sensitive");
