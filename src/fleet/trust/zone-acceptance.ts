/**
 * @module Records which zones have accepted an approval. Each zone has its own signers and rules. Without these records,
 * access to Temporal would be enough to use an approval that one zone has refused in all the others.
 */

import { quoted } from "../../diagnostics/quote-names.ts";
import type { Approval } from "../run/protocol.ts";
import { getRunPrefix } from "../run/run-records.ts";
import type { FleetRunRequest } from "../run/run-request.ts";
import { listZones } from "../shard.ts";
import type { ObjectStore } from "../storage/fleet-storage.ts";
import { TrustError } from "./trust-error.ts";

type ApprovedRun = Pick<FleetRunRequest, "id" | "shards">;

const getKey = ({ id }: ApprovedRun, { plan, stage = 0 }: Approval, zone: string): string =>
  `${getRunPrefix(id)}accepted/${zone}/${plan}-${stage}`;

/**
 * Records that a worker has verified an approval.
 * @param zones the zones of the worker
 */
export async function recordAcceptance(
  objects: ObjectStore,
  run: ApprovedRun,
  approval: Approval,
  zones: readonly string[],
): Promise<void> {
  for (const zone of listZones(run.shards))
    if (zones.includes(zone)) await objects.write(getKey(run, approval, zone), "");
}

/** @throws TrustError unless every zone of the run has accepted an approval of the same plan and stage */
export async function requireAcceptance(
  objects: ObjectStore,
  run: ApprovedRun,
  approval: Approval,
): Promise<void> {
  for (const zone of listZones(run.shards))
    if ((await objects.read(getKey(run, approval, zone))) === undefined)
      throw new TrustError(
        "approval-not-trusted",
        "Approval is not trusted",
        `The zone ${quoted(zone)} has not accepted the approval of run ${run.id}, so no zone may apply it. Check who else can start workflows in the Temporal namespace.`,
      );
}
