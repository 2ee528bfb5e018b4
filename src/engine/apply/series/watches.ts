/**
 * @module Handlers that have run and still watch their service. The next handlers of the same circuit and kind begin meanwhile,
 * so that several services are watched together; all other work waits for the result.
 */
import type { Decided } from "../../plan/decided.ts";
import type { PlannedInstance } from "../../plan/planned-instance.ts";
import type { Work } from "../work.ts";

export interface Watches {
  /**
   * Carries out the work when the watches that it depends on are over.
   *
   * @param carryOut never rejects; gets `onWatching` where a handler follows that need not wait
   * @returns resolves when the work is done, or only watches
   */
  around(work: Work, carryOut: (onWatching?: () => void) => Promise<void>): Promise<void>;
  /** Resolves when all are over. */
  over(): Promise<unknown>;
}

export function createWatches(decided: Pick<Decided, "others" | "fleets">): Watches {
  const followed = followedHandlers(decided);
  /** By resource: one of its instances, and the end of all its watches. */
  const open = new Map<string, { readonly handler: PlannedInstance; readonly over: Promise<unknown> }>();
  return {
    async around(work, carryOut) {
      for (const { handler, over } of open.values()) if (waitsFor(work, handler)) await over;
      if (work.does !== "make" || !followed.has(work.instance)) return carryOut();
      const handler = work.instance;
      return new Promise((resolve) => {
        const over = Promise.all([open.get(handler.resource)?.over, carryOut(resolve).then(resolve)]);
        open.set(handler.resource, { handler, over });
      });
    },
    over: () => Promise.all([...open.values()].map(({ over }) => over)),
  };
}

const areAlike = (a: PlannedInstance, b: PlannedInstance): boolean =>
  a.type.name === b.type.name && a.subject.circuit === b.subject.circuit;

function waitsFor(work: Work, handler: PlannedInstance): boolean {
  if (work.does === "open" || work.does === "retire") return true;
  const { instance } = work;
  if (!instance.loaded?.allAfter.includes(handler.resource)) return false;
  return (
    !areAlike(instance, handler) || instance.accesses.some(({ resource }) => resource === handler.resource)
  );
}

/** Handlers whose host has one of the same kind to do next. */
function followedHandlers({
  others,
  fleets,
}: Pick<Decided, "others" | "fleets">): ReadonlySet<PlannedInstance> {
  const followed = new Set<PlannedInstance>();
  const latest = new Map<string, PlannedInstance>();
  for (const instance of others) {
    const { circuit = "", host } = instance.subject;
    const fleet = fleets.get(circuit);
    // There a failure has to stop other hosts, or no host waits for the watches of others.
    if (instance.decision.action === "none" || fleet?.onFailure === "stop" || fleet?.order === "host")
      continue;
    const before = latest.get(`${circuit}/${host}`);
    if (before?.subject.role === "handler" && areAlike(before, instance)) followed.add(before);
    latest.set(`${circuit}/${host}`, instance);
  }
  return followed;
}
