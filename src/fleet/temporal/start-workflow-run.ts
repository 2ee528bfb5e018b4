/** @module Starts a run on the workers. */

import { version } from "../../core/index.ts";
import { defaultZone } from "../../engine/evaluate/hosts/host-zones.ts";
import type { Project } from "../../engine/index.ts";
import { BackendError } from "../../engine/state/state-backend.ts";
import { isExecutionForbidden } from "../../platform/process/start.ts";
import type { RunHandle } from "../run/run-handle.ts";
import type { FleetRunRequest } from "../run/run-request.ts";
import { rootShardId } from "../shard.ts";
import type { FleetStorage } from "../storage/fleet-storage.ts";
import { signApproval } from "../trust/approval.ts";
import { storeBundle } from "../trust/bundle.ts";
import { loadSigner } from "../trust/signer.ts";
import type { RunMemo } from "./message-shapes.ts";
import { rethrowTrustError } from "./rethrow-trust-error.ts";
import { startWorkflow } from "./start-workflow.ts";
import { connectToTemporal } from "./temporal-client.ts";
import { readTemporalSettings } from "./temporal-settings.ts";
import { WorkflowRunHandle } from "./workflow-run-handle.ts";

export interface WorkflowRunStart {
  readonly project: Project;
  readonly request: FleetRunRequest;
  readonly storage: FleetStorage;
  /** The path of the SSH key that signs the run and its approval. The default is `CONN3X_SIGNING_KEY`. */
  readonly signingKey?: string | undefined;
}

/**
 * Signs and stores the bundle of a run, and starts its workflow. The caller must close the handle.
 * @throws BackendError for every expected problem, including those of signing
 */
export async function startWorkflowRun({
  project,
  request,
  storage,
  signingKey,
}: WorkflowRunStart): Promise<RunHandle> {
  // This check comes first, because an untrusted configuration chooses the server that receives the credentials.
  if (isExecutionForbidden())
    throw new BackendError(
      "conflicting-options",
      "Conflicting options",
      "A run with -no-exec or -untrusted cannot use workers, because they would execute the configuration without these restrictions. Add -local.",
    );
  const settings = readTemporalSettings(project.configuration, process.env);
  const temporal = await connectToTemporal(settings, "To run without Temporal and workers, use -local.");
  try {
    const { objects } = storage;
    const signer = await loadSigner(process.env, signingKey);
    const bundle = await storeBundle({ objects, project, request, version, signer });
    const run = { id: request.id, workspace: request.workspace, version, bundle };
    const shards = request.shards.map(({ id, zone }) => ({ id, zone }));
    const coordinatingZone = (shards.find(({ id }) => id === rootShardId) ?? shards[0])?.zone ?? defaultZone;
    const { zones } = await startWorkflow(
      temporal,
      {
        run,
        operation: request.operation,
        shards,
        coordinatingZone,
      },
      getCommand(request),
    );
    const sign = (plan: string) => signApproval(signer, run, plan).catch(rethrowTrustError);
    return new WorkflowRunHandle({ temporal, run, zones, storage, sign });
  } catch (error) {
    await temporal.close();
    return rethrowTrustError(error);
  }
}

function getCommand({ isDriftCheck, operation, mode }: FleetRunRequest): RunMemo["command"] {
  if (isDriftCheck) return "drift";
  if (operation === "plan" || mode === "normal") return undefined;
  return mode === "destroy" ? "destroy" : "refresh";
}
