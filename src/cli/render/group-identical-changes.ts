/**
 * @module Merges identical changes on several hosts into one plan entry. Attributes that are expected to vary by host
 * (`id`, `revision`, `triggers` and `ssh`) are ignored in the comparison.
 */

import { describeDataLoss } from "../../core/index.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import type { PlannedChange } from "../../engine/index.ts";
import { withKey } from "../../values/address.ts";
import { getPath } from "../../values/nested-values.ts";
import type { Path } from "../../values/path.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { type ChangeReasonLookups, describeChange } from "./change-description.ts";
import { renderFileDiffs } from "./file-diff-lines.ts";
import { instanceFromAddress } from "./parse-resource-address.ts";
import { formatSideEffect, lineText, type PlanOutputLine } from "./plan-line.ts";
import { listReplacementSteps } from "./replacement-operations.ts";
import { renderResourceBlock } from "./resource-block.ts";
import { differsByHostText } from "./value-diff.ts";
import {
  defaultFormatter,
  formatSingleLine,
  isHidden,
  knownAfterApply,
  type ValueFormatter,
} from "./value-lines.ts";

/** An entry of a plan in the `resources` format, which shows the same change on one or more hosts. */
export interface GroupedPlanEntry {
  /** The changes that the entry covers, in plan order. There is always at least one. */
  readonly changes: readonly PlannedChange[];
  /** The description of the action and its reason. */
  readonly reason: string;
  /** Additional lines about a move, an import, data loss or side effects. */
  readonly notes: readonly string[];
  /** The operations that make up a replacement, in execution order. The list is empty unless `replaceSteps` is set. */
  readonly steps: readonly string[];
  readonly block: readonly PlanOutputLine[];
}

const perInstanceAttributes: ReadonlySet<string> = new Set(["revision", "id", "triggers", "ssh"]);

/** The placeholder that replaces the host name in an entry for several hosts. */
const hostPlaceholder = "HOST";

export interface ChangeGroupingOptions {
  /** Whether to show each resource instance separately instead of merging identical changes across hosts. */
  readonly expand: boolean;
  /** Whether to list the delete, create and update operations that make up each replacement. Defaults to false. */
  readonly replaceSteps?: boolean;
}

/** The information about the whole plan that is needed to describe one change. */
interface ChangeGroupingContext extends ChangeGroupingOptions {
  readonly becomes: ChangeReasonLookups["becomes"];
  readonly all: ReadonlyMap<string, PlannedChange>;
}

/**
 * Merges identical changes on different hosts into single entries, in plan order. Unchanged resources are omitted
 * unless they are moved or imported.
 */
export function foldChanges(
  changes: readonly PlannedChange[],
  options: ChangeGroupingOptions,
): GroupedPlanEntry[] {
  const acting = changes.filter(
    ({ decision, movedFrom, importing }) =>
      decision.action !== "none" || movedFrom !== undefined || importing !== undefined,
  );
  // The last entry for an address wins. Deposed objects are listed first, so the map ends up with the current object.
  const all = new Map(changes.map((change) => [change.address, change]));
  const context = { ...options, all, becomes: createOutcomeLookup(changes) };
  const groups = new Map<string, PlannedChange[]>();
  for (const change of acting) {
    const key =
      options.expand || change.host === undefined
        ? `${change.address} ${change.deposed ?? ""}`
        : foldKey(change, context);
    groups.getOrInsert(key, []).push(change);
  }
  return [...groups.values()].map((group) => createEntry(group, context));
}

function createEntry(changes: readonly PlannedChange[], context: ChangeGroupingContext): GroupedPlanEntry {
  const [first] = changes;
  const single = changes.length === 1;
  const name = single ? String : createHostRelativeNamer(first!.host!, context);
  const { becomes } = context;
  return {
    changes,
    ...describeEntry(first!, { name, becomes }),
    steps: getEntrySteps(first!, name, context),
    block: renderResourceBlock(
      first!,
      single
        ? defaultFormatter
        : createFoldedFormatter(first!.host!, (path) => !areAllEqualAtPath(changes, path)),
    ),
  };
}

/** The maximum number of side effects, such as extra package removals, that the plan lists for one resource. */
const maxListedSideEffects = 40;

/**
 * Returns the heading text and the notes for a plan entry. A move or an import is normally a note, but becomes the
 * heading if nothing else changes.
 */
function describeEntry(
  change: PlannedChange,
  names: ChangeReasonLookups,
): Pick<GroupedPlanEntry, "reason" | "notes"> {
  const { decision, movedFrom, importing } = change;
  const origins = [
    ...(movedFrom === undefined ? [] : [`moved from ${names.name(movedFrom)}`]),
    ...(importing === undefined ? [] : [`imported from ${JSON.stringify(importing)}`]),
  ];
  if (decision.action === "none") return { reason: `will be ${origins.join(" and ")}`, notes: [] };
  const { besides = [] } = decision;
  const shown = besides.slice(0, maxListedSideEffects).map((text) => `  ${formatSideEffect(text)}`);
  const more =
    besides.length > maxListedSideEffects
      ? [`  and ${besides.length - maxListedSideEffects} more side effects`]
      : [];
  const dataLoss = describeDataLoss(change);
  return {
    reason: describeChange(change, names),
    notes: [
      ...origins.map((origin) => `(${origin})`),
      ...(dataLoss === undefined ? [] : [`  ${dataLoss}`]),
      ...shown,
      ...more,
      ...renderFileDiffs(change).map((each) => `  ${lineText(each)}`),
    ],
  };
}

const getEntrySteps = (
  change: PlannedChange,
  name: ChangeReasonLookups["name"],
  { replaceSteps, all }: ChangeGroupingContext,
): readonly string[] => (replaceSteps ? listReplacementSteps(change, name, all) : []);

/** Returns a grouping key. Changes on different hosts that have the same key are shown as one plan entry. */
function foldKey(change: PlannedChange, context: ChangeGroupingContext): string {
  const host = change.host!;
  const name = createHostRelativeNamer(host, context);
  const words = describeEntry(change, { name, becomes: context.becomes });
  const block = renderResourceBlock(
    change,
    createFoldedFormatter(host, () => true),
  );
  return JSON.stringify([
    change.circuit,
    change.type,
    change.name,
    change.ownKey,
    change.role,
    change.deposed !== undefined,
    words,
    getEntrySteps(change, name, context),
    block,
  ]);
}

function createFoldedFormatter(host: string, differsAt: (path: Path) => boolean): ValueFormatter {
  return {
    leaf: (value, path) => {
      const [first] = path;
      const text = formatSingleLine(value);
      const masked =
        first !== undefined && "attribute" in first && perInstanceAttributes.has(first.attribute);
      if (!masked || text === knownAfterApply || text === undefined || isHidden(value)) return text;
      return differsAt(path) ? differsByHostText : text;
    },
    key: (key) => (key.startsWith(`${host}/`) ? `${hostPlaceholder}${key.slice(host.length)}` : key),
  };
}

const areAllEqualAtPath = (changes: readonly PlannedChange[], path: Path): boolean =>
  changes.every(
    (change) =>
      isEqualAtPath(change.before, changes[0]!.before, path) &&
      isEqualAtPath(change.after, changes[0]!.after, path),
  );

function isEqualAtPath(a: PlannedChange["before"], b: PlannedChange["before"], path: Path): boolean {
  const [inA, inB] = [getPath(a, path), getPath(b, path)];
  return inA === undefined || inB === undefined ? inA === inB : valuesEqual(inA, inB);
}

/** Quotes a key if it contains line breaks or other control characters. */
const quoteIfMultiLine = (key: string): string => (/[\p{Cc}\u2028\u2029]/u.test(key) ? quoted(key) : key);

/**
 * Formats an instance address without its host. For example, `conn3x_file.web__config["web1"]` becomes
 * `conn3x_file.web__config`, and the key `["web1/curl"]` becomes ` (curl)`.
 */
export function formatAddressWithoutHost({
  address,
  key,
  ownKey,
}: Pick<PlannedChange, "address" | "key" | "ownKey">): string {
  const resource = address.slice(0, address.length - withKey("", key).length);
  return ownKey === undefined ? resource : `${resource} (${quoteIfMultiLine(ownKey)})`;
}

/**
 * Creates a function that shortens the addresses of resources on `host` by dropping the host key. Other addresses are
 * returned unchanged.
 */
const createHostRelativeNamer =
  (host: string, { all }: ChangeGroupingContext): ChangeReasonLookups["name"] =>
  (address) => {
    const instance = all.get(address) ?? instanceFromAddress(address);
    return instance?.host === host ? formatAddressWithoutHost(instance) : address;
  };

function createOutcomeLookup(changes: readonly PlannedChange[]): ChangeReasonLookups["becomes"] {
  const actions = new Map(changes.map(({ address, decision }) => [address, decision.action]));
  const words = {
    none: "changed",
    create: "created",
    update: "updated",
    replace: "replaced",
    delete: "deleted",
  };
  return (address) => words[actions.get(address) ?? "none"];
}
