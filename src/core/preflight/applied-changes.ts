/** @module Records the changes that an apply has begun, so that the preflight check does not report their effects. */

import { getRoute } from "../../host/login/index.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { listObjects, mayChangeKey, type Transition } from "../../model/transition.ts";
import { getExtent, isEnabledObject } from "../forecast/instance-transition.ts";
import type { ApplyRequest } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";

type ObjectChange = Pick<ApplyRequest, "type" | "prior" | "planned" | "checked">;

/** Records a change before its first write. */
export function recordAppliedChange(
  context: ProviderContext,
  session: ReadOnlySession,
  change: ObjectChange,
): void {
  const record = context.plannedChanges.on(getRoute(session));
  record.applied ??= {
    machine: context.machines.findRunningId(session),
    transitions: [],
    isUnlimited: false,
  };
  const { applied } = record;
  // A caller that checks the host itself has no use for the details.
  if (change.checked) applied.isUnlimited = true;
  if (applied.isUnlimited) return;
  const transitions = listTransitions(context, session, change);
  applied.transitions.push(...transitions);
  applied.isUnlimited = transitions.length === 0 || transitions.some(({ reach }) => reach.allExcept);
}

/** Checks whether this apply may have altered the objects of a change, also through another address of the machine. */
export async function mayHaveAltered(
  context: ProviderContext,
  session: ReadOnlySession,
  change: ObjectChange,
): Promise<boolean> {
  const keys = listTransitions(context, session, change).flatMap(({ claims, reach }) => [
    ...listObjects(claims),
    ...(reach.reads ?? []),
  ]);
  await context.machines.getId(session);
  const machine = await context.machines.findRunningId(session);
  for (const [route, { applied }] of context.plannedChanges.hosts) {
    if (applied === undefined) continue;
    const isAlias = machine !== undefined && machine === (await applied.machine);
    if (route !== getRoute(session) && !isAlias) continue;
    if (applied.isUnlimited) return true;
    if (applied.transitions.some((one) => keys.some((key) => mayChangeKey(one, key)))) return true;
  }
  return false;
}

/** Returns one transition for the prior object and one for the planned object, as far as they exist. */
function listTransitions(
  { names }: ProviderContext,
  session: ReadOnlySession,
  { type, prior, planned }: ObjectChange,
): readonly Transition[] {
  const realNames = names.of(getRoute(session));
  return [prior, planned].filter(isEnabledObject).map((object) => ({
    ...getExtent(type, object, { realNames }, prior),
    stored: [],
    isCertain: true,
    isChanging: true,
    isRemoval: false,
    runsFirst: false,
  }));
}
