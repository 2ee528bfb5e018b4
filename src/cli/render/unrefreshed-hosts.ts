/**
 * @module Determines which hosts were not refreshed, or only partly refreshed, during planning. Hosts and steps that
 * options such as `-limit` exclude are not counted.
 */

import { isDelegated } from "../../core/index.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import type { ApplyOutcome, Plan, PlannedChange } from "../../engine/index.ts";
import { changesHost } from "../../engine/json/index.ts";
import { kinds } from "../../resources/index.ts";
import { containsAnyMark } from "../../values/marks.ts";
import { getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { isObservable } from "../../values/schema/schema.ts";
import { compareText } from "../../values/set-order.ts";
import { isNull } from "../../values/value.ts";

/** The sorted names of the hosts that were not fully refreshed during planning. */
export interface UnrefreshedHosts {
  /** The hosts on which none of the resources were refreshed. */
  readonly fullyUnread: readonly string[];
  /** The hosts on which only some of the resources were refreshed. */
  readonly partlyUnread: readonly string[];
}

export function findUnreadHosts(changes: readonly PlannedChange[]): UnrefreshedHosts {
  const read = collectHosts(changes.filter(isRead));
  const unread = [...collectMachines(changes.filter((change) => change.unread))].sort(compareText);
  return {
    fullyUnread: unread.filter((host) => !read.has(host)),
    partlyUnread: unread.filter((host) => read.has(host)),
  };
}

/**
 * Filters out the resources that were not refreshed during planning. Handlers never have the `unread` flag, so they are
 * filtered out if nothing on their host was refreshed.
 */
export function selectComparedChanges(changes: readonly PlannedChange[]): readonly PlannedChange[] {
  const absent = new Set(findUnreadHosts(changes).fullyUnread);
  return changes.filter(({ unread, host = "" }) => !unread && !absent.has(host));
}

/**
 * Checks whether planning reached every host that it needed to read. An unreachable host may differ from the
 * configuration.
 */
export const wereAllHostsReached = ({ changes }: Pick<Plan, "changes">): boolean =>
  !changes.some(({ unreached }) => unreached);

/**
 * Checks whether every host was reached by the end of the apply. A host that the apply changed counts as reached even
 * if planning could not read it.
 */
export const wereAllHostsReachedByApply = (plan: Pick<Plan, "changes">, outcome: ApplyOutcome): boolean =>
  findUnreadAfterApply(plan, outcome).length === 0;

function findUnreadAfterApply(
  { changes }: Pick<Plan, "changes">,
  { confirmed, failed, notDone }: ApplyOutcome,
): readonly PlannedChange[] {
  if (wereAllHostsReached({ changes })) return [];
  const missed = new Set([...notDone, ...failed.map(({ address }) => address)]);
  // Changes that only affect the state do not contact the host, so they do not prove that it was reached.
  const reached = collectHosts(
    changes.filter((change) => changesHost(change) && !missed.has(change.address)),
  );
  return changes.filter(
    ({ address, unreached, decision, host = "" }) =>
      unreached &&
      (decision.action === "none" ? !confirmed?.has(address) : missed.has(address) && !reached.has(host)),
  );
}

/**
 * Returns a sentence such as ` 1 of 2 hosts was not read: web2.` for the hosts that neither the plan nor the apply
 * could reach. Returns an empty string if all hosts were reached.
 */
export function describeUnreadAfterApply(plan: Pick<Plan, "changes">, outcome: ApplyOutcome): string {
  const wholly = [...collectMachines(findUnreadAfterApply(plan, outcome))].sort(compareText);
  return describeUnreadHosts({ fullyUnread: wholly, partlyUnread: [] }, collectHosts(plan.changes).size);
}

/**
 * Checks whether a resource was read from its host during planning. This is false for handlers and commands, which have
 * nothing to read. It is true for new resources, because planning checks whether they already exist.
 */
const isRead = (change: PlannedChange): boolean =>
  !change.unread &&
  change.role !== "handler" &&
  (change.decision.action === "create" || isStoredAndUnchanged(change) || !isNull(change.before)) &&
  isObservableType(change.type);

/** Such an instance has an object, so `before` need not be read, which is expensive in a sharded run. */
const isStoredAndUnchanged = ({ decision, prior, stored }: PlannedChange): boolean =>
  decision.action === "none" && prior !== undefined && stored === undefined;

/** Checks whether resources of a type have attributes that are read from the host. */
function isObservableType(type: string): boolean {
  const kind = kinds.get(type);
  return kind === undefined || isObservable(kind.schema);
}

/** Returns a sentence such as ` 1 of 2 hosts was not read: web2.`, or an empty string if all hosts were read. */
export function describeUnreadHosts(
  { fullyUnread: wholly, partlyUnread: inPart }: UnrefreshedHosts,
  all: number,
): string {
  return (
    formatUnreadSentence(wholly, all, "not read") + formatUnreadSentence(inPart, all, "only partly read")
  );
}

/**
 * Returns the sentences with which the summary of a plan starts, such as `web2 was not read. `, or an empty string if the
 * plan has read all hosts that the options select.
 */
export function nameUnreadHosts({ changes, coverage }: Pick<Plan, "changes" | "coverage">): string {
  const { fullyUnread, partlyUnread } = findUnreadHosts(changes);
  const name = (hosts: readonly string[], how: string) =>
    hosts.length === 0 ? "" : `${formatNameList(hosts)} ${hosts.length === 1 ? "was" : "were"} ${how}. `;
  const unread = [...fullyUnread, ...(coverage?.skipped ?? []), ...(coverage?.failed ?? [])];
  return name(unread, "not read") + name(partlyUnread, "only partly read");
}

const formatUnreadSentence = (hosts: readonly string[], all: number, how: string): string =>
  hosts.length === 0
    ? ""
    : ` ${hosts.length} of ${formatHostCount(all)} ${hosts.length === 1 ? "was" : "were"} ${how}: ${formatNameList(hosts)}.`;

/** Names the machines that changes connect to. With `run_on`, that is the target and not the change's own host. */
function collectMachines(changes: readonly PlannedChange[]): Set<string> {
  const nameTarget = ({ before, after }: PlannedChange): string | undefined => {
    const object = isNull(after) ? before : after;
    const address = isDelegated(object) ? getPath(object, at("ssh", "address")) : undefined;
    if (address === undefined) return undefined;
    return typeof address.data === "string" && !containsAnyMark(address)
      ? `the run_on target ${address.data}`
      : "a run_on target";
  };
  return new Set(changes.flatMap((change) => nameTarget(change) ?? change.host ?? []));
}

export function collectHosts(changes: readonly PlannedChange[]): Set<string> {
  const hosts = new Set<string>();
  for (const { host } of changes) if (host !== undefined) hosts.add(host);
  return hosts;
}

/** Returns a suffix such as ` on 3 hosts`, or an empty string if the count is zero. */
export const formatOnHosts = (count: number): string => (count === 0 ? "" : ` on ${formatHostCount(count)}`);

export const formatHostCount = (count: number): string => `${count} ${count === 1 ? "host" : "hosts"}`;
