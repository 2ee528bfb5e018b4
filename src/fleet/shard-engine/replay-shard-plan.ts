/**
 * @module Recomputes the plan of a shard from its recording. Every stage does this, so that it applies exactly the
 * approved changes even on a worker that has never seen the shard.
 */

import { loadForRun, type PriorState, planState } from "../../engine/embedded/plan-state.ts";
import type { DiagnosticCollector } from "../../engine/evaluate/diagnostic-collector.ts";
import type { LoadedConfiguration } from "../../engine/evaluate/load-configuration.ts";
import type { PlanningResult } from "../../engine/plan/planning-result.ts";
import type { Plan, PlannedChange } from "../../engine/plan.ts";
import { replayResponses, stalePlanError } from "../../engine/saved/provider-recording.ts";
import { encodeToBuffer } from "../../engine/state/encode-text.ts";
import { headerLine, listUnfinishedLines, readJournal } from "../../engine/state/journal/journal.ts";
import { readState } from "../../engine/state/read-state.ts";
import { MutableState } from "../../engine/state/state.ts";
import type { StateStore } from "../../engine/state/store.ts";
import { serializeState } from "../../engine/state/write-state.ts";
import { haveSameData } from "../../values/value-equality.ts";
import { checkZones } from "./check-zones.ts";
import { createResponseLookup } from "./recorded-responses.ts";
import type { ShardImports } from "./shard-imports.ts";
import type { ShardRecording } from "./shard-plan.ts";
import { loadCircuitsOfProcedure, type ShardRunOptions, toPlanStateOptions } from "./shard-run-options.ts";

type RecordedState = Pick<ShardRecording, "identity" | "state" | "journal">;

/** Copies the state that a plan is based on, because the stages change the stored one. */
export const recordPriorState = ({ identity, state, begun }: StateStore): RecordedState => ({
  identity,
  // A state that has never been written has no lineage, which the format requires.
  state: String(
    encodeToBuffer(serializeState(state.toFile({ ...identity, lineage: identity.lineage || "none" }))),
  ),
  journal: [headerLine(identity), ...listUnfinishedLines(begun)],
});

function restorePriorState({ identity, state, journal }: RecordedState): PriorState {
  const { state: file } = readState(state, "The recorded state");
  const read = readJournal(journal, identity.hash);
  if (file === undefined || read.kind !== "fits")
    throw new Error("The recorded state of the shard is invalid");
  return { state: new MutableState(file), begun: read.begun };
}

/** Recomputes a plan without contacting any host. Returns undefined after reporting errors. */
export async function replayShardPlan(
  options: ShardRunOptions & { readonly recording: ShardRecording; readonly approved: Plan },
  imports: ShardImports,
  problems: DiagnosticCollector,
): Promise<{ readonly loaded: LoadedConfiguration; readonly decided: PlanningResult } | undefined> {
  const { recording, approved } = options;
  const planning = { ...toPlanStateOptions(options, recording), events: () => {} };
  const circuits = loadCircuitsOfProcedure(options);
  const loaded = await loadForRun(
    { ...planning, shard: imports },
    options.planTime,
    problems,
    options.runOnceHosts,
  );
  if (options.zones !== undefined && !problems.failed)
    problems.reportAll(checkZones(loaded, options.hosts, options.zones, circuits));
  if (problems.failed) return undefined;
  const provider = replayResponses(
    planning.provider,
    createResponseLookup(planning.provider, recording.responses),
  );
  imports.registerNeighbours(provider, loaded);
  const shard = imports.connect(loaded, () => {});
  const decided = await planState(
    { ...planning, provider, shard },
    loaded,
    restorePriorState(recording),
    [],
    problems,
  );
  if (decided !== undefined && !isSamePlan(decided.plan, approved))
    problems.report(stalePlanError("The recorded responses of the hosts do not lead to the approved plan."));
  return decided === undefined || problems.failed ? undefined : { loaded, decided };
}

/** The user sees the plan but not the recording, so a recording that leads to other changes has not been approved. */
const isSamePlan = ({ changes }: Plan, approved: Plan): boolean =>
  changes.length === approved.changes.length &&
  changes.every((change, i) => isSameChange(change, approved.changes[i]!));

const isSameChange = (a: PlannedChange, b: PlannedChange): boolean =>
  a.address === b.address &&
  a.decision.action === b.decision.action &&
  a.decision.keeps === b.decision.keeps &&
  (a.decision.action === "none" || (haveSameData(a.before, b.before) && haveSameData(a.after, b.after)));
