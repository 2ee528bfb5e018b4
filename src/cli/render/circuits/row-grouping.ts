/**
 * @module Collapses a step into a single plan row for all hosts that have the same action and reason. Each distinct
 * diff is shown once below the row. Context lines and computed values are ignored when diffs are compared.
 */

import type { PlannedChange } from "../../../engine/index.ts";
import { classifyEffect, isBookkeeping } from "../../../engine/json/index.ts";
import { getRootName } from "../../../revision/edits-and-drift.ts";
import { getActionPhase, runsBeforeAction } from "../../../revision/handlers/maintenance-change.ts";
import { parseAddress, withKey } from "../../../values/address.ts";
import { formatMemberPath } from "../../../values/step-name.ts";
import { hidePrivateKeys } from "../hide-private-keys.ts";
import type { PlanOutputLine } from "../plan-line.ts";
import { findUncertainChanges, formatUncertainHosts } from "../uncertain-changes.ts";
import { collectHosts, formatHostCount } from "../unrefreshed-hosts.ts";
import { createRemovedTriggerFinder } from "./deleted-notifying-steps.ts";
import { remainingSideEffects } from "./drift-descriptions.ts";
import { foldBookkeeping } from "./fold-bookkeeping.ts";
import { type ActionVerbTense, describeRowAction, isNewGuardedCommand } from "./planned-action-text.ts";
import { renderRowBody } from "./row-diff-lines.ts";
import { type InstanceDisplayStatus, stateAppearances } from "./status-labels.ts";
import { objectTitle } from "./step-title.ts";
import { summarizeDependencies } from "./summarize-dependencies.ts";

/** The information that a plan or report displays for one instance. */
export interface InstanceDisplayDetails {
  readonly state: InstanceDisplayStatus;
  readonly why: string;
  readonly body: readonly PlanOutputLine[];
  /** The effects on objects that the step does not manage, such as `removes apache2 2.4.57-2`. */
  readonly sideEffects: readonly string[];
  /** Whether the change is bookkeeping and has no details, so that a count can replace its row. */
  readonly isFoldable?: boolean;
  /** Whether the change depends on a value that is known only after the apply. */
  readonly isUncertain?: boolean;
}

/** A list of instances, with a function that describes the planned change, apply result or drift of each one. */
export interface DescribedInstanceList {
  readonly changes: readonly PlannedChange[];
  /** Describes one instance. If `expand` is true, long contents are not truncated. */
  readonly describe: (change: PlannedChange, expand: boolean) => InstanceDisplayDetails;
  /** The verb that follows a count of hosts: `will change`, `changed` or `drifted`. */
  readonly verb: string;
  /** True if the list describes the results of an apply rather than a plan. */
  readonly isApplied?: true;
}

/** A diff that one or more hosts share for a step. A step has several variants if its diff differs between hosts. */
export interface RowDiffVariant extends Pick<InstanceDisplayDetails, "body" | "sideEffects"> {
  readonly changes: readonly PlannedChange[];
}

/** A row of a plan, which shows one step or handler on all hosts that have the same action and reason. */
export interface PlanStepRow {
  /** The name of the step or handler, such as `config` or `tools["curl"]`. */
  readonly name: string;
  readonly state: InstanceDisplayStatus;
  readonly subject: string;
  readonly why: string;
  readonly isFoldable: boolean;
  readonly isUncertain: boolean;
  /** The per-host changes that were merged into this plan row, in plan order. The list is never empty. */
  readonly changes: readonly PlannedChange[];
  /** The first variants, up to the limit of {@link groupIntoSections}. */
  readonly variants: readonly RowDiffVariant[];
  /** The number of all variants. */
  readonly variantCount: number;
}

/** The section of a plan or report that lists the changed steps and handlers of one `circuit` block. */
export interface CircuitPlanSection {
  /** The name of the `circuit` block, including any module path, such as `web` or `module.site["a"].web`. */
  readonly circuit: string;
  /** The names of all hosts in this section of the plan, including unchanged hosts. */
  readonly hosts: ReadonlySet<string>;
  /** The count of affected hosts, such as `3 of 12 hosts will change`. */
  readonly tally: string;
  readonly rows: readonly PlanStepRow[];
  /** The line that replaces the bookkeeping rows, or an empty string. */
  readonly folded: string;
}

/**
 * Pairs the planned changes with a function that describes each one, in the future tense for a plan or the past tense
 * for an apply report.
 */
export function createPlanListing(
  changes: readonly PlannedChange[],
  tense: ActionVerbTense = "future",
): DescribedInstanceList {
  const changesByAddress = new Map(changes.map((change) => [change.address, change]));
  const causes = createRemovedTriggerFinder(changes);
  const uncertain = findUncertainChanges(tense === "past" ? [] : changes);
  const effectOf = (address: string) => {
    const other = changesByAddress.get(address);
    return other && classifyEffect(other);
  };
  const isUncertain = (address: string) => {
    const other = changesByAddress.get(address);
    return other !== undefined && uncertain.has(other);
  };
  const mayBeSkipped = (address: string) => {
    const other = changesByAddress.get(address);
    return other !== undefined && isNewGuardedCommand(other);
  };
  const describe = (planned: PlannedChange, expand: boolean): InstanceDisplayDetails => {
    const effect = classifyEffect(planned);
    if (effect === "none") return describeUnchanged(planned);
    const change = hidePrivateKeys(planned);
    const name = (address: string): string =>
      formatRelativeName(change, changesByAddress.get(address), address);
    const [body, sideEffects] = [renderRowBody(change, effect, expand), remainingSideEffects(change, expand)];
    return {
      state: effect,
      why: describeRowAction(change, effect, {
        name,
        effectOf,
        // A maintenance begins even for an uncertain change, so its actions name that change.
        ...(getActionPhase(planned) === undefined && { isUncertain, mayBeSkipped }),
        removed: [...new Set(causes(planned).map(name))],
        tense: uncertain.has(planned) ? "possible" : tense,
      }),
      ...(uncertain.has(planned) && { isUncertain: true }),
      body,
      sideEffects: expand ? sideEffects : summarizeDependencies(sideEffects),
      isFoldable:
        body.length === 0 && sideEffects.length === 0 && isBookkeeping(change) && !editsSafeguards(change),
    };
  };
  return { changes, describe, verb: "will change" };
}

/** Checks whether the login or the drift settings were edited. They have no diff, so only the row's reason names them. */
const editsSafeguards = ({ decision }: PlannedChange): boolean =>
  decision.reasons.some(({ paths = [] }) =>
    paths.some((path) => ["ssh", "drift"].includes(getRootName(path))),
  );

/** Returns a blank description for a resource instance that is unchanged or was not refreshed. */
export const describeUnchanged = ({ unread }: PlannedChange): InstanceDisplayDetails => ({
  state: unread ? "unread" : "none",
  why: "",
  body: [],
  sideEffects: [],
});

const statesWithoutRow: ReadonlySet<InstanceDisplayStatus> = new Set(["none", "unread", "left_out"]);

/**
 * Returns the heading under which the plan lists a change. This is the name of the enclosing `circuit` block, if there
 * is one.
 */
export const getSectionTitle = ({ circuit }: PlannedChange): string =>
  circuit ?? "Resources outside circuits";

/**
 * Groups changes into one output section per `circuit` block. Resources that are unchanged, skipped or not refreshed
 * are omitted.
 *
 * @param expand whether to show every instance separately instead of merging identical changes and folding bookkeeping
 * @param maxVariants the number of variants to keep for each row
 * @returns the sections, in plan order
 */
export function groupIntoSections(
  { changes: all, describe, verb, isApplied }: DescribedInstanceList,
  expand: boolean,
  maxVariants = Number.POSITIVE_INFINITY,
): readonly CircuitPlanSection[] {
  // A plan lists deletions and shared facts first, so only the last change of a circuit shows its turn (rule X13).
  const turns = new Map<string | undefined, number>();
  for (const [i, { circuit }] of all.entries())
    if (circuit !== undefined || !turns.has(circuit)) turns.set(circuit, i);
  const getTurn = ([, [first]]: [string, readonly PlannedChange[]]) => turns.get(first!.circuit)!;
  const sections = [...Map.groupBy(all, getSectionTitle)].sort((a, b) => getTurn(a) - getTurn(b));
  return sections.flatMap(([circuit, changes]) => {
    const ordered = inExecutionOrder(changes).toSorted((a, b) => getLateness(a) - getLateness(b));
    const byFirstChange = new Map<PlannedChange, PlanStepRow>();
    // The steps are described one at a time, because the diffs of a whole fleet are several times as large as its plan.
    for (const [name, instances] of Map.groupBy(ordered, createRowNamer(changes))) {
      const described = instances
        .map((change) => ({ change, ...describe(change, expand) }))
        .filter(({ state }) => !statesWithoutRow.has(state));
      for (const row of groupIntoRows(described, name, expand, maxVariants))
        byFirstChange.set(row.changes[0]!, row);
    }
    const rows = ordered.flatMap((change) => byFirstChange.get(change) ?? []);
    if (rows.length === 0) return [];
    const hosts = collectHosts(changes);
    const tally = formatTally(rows, hosts.size, verb);
    return [{ circuit, hosts, tally, ...(expand ? { rows, folded: "" } : foldBookkeeping(rows, isApplied)) }];
  });
}

/** A deleted handler runs between the steps and the end of a maintenance, although the plan lists deletions first. */
function getLateness(change: PlannedChange): number {
  const { action, runEvidence } = change.decision;
  if (action === "delete") return runEvidence?.isFinal ? 1 : 0;
  return getActionPhase(change) === "after" ? 2 : 0;
}

/** Moves the `before` actions that run to the front. The plan lists them last, in the order in which they are created. */
function inExecutionOrder(changes: readonly PlannedChange[]): readonly PlannedChange[] {
  const first = changes.filter(runsBeforeAction);
  if (first.length === 0) return changes;
  // Deletions are already listed in the order in which they run.
  const replaced = Map.groupBy(
    first.filter(({ decision }) => decision.action !== "delete"),
    ({ member }) => member,
  );
  return [
    ...new Set([
      ...first.filter(({ decision }) => decision.action === "delete"),
      ...[...replaced.values()].reverse().flat(),
      ...changes,
    ]),
  ];
}

type ChangeWithDescription = InstanceDisplayDetails & { readonly change: PlannedChange };

const extractChanges = (described: readonly ChangeWithDescription[]): readonly PlannedChange[] =>
  described.map(({ change }) => change);

/** Counts the affected hosts, as in `3 of 12 hosts will change`. Returns an empty string if there are no hosts. */
export function formatHostTally(
  described: readonly ChangeWithDescription[],
  verb: DescribedInstanceList["verb"],
): string {
  const all = collectHosts(extractChanges(described)).size;
  const rows = described.map(({ change, state, isUncertain = false }) => ({
    changes: [change],
    state,
    isUncertain,
  }));
  return formatTally(rows, all, verb);
}

function formatTally(
  rows: readonly Pick<PlanStepRow, "changes" | "state" | "isUncertain">[],
  all: number,
  verb: string,
): string {
  if (all === 0) return "";
  const countHosts = (some: typeof rows) => collectHosts(some.flatMap(({ changes }) => changes)).size;
  const affected = rows.filter(({ state }) => stateAppearances[state].counts);
  const certain = countHosts(affected.filter(({ isUncertain }) => !isUncertain));
  return `${certain} of ${formatHostCount(all)} ${verb}${formatUncertainHosts(countHosts(affected) - certain)}`;
}

function groupIntoRows(
  described: readonly ChangeWithDescription[],
  name: string,
  expand: boolean,
  maxVariants: number,
): readonly PlanStepRow[] {
  const head = ({ change, state, why }: ChangeWithDescription) => ({
    name,
    state,
    subject: objectTitle(change),
    why,
  });
  // A maintenance action nearly always names its host, which would give each host a row of its own.
  const key = (one: ChangeWithDescription) =>
    getActionPhase(one.change) === undefined ? head(one) : { ...head(one), subject: "" };
  const rows = Map.groupBy(described, (one) =>
    JSON.stringify([expand ? one.change.address : one.change.type, key(one)]),
  );
  return [...rows.values()].map((row) => ({
    ...head(row[0]!),
    subject: summarizeTitles(extractChanges(row)),
    isFoldable: row.every(({ isFoldable }) => isFoldable),
    isUncertain: row.every(({ isUncertain }) => isUncertain),
    changes: extractChanges(row),
    ...groupIntoVariants(row, maxVariants),
  }));
}

/** Returns the title of a row's first change, followed by `(and similar)` if another change has a different title. */
function summarizeTitles(changes: readonly PlannedChange[]): string {
  const title = objectTitle(changes[0]!);
  const varies =
    getActionPhase(changes[0]!) !== undefined && changes.some((change) => objectTitle(change) !== title);
  return varies ? `${title} (and similar)` : title;
}

function groupIntoVariants(
  described: readonly ChangeWithDescription[],
  maxVariants: number,
): Pick<PlanStepRow, "variants" | "variantCount"> {
  const groups = [...Map.groupBy(described, getVariantKey).values()];
  const variants = groups.slice(0, maxVariants).map((variant) => {
    const { body, sideEffects } = variant[0]!;
    return { changes: extractChanges(variant), body, sideEffects };
  });
  return { variants, variantCount: groups.length };
}

/**
 * Returns the key that is used to deduplicate diffs across hosts. Context lines are ignored, unless the output has no
 * changed lines at all, as with a script.
 */
export function getVariantKey({ body, sideEffects }: InstanceDisplayDetails): string {
  const changed = body.filter(({ mark }) => mark !== " ");
  return JSON.stringify([sideEffects, changed.length === 0 ? body : changed]);
}

type PlanRowNameFormatter = (change: PlannedChange) => string;

/**
 * Creates a function that returns the name to show for a step or handler in the plan. If a handler has the same name as
 * a step, ` (handler)` is appended.
 */
export function createRowNamer(changes: readonly PlannedChange[]): PlanRowNameFormatter {
  const steps = new Set(changes.flatMap(({ role, member }) => (role === "step" ? [member] : [])));
  return (change) => {
    if (change.circuit === undefined) return change.address;
    return change.role === "handler" && steps.has(change.member)
      ? `${formatStepName(change)} (handler)`
      : formatStepName(change);
  };
}

/** Returns the name of a step, followed by the instance's `for_each` key in brackets if it has one. */
const formatStepName = ({ member, name, ownKey }: PlannedChange): string =>
  withKey(formatMemberPath(member ?? name), ownKey);

/**
 * Returns the name by which the plan refers to another step, as in "because config will change". A step from a
 * different `circuit` block is prefixed with that block's name, as in `db.config`.
 */
function formatRelativeName(
  change: PlannedChange,
  other: PlannedChange | undefined,
  address: string,
): string {
  if (other === undefined) return addressWithoutKey(address);
  const name = formatMemberPath(other.member ?? other.name);
  if (other.circuit === change.circuit) return name;
  return other.circuit === undefined ? addressWithoutKey(address) : `${other.circuit}.${name}`;
}

function addressWithoutKey(address: string): string {
  const parsed = parseAddress(address);
  return parsed === undefined ? address : `${parsed.type}.${parsed.name}`;
}
