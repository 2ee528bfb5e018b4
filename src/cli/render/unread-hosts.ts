/**
 * @module Which hosts of a plan were not read, and which in part only. What was not chosen counts as neither.
 */
import type { ApplyOutcome, Plan, PlannedChange } from "../../engine/index.ts";
import { changesHost } from "../../engine/json/index.ts";
import { kinds } from "../../resources/index.ts";
import { isObservable } from "../../values/schema/schema.ts";
import { compareText } from "../../values/set-order.ts";
import { isNull } from "../../values/value.ts";
import { listed } from "./reason.ts";

/** Names of hosts, in order. */
export interface UnreadHosts {
  /** Nothing that is stored about them was read. */
  readonly wholly: readonly string[];
  /** Some of it was. */
  readonly inPart: readonly string[];
}

export function unreadHosts(changes: readonly PlannedChange[]): UnreadHosts {
  const read = hostsOf(changes.filter(isRead));
  const unread = [...hostsOf(changes.filter((change) => change.unread))].sort(compareText);
  return {
    wholly: unread.filter((host) => !read.has(host)),
    inPart: unread.filter((host) => read.has(host)),
  };
}

/** The instances that count as compared. Handlers are never marked as unread, not even those of hosts that were not read. */
export function comparedOf(changes: readonly PlannedChange[]): readonly PlannedChange[] {
  const absent = new Set(unreadHosts(changes).wholly);
  return changes.filter(({ unread, host = "" }) => !unread && !absent.has(host));
}

/** Whether everything that was to be read was: of the rest nobody knows whether it is as configured. */
export const wasReached = ({ changes }: Pick<Plan, "changes">): boolean =>
  !changes.some(({ unreached }) => unreached);

/** Likewise, once the plan is applied: what was changed was reached then, whether or not it could be read before. */
export const nothingLeftUnread = (plan: Pick<Plan, "changes">, outcome: ApplyOutcome): boolean =>
  leftUnread(plan, outcome).length === 0;

function leftUnread(
  { changes }: Pick<Plan, "changes">,
  { confirmed, failed, notDone }: ApplyOutcome,
): readonly PlannedChange[] {
  const missed = new Set([...notDone, ...failed.map(({ address }) => address)]);
  // What only leaves the state, or is only recorded there, is done without its host.
  const reached = hostsOf(
    changes.filter(
      (change) => changesHost(change) && change.decision.keeps === undefined && !missed.has(change.address),
    ),
  );
  return changes.filter(
    ({ address, unreached, decision, host = "" }) =>
      unreached &&
      (decision.action === "none" ? !confirmed?.has(address) : missed.has(address) && !reached.has(host)),
  );
}

/** ` 1 of 2 hosts was not read: web2.` of what an applied plan has left unread; empty when nothing is. */
export function leftUnreadText(plan: Pick<Plan, "changes">, outcome: ApplyOutcome): string {
  const wholly = [...hostsOf(leftUnread(plan, outcome))].sort(compareText);
  return unreadText({ wholly, inPart: [] }, hostsOf(plan.changes).size);
}

/**
 * Of a handler or a command that was run nothing is on a host. What is to be made was looked for there, unless it is reported
 * to be unread.
 */
const isRead = ({ unread, type, role, before, decision }: PlannedChange): boolean =>
  !unread && role !== "handler" && (decision.action === "create" || !isNull(before)) && isFound(type);

/** Whether what resources of the type are like is found on a host. */
function isFound(type: string): boolean {
  const kind = kinds.get(type);
  return kind === undefined || isObservable(kind.schema);
}

/** ` 1 of 2 hosts was not read: web2.`; empty when all were. */
export function unreadText({ wholly, inPart }: UnreadHosts, all: number): string {
  return sentence(wholly, all, "not read") + sentence(inPart, all, "only partly read");
}

const sentence = (hosts: readonly string[], all: number, how: string): string =>
  hosts.length === 0
    ? ""
    : ` ${hosts.length} of ${hostCount(all)} ${hosts.length === 1 ? "was" : "were"} ${how}: ${listed(hosts)}.`;

export const hostsOf = (changes: readonly PlannedChange[]): Set<string> =>
  new Set(changes.flatMap(({ host }) => (host === undefined ? [] : [host])));

/** ` on 3 hosts`; nothing where the instances are hand-written resources, which are of no circuit's host. */
export const onHosts = (count: number): string => (count === 0 ? "" : ` on ${hostCount(count)}`);

export const hostCount = (count: number): string => `${count} ${count === 1 ? "host" : "hosts"}`;
