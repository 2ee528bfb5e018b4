/**
 * @module Makes one host's instances of a series: as many at a time as the provider can send together. Each is journalled,
 * stored and reported by itself.
 */
import type { SeriesListener } from "../../../core/index.ts";
import { defect } from "../../../diagnostics/defect.ts";
import type { PlannedInstance } from "../../plan/planned-instance.ts";
import { type Acting, fail, recordBegin, recordUpdate, started, stopped } from "../acting.ts";
import { type FinalPlan, unchangedPlan } from "../final-plan.ts";
import { applyRequest, conclude, currentSelf } from "../make-instance.ts";
import type { SeriesWork } from "../work.ts";

/** Most instances that are sent together: what a first ^C waits for, and what a kill leaves open in the journal. */
const mostTogether = 32;
/** Instances that are read ahead where the last attempt sent none. */
const fewestAhead = 4;

/** @param makeAlone makes an instance by itself, or reports why it is held back; never rejects */
export async function makeSeries(
  acting: Acting,
  { instances, hosts }: SeriesWork,
  makeAlone: (instance: PlannedInstance) => Promise<void>,
): Promise<void> {
  const share = Math.max(1, Math.floor(acting.parallelism / hosts));
  let ahead = mostTogether;
  for (let next = 0; next < instances.length; ) {
    const { sent, left } = await makeTogether(acting, mayBegin(acting, instances.slice(next, next + ahead)));
    for (const instance of left) await makeAlone(instance);
    // What cannot be sent together, such as large files, still runs beside the other instances of its step.
    const { resource } = instances[next]!;
    const alone =
      sent > 0 ? [] : instances.slice(next, next + share).filter((one) => one.resource === resource);
    await Promise.all(alone.map(makeAlone));
    next += sent + alone.length;
    // What is read ahead and not sent is read again, so that must stay in proportion.
    ahead = Math.min(mostTogether, Math.max(fewestAhead, Math.ceil(ahead * 0.75), 4 * sent));
  }
}

/** The leading instances that nothing holds back. */
function mayBegin(acting: Acting, instances: readonly PlannedInstance[]): readonly PlannedInstance[] {
  const { isolation } = acting;
  const end = instances.findIndex(
    (one) =>
      isolation.isOut(one) ||
      (stopped(acting) ?? isolation.holdsBack(one, one.loaded!.allAfter)) !== undefined,
  );
  return end < 0 ? instances : instances.slice(0, end);
}

/** @returns how many of the leading instances the provider took, and those among them that were not begun on the host */
async function makeTogether(acting: Acting, instances: readonly PlannedInstance[]) {
  const left: PlannedInstance[] = [];
  if (instances.length < 2) return { sent: 0, left };
  const plans = instances.map(unchangedPlan);
  let withdrawals: readonly (() => void)[] = [];
  let endFirst: ReturnType<typeof started> | undefined;
  let answered = 0;
  const start = (one: PlannedInstance) =>
    started(acting, one, one.decision.action === "update" ? "update" : "create");
  const ended: SeriesListener["ended"] = (i, response) => {
    const instance = instances[i]!;
    if (response === undefined) {
      withdrawals[i]!();
      left.push(instance);
    } else {
      // That a later one has begun is only known with its answer.
      const making = { instance, self: currentSelf(acting, instance), plan: plans[i]! };
      conclude(acting, { ...making, ended: i === 0 ? endFirst! : start(instance) }, response);
    }
    answered++;
  };
  const begin = async (count: number): Promise<boolean> => {
    withdrawals = instances.slice(0, count).map((one, i) => journal(acting, one, plans[i]!));
    await acting.store.durable();
    if (stopped(acting) === undefined) endFirst = start(instances[0]!);
    else for (const i of withdrawals.keys()) ended(i, undefined);
    return endFirst !== undefined;
  };
  try {
    const requests = instances.map((one, i) => applyRequest(acting, one, plans[i]!));
    await acting.provider.series!.apply(requests, { begin, ended });
  } catch (error) {
    // Their entries stay in the journal, as after a kill.
    for (const one of instances.slice(answered, withdrawals.length || 1)) fail(acting, one, [defect(error)]);
  }
  return { sent: withdrawals.length, left };
}

/** Records that the instance begins. @returns takes that back, unless an earlier run has left the same entry */
function journal(acting: Acting, instance: PlannedInstance, plan: FinalPlan): () => void {
  const { store } = acting;
  const { resource, key, decision } = instance;
  const wasOpen = store.begun.has(resource, key) || store.begun.isUpdating(resource, key);
  (decision.action === "update" ? recordUpdate : recordBegin)(acting, instance, plan);
  return () => {
    if (!wasOpen) store.settle(resource, key);
  };
}
