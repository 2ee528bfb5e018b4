/** @module The activity that starts the drift check or the procedure of a schedule. */
import { version } from "../../core/index.ts";
import { BackendError } from "../../engine/state/state-backend.ts";
import { createRunAttribution } from "../../host/ssh/index.ts";
import { maxProcedureDelay, type StartedCheck } from "../check/check-protocol.ts";
import { CheckStore } from "../check/check-store.ts";
import type { CheckRecipients } from "../check/finish-check.ts";
import { selectCheckShards, startCheck } from "../check/start-check.ts";
import { reserveShards } from "../run/activity-context.ts";
import type { RunReference } from "../run/protocol.ts";
import { registerRun } from "../run/run-retention.ts";
import { readManifest, readVerified, storeScheduledBundle } from "../trust/bundle.ts";
import { postToWebhook } from "../webhook.ts";

/**
 * Implements `SharedCheckActivities.startCheck`. For a procedure, it reserves the shards and stores the bundle, as the
 * client of another run does. The workers of each zone verify that bundle.
 *
 * @throws BackendError or TrustError
 */
export async function startScheduledRun(
  { storage, webhook }: Pick<CheckRecipients, "storage" | "webhook">,
  { run: trigger, due = Date.now() }: { readonly run: RunReference; readonly due?: number },
): Promise<StartedCheck | null> {
  const { objects, workspace } = storage;
  const store = new CheckStore(objects, trigger.schedule!);
  const schedule = await store.read("schedule");
  if (schedule?.procedure === undefined) return startCheck(storage, store.name);
  const { name, user, bundle, digest, procedure } = schedule;
  const previous = (await store.read("progress"))?.lastRun;
  // An earlier attempt of this activity may have been killed after it had reserved shards.
  if (previous?.trigger === trigger.id) await storage.releaseReservations(previous.id);
  const [{ id }, started] = [createRunAttribution(), new Date().toISOString()];
  const lastRun = { id, started, trigger: trigger.id, status: "unfinished" } as const;
  await store.write("progress", { lastCheck: started, lastRun });
  const skip = async (reason: string): Promise<null> => {
    const operation = `procedure ${procedure.name}`;
    const text = `Conn3x ${operation} in the workspace "${workspace}" was skipped. ${reason} To start it now, run: conn3x schedules trigger ${name}`;
    const failure =
      webhook &&
      (await postToWebhook(webhook, {
        event: "run_failed",
        text,
        workspace,
        id,
        operation,
        user,
        schedule: name,
      }));
    const webhookFailure =
      failure && `The skipped run was not reported, because ${failure}. Check the URL on the workers.`;
    await store.write("progress", {
      lastCheck: started,
      lastRun: { ...lastRun, status: "skipped", reason },
      webhookFailure,
    });
    return null;
  };
  if (Date.now() - due > maxProcedureDelay) return skip("No worker was running at the scheduled time.");
  const shards = await selectCheckShards(storage, schedule);
  if (shards.length === 0) return skip("A change to the shards has not finished.");
  const { request, files } = readManifest(bundle);
  const standingApproval = procedure.approval;
  try {
    const archive = await readVerified(objects, store.getArchiveKey(digest), files);
    await reserveShards(storage, { ...request, id, shards });
    await registerRun(objects, id, new Date(started));
    await storeScheduledBundle(
      objects,
      { bundle, digest, archive },
      { id, shards, planTime: started, version, standingApproval },
    );
  } catch (error) {
    await storage.releaseReservations(id);
    if (error instanceof BackendError && error.diagnostic.code === "state-locked")
      return skip("Another run had locked the state.");
    throw error;
  }
  return {
    run: { id, workspace, version, bundle: digest },
    shards: shards.map(({ id: shard, zone }) => ({ id: shard, zone })),
    standingApproval,
  };
}
