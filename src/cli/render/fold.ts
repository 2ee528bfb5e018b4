/**
 * @module Folds identical changes on several hosts into one plan entry. Only the revision, ID, triggers and connection
 * settings may differ between the instances of an entry.
 */
import { describeDataLoss } from "../../core/index.ts";
import { quoted } from "../../diagnostics/quoted.ts";
import type { PlannedChange } from "../../engine/index.ts";
import { withKey } from "../../values/address.ts";
import { valuesEqual } from "../../values/equal.ts";
import type { Path } from "../../values/path.ts";
import { getPath } from "../../values/walk.ts";
import { blockLines } from "./entry.ts";
import { formerInstance } from "./former-instance.ts";
import type { Line } from "./line.ts";
import { describeChange, type ReasonNames } from "./reason.ts";
import { stepsOfReplacement } from "./replace-steps.ts";
import { differsText } from "./value-diff.ts";
import { isHidden, knownAfterApply, oneLine, plainSpelling, type Spelling } from "./value-lines.ts";

/** An entry of a plan in the `resources` format, which shows the same change on one or more hosts. */
export interface Entry {
  /** The changes that the entry covers, in plan order. There is always at least one. */
  readonly changes: readonly PlannedChange[];
  /** The description of the action and its reason. */
  readonly reason: string;
  /** Additional lines about a move, an import, data loss or side effects. */
  readonly notes: readonly string[];
  /** The steps of a replacement in execution order. The list is empty unless `replaceSteps` is set. */
  readonly steps: readonly string[];
  readonly block: readonly Line[];
}

const own: ReadonlySet<string> = new Set(["revision", "id", "triggers", "ssh"]);

/** The placeholder that replaces the host name in an entry for several hosts. */
const hostPlaceholder = "HOST";

export interface FoldOptions {
  /** Whether each instance gets its own entry. */
  readonly expand: boolean;
  /** Whether to list the individual steps of each replacement. Defaults to false. */
  readonly replaceSteps?: boolean;
}

/** The information about the whole plan that is needed to describe one change. */
interface Descriptions extends FoldOptions {
  readonly becomes: ReasonNames["becomes"];
  readonly all: ReadonlyMap<string, PlannedChange>;
}

/**
 * Groups changes into plan entries, ordered by their first instance. Unchanged instances are omitted unless they are
 * moved or imported.
 */
export function foldChanges(changes: readonly PlannedChange[], options: FoldOptions): Entry[] {
  const acting = changes.filter(
    ({ decision, movedFrom, importing }) =>
      decision.action !== "none" || movedFrom !== undefined || importing !== undefined,
  );
  // A deposed object shares the address of its instance and precedes it, so the map keeps the current object.
  const all = new Map(changes.map((change) => [change.address, change]));
  const descriptions = { ...options, all, becomes: outcomeOf(changes) };
  const groups = new Map<string, PlannedChange[]>();
  for (const change of acting) {
    const key =
      options.expand || change.host === undefined
        ? `${change.address} ${change.deposed ?? ""}`
        : foldKey(change, descriptions);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [change]);
    else group.push(change);
  }
  return [...groups.values()].map((group) => entry(group, descriptions));
}

function entry(changes: readonly PlannedChange[], descriptions: Descriptions): Entry {
  const [first] = changes;
  const single = changes.length === 1;
  const name = single ? String : namesOn(first!.host!, descriptions);
  const { becomes } = descriptions;
  return {
    changes,
    ...wordsFor(first!, { name, becomes }),
    steps: stepsOf(first!, name, descriptions),
    block: blockLines(
      first!,
      single ? plainSpelling : spellingFor(first!.host!, (path) => !allEqual(changes, path)),
    ),
  };
}

/** The maximum number of side effects that are listed for one entry. */
const besidesShown = 40;

/** Returns the reason and the notes for an entry. A move or an import is the reason only if nothing else changes. */
function wordsFor(change: PlannedChange, names: ReasonNames): Pick<Entry, "reason" | "notes"> {
  const { decision, movedFrom, importing } = change;
  const origins = [
    ...(movedFrom === undefined ? [] : [`moved from ${names.name(movedFrom)}`]),
    ...(importing === undefined ? [] : [`imported from ${JSON.stringify(importing)}`]),
  ];
  if (decision.action === "none") return { reason: `will be ${origins.join(" and ")}`, notes: [] };
  const { besides = [] } = decision;
  const shown = besides.slice(0, besidesShown).map((text) => `  also ${text}`);
  const more =
    besides.length > besidesShown ? [`  and ${besides.length - besidesShown} more side effects`] : [];
  const dataLoss = describeDataLoss(change);
  return {
    reason: describeChange(change, names),
    notes: [
      ...origins.map((origin) => `(${origin})`),
      ...(dataLoss === undefined ? [] : [`  ${dataLoss}`]),
      ...shown,
      ...more,
    ],
  };
}

const stepsOf = (
  change: PlannedChange,
  name: ReasonNames["name"],
  { replaceSteps, all }: Descriptions,
): readonly string[] => (replaceSteps ? stepsOfReplacement(change, name, all) : []);

/** Returns a key that is equal for all changes that can share a plan entry. */
function foldKey(change: PlannedChange, descriptions: Descriptions): string {
  const host = change.host!;
  const name = namesOn(host, descriptions);
  const words = wordsFor(change, { name, becomes: descriptions.becomes });
  const block = blockLines(
    change,
    spellingFor(host, () => true),
  );
  return JSON.stringify([
    change.circuit,
    change.type,
    change.name,
    change.ownKey,
    change.role,
    change.deposed !== undefined,
    words,
    stepsOf(change, name, descriptions),
    block,
  ]);
}

function spellingFor(host: string, differsAt: (path: Path) => boolean): Spelling {
  return {
    leaf: (value, path) => {
      const [first] = path;
      const text = oneLine(value);
      const masked = first !== undefined && "attribute" in first && own.has(first.attribute);
      if (!masked || text === knownAfterApply || text === undefined || isHidden(value)) return text;
      return differsAt(path) ? differsText : text;
    },
    key: (key) => (key.startsWith(`${host}/`) ? `${hostPlaceholder}${key.slice(host.length)}` : key),
  };
}

const allEqual = (changes: readonly PlannedChange[], path: Path): boolean =>
  changes.every(
    (change) =>
      sameAt(change.before, changes[0]!.before, path) && sameAt(change.after, changes[0]!.after, path),
  );

function sameAt(a: PlannedChange["before"], b: PlannedChange["before"], path: Path): boolean {
  const [inA, inB] = [getPath(a, path), getPath(b, path)];
  return inA === undefined || inB === undefined ? inA === inB : valuesEqual(inA, inB);
}

/** Quotes a key if it contains line breaks or other control characters. */
const onOneLine = (key: string): string => (/[\p{Cc}\u2028\u2029]/u.test(key) ? quoted(key) : key);

/**
 * Formats an instance address without its host. For example, `conn3x_file.web__config["web1"]` becomes
 * `conn3x_file.web__config`, and the key `["web1/curl"]` becomes ` (curl)`.
 */
export function withoutHost({
  address,
  key,
  ownKey,
}: Pick<PlannedChange, "address" | "key" | "ownKey">): string {
  const resource = address.slice(0, address.length - withKey("", key).length);
  return ownKey === undefined ? resource : `${resource} (${onOneLine(ownKey)})`;
}

/** Creates a function that formats addresses and omits the host for instances on the given host. */
const namesOn =
  (host: string, { all }: Descriptions): ReasonNames["name"] =>
  (address) => {
    const instance = all.get(address) ?? formerInstance(address);
    return instance?.host === host ? withoutHost(instance) : address;
  };

function outcomeOf(changes: readonly PlannedChange[]): ReasonNames["becomes"] {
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
