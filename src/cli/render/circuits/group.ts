/**
 * @module Groups the instances of a step that have the same action and reason into one row. If their diffs differ
 * between hosts, each variant is shown once. Context lines and computed values do not affect the grouping.
 */

import type { PlannedChange } from "../../../engine/index.ts";
import { classifyEffect } from "../../../engine/json/index.ts";
import { parseAddress, withKey } from "../../../values/address.ts";
import { groupBy } from "../../../values/group-by.ts";
import { memberText } from "../../../values/step-name.ts";
import type { Line } from "../line.ts";
import { hostCount, hostsOf } from "../unread-hosts.ts";
import { bodyOf } from "./body.ts";
import { remainingSideEffects } from "./host-differences.ts";
import { appearances, type State } from "./marks.ts";
import { removedCauses } from "./removed-causes.ts";
import { objectTitle } from "./subject.ts";
import { type Tense, whyOf } from "./words.ts";

/** The information that a plan or report displays for one instance. */
export interface Description {
  readonly state: State;
  readonly why: string;
  readonly body: readonly Line[];
  /** The effects on objects that the step does not manage, such as `removes apache2 2.4.57-2`. */
  readonly besides: readonly string[];
}

/** A list of instances, with a function that describes the planned change, apply result or drift of each one. */
export interface Listing {
  readonly changes: readonly PlannedChange[];
  /** Describes one instance. If `expand` is true, long contents are not truncated. */
  readonly describe: (change: PlannedChange, whole: boolean) => Description;
  /** The verb that follows a count of hosts: `will change`, `changed` or `drifted`. */
  readonly verb: string;
  /** Set if the listing shows the results of an apply. */
  readonly isApplied?: true;
}

/** A diff and its side effects, together with the instances of a row that share them. */
export interface Form extends Pick<Description, "body" | "besides"> {
  readonly changes: readonly PlannedChange[];
}

/** A row of a plan, which shows one step or handler on all hosts that have the same action and reason. */
export interface Row {
  /** The name of the step or handler, such as `config` or `tools["curl"]`. */
  readonly name: string;
  readonly state: State;
  readonly subject: string;
  readonly why: string;
  /** The changes that the row covers, in plan order. There is always at least one. */
  readonly changes: readonly PlannedChange[];
  readonly forms: readonly Form[];
}

/** The part of a plan or report that shows one circuit. */
export interface Section {
  /** The name of the circuit, such as `web` or `module.site["a"].web`. */
  readonly circuit: string;
  /** The hosts of the circuit that appear in the plan. */
  readonly hosts: ReadonlySet<string>;
  /** The count of affected hosts, such as `3 of 12 hosts will change`. */
  readonly tally: string;
  readonly rows: readonly Row[];
}

/** Creates a listing that describes each planned change in the given tense. */
export function planListing(changes: readonly PlannedChange[], tense: Tense = "future"): Listing {
  const named = new Map(changes.map((change) => [change.address, change]));
  const causes = removedCauses(changes);
  const describe = (change: PlannedChange, whole: boolean): Description => {
    const effect = classifyEffect(change);
    if (effect === "none") return unremarkable(change);
    const name = (address: string): string => nameFrom(change, named.get(address), address);
    return {
      state: effect,
      why: whyOf(change, effect, { name, removed: [...new Set(causes(change).map(name))], tense }),
      body: bodyOf(change, effect, whole),
      besides: remainingSideEffects(change, whole),
    };
  };
  return { changes, describe, verb: "will change" };
}

/** Describes an instance that has no changes or was not read. */
export const unremarkable = ({ unread }: PlannedChange): Description => ({
  state: unread ? "unread" : "none",
  why: "",
  body: [],
  besides: [],
});

const withoutRow: ReadonlySet<State> = new Set(["none", "unread", "left_out"]);

/** Returns the title of the section that a change belongs to, which is normally the name of its circuit. */
export const circuitOf = ({ circuit }: PlannedChange): string => circuit ?? "Resources outside circuits";

/**
 * Groups the changes of a listing into one section per circuit. Unchanged, unread and skipped instances are omitted.
 *
 * @param expand whether each instance gets its own row
 * @returns the sections and their rows, ordered by their first instance
 */
export function sectionsOf({ changes: all, describe, verb }: Listing, expand: boolean): readonly Section[] {
  return [...groupBy(all, circuitOf)].flatMap(([circuit, changes]) => {
    const described = changes.map((change) => ({ change, ...describe(change, expand) }));
    const rows = rowsOf(
      described.filter(({ state }) => !withoutRow.has(state)),
      rowNames(changes),
      expand,
    );
    return rows.length === 0
      ? []
      : [{ circuit, hosts: hostsOf(changes), tally: tallyOf(described, verb), rows }];
  });
}

type Described = Description & { readonly change: PlannedChange };

const changesOf = (described: readonly Described[]): readonly PlannedChange[] =>
  described.map(({ change }) => change);

/** Counts the affected hosts, as in `3 of 12 hosts will change`. Returns an empty string if there are no hosts. */
export function tallyOf(described: readonly Described[], verb: Listing["verb"]): string {
  const all = hostsOf(changesOf(described)).size;
  const count = hostsOf(changesOf(described.filter(({ state }) => appearances[state].counts))).size;
  return all === 0 ? "" : `${count} of ${hostCount(all)} ${verb}`;
}

function rowsOf(described: readonly Described[], rowName: RowName, expand: boolean): readonly Row[] {
  const head = ({ change, state, why }: Described) => ({
    name: rowName(change),
    state,
    subject: objectTitle(change),
    why,
  });
  const rows = groupBy(described, (one) =>
    JSON.stringify([expand ? one.change.address : one.change.type, head(one)]),
  );
  return [...rows.values()].map((row) => ({
    ...head(row[0]!),
    changes: changesOf(row),
    forms: formsOf(row),
  }));
}

function formsOf(described: readonly Described[]): readonly Form[] {
  return [...groupBy(described, formKey).values()].map((form) => {
    const { body, besides } = form[0]!;
    return { changes: changesOf(form), body, besides };
  });
}

/**
 * Returns a key that is equal for diffs that differ only in their context lines. A body without changed lines, such as
 * a script, is compared in full.
 */
export function formKey({ body, besides }: Description): string {
  const changed = body.filter(({ mark }) => mark !== " ");
  return JSON.stringify([besides, changed.length === 0 ? body : changed]);
}

type RowName = (change: PlannedChange) => string;

/** Returns a function that names the rows of one circuit. A handler that shares its name with a step gets a suffix. */
export function rowNames(changes: readonly PlannedChange[]): RowName {
  const steps = new Set(changes.flatMap(({ role, member }) => (role === "step" ? [member] : [])));
  return (change) => {
    if (change.circuit === undefined) return change.address;
    return change.role === "handler" && steps.has(change.member)
      ? `${nameOf(change)} (handler)`
      : nameOf(change);
  };
}

/** Returns the name of a step, followed by the instance's `for_each` key in brackets if it has one. */
const nameOf = ({ member, name, ownKey }: PlannedChange): string =>
  withKey(memberText(member ?? name), ownKey);

/**
 * Returns the name by which the description of one instance refers to another. The name includes the circuit if the
 * circuits differ.
 */
function nameFrom(change: PlannedChange, other: PlannedChange | undefined, address: string): string {
  if (other === undefined) return addressWithoutKey(address);
  const name = memberText(other.member ?? other.name);
  if (other.circuit === change.circuit) return name;
  return other.circuit === undefined ? addressWithoutKey(address) : `${other.circuit}.${name}`;
}

function addressWithoutKey(address: string): string {
  const parsed = parseAddress(address);
  return parsed === undefined ? address : `${parsed.type}.${parsed.name}`;
}
