/** @module The engine for configurations with a `fleet` block. It extends the embedded engine to sharded states. */

import { type Diagnostic, errorDiagnostic, hasErrors } from "../diagnostics/diagnostic.ts";
import { runConsole } from "../engine/embedded/embedded-engine.ts";
import { importInstance } from "../engine/embedded/import-instance.ts";
import { createFailedRun } from "../engine/embedded/run.ts";
import type {
  ImportRequest,
  StateEditRequest,
  StateEditResult,
  StateLocationOptions,
  UnlockRequest,
  UnlockResult,
} from "../engine/engine.ts";
import { type Engine, embeddedEngine, type Project } from "../engine/index.ts";
import { prepareMoves, prepareRemoval } from "../engine/state/instance-edits.ts";
import { formatResourceAddress, parseAddress } from "../values/address.ts";
import { detectFleetDrift, startFleetRun } from "./run/start-fleet-run.ts";
import { rootShardId } from "./shard.ts";
import { createShardLookup } from "./shards/relocate-instances.ts";
import { loadFleetLayout, prepareShards } from "./shards/select-shards.ts";
import { readShardState, ShardCommandError, withShardSession } from "./shards/shard-session.ts";
import { withStorage } from "./shards/with-storage.ts";
import { discardShardJournals } from "./state/discard-shard-journals.ts";
import { editFleetState, type FleetStateEdit } from "./state/edit-fleet-state.ts";
import { pushFleetState } from "./state/push-fleet-state.ts";
import { combineStates, readShardStates } from "./state/read-fleet-state.ts";

/**
 * Runs and state commands open the shards. Validation, `init`, the workspaces and the history are those of the embedded
 * engine. The state commands also work on a workspace that has not been split yet.
 */
export const fleetEngine: Engine = {
  ...embeddedEngine,

  startRun: async (request) =>
    request.project.statePath === undefined
      ? startFleetRun(request)
      : createFailedRun([stateOptionError(request.project)]),

  detectDrift: async (request) =>
    request.project.statePath === undefined
      ? detectFleetDrift(request)
      : { plan: undefined, diagnostics: [stateOptionError(request.project)] },

  openPlanFile: async () => ({ problem: savedPlanError }),

  importInstance: async (request) =>
    request.project.statePath === undefined ? importIntoShard(request) : [stateOptionError(request.project)],

  runConsole: async (request) =>
    request.project.statePath === undefined
      ? runConsole(request, await readCombinedState(request.project))
      : embeddedEngine.runConsole(request),

  readState: async (source) => readCombinedState(await loadStateInputs(source), source.needsOnlyOutputs),

  removeInstances: (request, addresses) =>
    editInstances(request, {
      operation: "state rm",
      prepare: (instances) => prepareRemoval(instances, addresses),
    }),

  moveInstances: (request, moves) =>
    editInstances(request, { operation: "state mv", prepare: (instances) => prepareMoves(instances, moves) }),

  async pushState(request, content, force) {
    const inputs = await loadStateInputs(request);
    const push = { content, force, lockTimeout: request.lockTimeout, loadLayout: () => loadLayout(inputs) };
    const { result, diagnostics } = await withStorage(inputs, (storage) => pushFleetState(storage, push));
    return { diagnostics: result ?? diagnostics };
  },

  async discardJournal(request, force) {
    const { result, diagnostics } = await withStorage(await loadStateInputs(request), (storage) =>
      discardShardJournals(storage, request.lockTimeout, force),
    );
    return result ?? { diagnostics };
  },

  forceUnlock,
};

/** Loads the inputs that locate and decrypt the shards. The variables are read only when they are needed. */
const loadStateInputs = async ({ loadConfiguration, loadVariables }: StateLocationOptions) => ({
  configuration: await loadConfiguration(),
  variables: loadVariables,
});

function loadLayout({ configuration, variables }: Awaited<ReturnType<typeof loadStateInputs>>) {
  const { inputs, diagnostics } = variables();
  if (hasErrors(diagnostics)) throw new ShardCommandError(...diagnostics);
  return loadFleetLayout({ configuration, variables: inputs });
}

async function readCombinedState(
  inputs: Parameters<typeof withStorage>[0],
  needsOnlyOutputs = false,
): ReturnType<Engine["readState"]> {
  const { result: file, diagnostics } = await withStorage(inputs, async (storage) =>
    needsOnlyOutputs ? readShardState(storage, rootShardId) : combineStates(await readShardStates(storage)),
  );
  return file === undefined ? { problem: diagnostics[0]! } : { file };
}

async function editInstances(
  request: StateEditRequest,
  edit: Pick<FleetStateEdit, "operation" | "prepare">,
): Promise<StateEditResult> {
  const inputs = await loadStateInputs(request);
  const { dryRun, lockTimeout } = request;
  const { result: edits, diagnostics } = await withStorage(inputs, (storage) =>
    editFleetState(storage, { ...edit, dryRun, lockTimeout, loadLayout: () => loadLayout(inputs) }),
  );
  return { diagnostics, ...(edits && { edits }) };
}

/** Imports an object into the shard of its host. This process connects to the host, as in a run with `-local`. */
async function importIntoShard({
  project,
  connections,
  address,
  id,
  lockTimeout,
}: ImportRequest): Promise<readonly Diagnostic[]> {
  const { result, diagnostics } = await withStorage(project, async (storage) => {
    const layout = loadFleetLayout(project);
    await prepareShards(storage, layout);
    return withShardSession(storage, { operation: "import", lockTimeout }, async (session) => {
      // The map is read again, because a host may have been moved during the wait for the lease.
      const findShard = createShardLookup(await prepareShards(storage, layout), layout.hosts);
      const parsed = parseAddress(address);
      const shard = parsed && findShard({ resource: formatResourceAddress(parsed), key: parsed.key });
      // The import itself reports an invalid address, and a host that is not configured.
      return session.withBackend(shard ?? rootShardId, (statePath) =>
        importInstance({
          ...project,
          provider: connections.provider,
          statePath,
          lockTimeout,
          address,
          id,
          events: () => {},
        }),
      );
    });
  });
  return result ?? diagnostics;
}

/** Ends the reservations of a run. Any other ID may belong to an ordinary lock on the root state. */
async function forceUnlock(request: UnlockRequest): Promise<UnlockResult | undefined> {
  const { result, diagnostics } = await withStorage(await loadStateInputs(request), async (storage) => {
    if (!(await request.confirm(`the shards of ${storage.name}`))) return undefined;
    const shards = await storage.releaseReservations(request.lockId);
    if (shards.length === 0) return embeddedEngine.forceUnlock({ ...request, confirm: async () => true });
    return {
      diagnostics: [],
      unlocked: `${storage.name} (${shards.length === 1 ? "1 shard" : `${shards.length} shards`})`,
    };
  });
  return diagnostics.length > 0 ? { diagnostics } : result;
}

const stateOptionError = ({ configuration: { fleet } }: Project): Diagnostic =>
  errorDiagnostic(
    "fleet-state-option",
    "Unsupported -state option for a fleet",
    "A configuration with a fleet block stores its state in shards, which a local file cannot hold. Remove the -state option.",
    { range: fleet!.range },
  );

const savedPlanError = errorDiagnostic(
  "fleet-saved-plan",
  "Unsupported saved plan for a fleet",
  'A plan file covers only one state, but the state of this configuration is sharded. Run "conn3x apply" without a plan file.',
);
