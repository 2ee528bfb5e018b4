/**
 * @module Instances of one step to which the same happens become one row; where what is shown of them differs, each form
 * is shown once. Unchanged lines around a change, and whatever is computed, make no difference.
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

/** What is shown of one instance. */
export interface Description {
  readonly state: State;
  readonly why: string;
  readonly body: readonly Line[];
  /** What it does to objects that it does not name: `removes apache2 2.4.57-2`. */
  readonly besides: readonly string[];
}

/** Instances, and what to say of each: what is planned for it, what became of that, or how it drifted. */
export interface Listing {
  readonly changes: readonly PlannedChange[];
  /** @param whole whether long texts have all their lines */
  readonly describe: (change: PlannedChange, whole: boolean) => Description;
  /** The verb that follows a count of hosts: `will change`, `changed` or `drifted`. */
  readonly verb: string;
  /** Set if the listing shows the results of an apply. */
  readonly isApplied?: true;
}

/** What some hosts' instances have in common, to the letter. */
export interface Form extends Pick<Description, "body" | "besides"> {
  readonly changes: readonly PlannedChange[];
}

/** A step or handler on the hosts on which the same happens to it. */
export interface Row {
  /** `config`, `tools["curl"]` */
  readonly name: string;
  readonly state: State;
  readonly subject: string;
  readonly why: string;
  /** Never empty; in the plan's order. */
  readonly changes: readonly PlannedChange[];
  readonly forms: readonly Form[];
}

export interface Section {
  /** `web`, `module.site["a"].web` */
  readonly circuit: string;
  /** The hosts of the circuit, as far as the plan knows them. */
  readonly hosts: ReadonlySet<string>;
  /** `3 of 12 hosts will change` */
  readonly tally: string;
  readonly rows: readonly Row[];
}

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

/** Of an instance in which no difference was found, if it was read at all. */
export const unremarkable = ({ unread }: PlannedChange): Description => ({
  state: unread ? "unread" : "none",
  why: "",
  body: [],
  besides: [],
});

const withoutRow: ReadonlySet<State> = new Set(["none", "unread", "left_out"]);

export const circuitOf = ({ circuit }: PlannedChange): string => circuit ?? "Resources outside circuits";

/**
 * @param expand whether each instance has a row of its own
 * @returns sections and rows in the order of their first instances; nothing of what neither changes nor is of interest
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

/** Equal for bodies that differ in context only. Without a changed line there is no context: a script counts whole. */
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

/** A step's name, and in brackets the key of its own that the instance has beside its host's. */
const nameOf = ({ member, name, ownKey }: PlannedChange): string =>
  withKey(memberText(member ?? name), ownKey);

/** How another instance is named in what is reported of one: with its circuit where that is another. */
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
