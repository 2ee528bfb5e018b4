/**
 * @module The built-in {@link Engine}, which plans and applies in this process without running OpenTofu or Terraform.
 */

import { resolve } from "node:path";
import type { Configuration } from "../../compiler/index.ts";
import { createProvider, providerSchema } from "../../core/index.ts";
import {
  type Diagnostic,
  errorDiagnostic,
  hasErrors,
  warningDiagnostic,
} from "../../diagnostics/diagnostic.ts";
import { createSessionPool } from "../../host/ssh/index.ts";
import { defaultWorkspace } from "../../values/urn.ts";
import type { EncryptionInputs } from "../encryption/load-keyring.ts";
import {
  checkUnencryptedFallback,
  createPlanEncryption,
  prepareStateEncryption,
  validateEncryption,
} from "../encryption/with-encryption.ts";
import type {
  ConsoleRequest,
  Engine,
  InitRequest,
  InitResult,
  Project,
  RunRequest,
  StateEditRequest,
  StateEditResult,
  StateLocationOptions,
  UnlockRequest,
  UnlockResult,
  ValidateRequest,
} from "../engine.ts";
import { walkConfigurations } from "../evaluate/modules/module-tree.ts";
import {
  checkUnsupportedBlocks,
  findUnsupportedBlocks,
  type UnsupportedBlock,
} from "../evaluate/unsupported-blocks.ts";
import { withoutReads } from "../event.ts";
import { openConsole } from "../inspect/console.ts";
import { skipUnreachableHosts } from "../inspect/skip-unreachable-hosts.ts";
import { maskConfiguredSecrets, validateConfiguration, withUnreadVariables } from "../inspect/validate.ts";
import { defaultParallelism, type RunOptions } from "../run-options.ts";
import { readSavedPlan, type SavedPlan } from "../saved/saved-plan.ts";
import { normalizeSelection } from "../select/selection-options.ts";
import { initBackend } from "../state/backend/init-backend.ts";
import { resolveBackend } from "../state/backend/resolve-backend.ts";
import { selectedWorkspace } from "../state/backend/workspace.ts";
import { deleteCheckedWorkspace, selectCheckedWorkspace } from "../state/backend/workspace-changes.ts";
import { createWorkspace, deleteWorkspace, listWorkspaces } from "../state/backend/workspace-operations.ts";
import { editState, pushState } from "../state/edit.ts";
import { type PendingStateEdit, prepareMoves, prepareRemoval } from "../state/instance-edits.ts";
import { discardJournal } from "../state/journal/discard-journal.ts";
import { peekState, type ReadStateWithoutLockResult } from "../state/read-without-lock.ts";
import { checkNotSharded } from "../state/sharded-marker.ts";
import type { StateFile } from "../state/state.ts";
import type { StateBackend } from "../state/state-backend.ts";
import { listStoredInstances, type StoredInstance } from "../state/stored-instances.ts";
import { detectDrift } from "./detect-drift.ts";
import { startDriftOnlyRun } from "./drift-only.ts";
import { importInstance } from "./import-instance.ts";
import { startAttempt, startRunAndKeepGoing } from "./keep-going.ts";
import { type RunAwaitingApply, startRun } from "./run.ts";

/** The built-in engine. It supports only Conn3x's provider. */
export const embeddedEngine: Engine = {
  name: "embedded",
  selectingOptions: [],
  capabilities: {
    startsPrograms: false,
    readsEnvironmentArguments: false,
    reportsSensitiveValues: true,
    selectsRepairs: true,
    streamsOutput: true,
  },

  workspace: () => selectedWorkspace(process.env),

  async projectId(project) {
    const { name, isRemote } = await openProjectBackend(project);
    return isRemote ? name : resolve(name);
  },

  // Nothing to do here: the built-in engine registers sensitive values for redaction as it evaluates them.
  registerSecrets: async () => {},

  init,

  validate: async (request) => [...validate(request), ...(await validateEncryption(request.configuration))],

  startRun: (request) => startRequestedRun(request),

  async openPlanFile(path, source) {
    const { plan, problem } = await readSavedPlan(
      path,
      createPlanEncryption(await loadStateLocation(source)),
    );
    if (plan === undefined) return { problem };
    return {
      mode: plan.options.mode,
      inputs: plan.options,
      startRun: (request) => startRequestedRun(request, plan),
    };
  },

  inspectPlan: async ({ path }) => ({
    problems: [
      errorDiagnostic(
        "plan-requires-engine",
        "Plan file requires its engine",
        `The embedded engine cannot read ${path}. Select the engine that created the plan with -engine=tofu or -engine=terraform.`,
      ),
    ],
  }),

  async detectDrift({ project, connections, selection, keepsGoing, survey }) {
    const reachable = await skipUnreachableHosts(project, selection, connections);
    return detectDrift({
      ...reachable,
      keepsGoing,
      survey,
      configuration: project.configuration,
      variables: project.variables,
      provider: connections.provider,
      statePath: await openProjectBackend(project),
      events: () => {},
    });
  },

  importInstance: async ({ project, connections, address, id, lockTimeout }) =>
    importInstance({
      configuration: project.configuration,
      variables: project.variables,
      provider: connections.provider,
      statePath: await openProjectBackend(project),
      lockTimeout,
      address,
      id,
      events: () => {},
    }),

  runConsole: async (request) =>
    runConsole(request, await peekCompleteState(await openProjectBackend(request.project))),

  readState: async (source) => peekCompleteState(await openSourceBackend(source)),

  removeInstances: (request, addresses) =>
    editInstances(request, "state rm", (instances) => prepareRemoval(instances, addresses)),

  moveInstances: (request, moves) =>
    editInstances(request, "state mv", (instances) => prepareMoves(instances, moves)),

  async pushState(request, content, force) {
    const path = await openSourceBackend(request);
    const options = { path, operation: "state push", lockTimeout: request.lockTimeout };
    return { diagnostics: await pushState(options, content, force) };
  },

  discardJournal: async (request, force) =>
    discardJournal(await openSourceBackend(request), request.lockTimeout, force),

  forceUnlock,

  listWorkspaces: async (request) => listWorkspaces(await openSourceBackend(request, defaultWorkspace)),

  selectWorkspace: (request, name, mode) =>
    selectCheckedWorkspace(
      name,
      mode,
      () => embeddedEngine.listWorkspaces(request),
      async () => createWorkspace(await openSourceBackend(request, name), request.lockTimeout),
    ),

  deleteWorkspace: (request, name, force) =>
    deleteCheckedWorkspace(
      name,
      () => embeddedEngine.listWorkspaces(request),
      async () => deleteWorkspace(await openSourceBackend(request, name), name, request.lockTimeout, force),
    ),
};

async function openProjectBackend(
  project: EncryptionInputs & Pick<Project, "configuration" | "statePath">,
  workspace?: string,
): Promise<StateBackend> {
  const backend = await resolveBackend(project.configuration, process.env, project.statePath, workspace);
  return (await prepareStateEncryption(project))(backend);
}

/** Loads the inputs that locate and decrypt a state. */
export const loadStateLocation = async ({
  loadConfiguration,
  loadVariables,
  statePath,
}: StateLocationOptions) => ({
  configuration: await loadConfiguration(),
  variables: loadVariables,
  statePath,
});

const openSourceBackend = async (source: StateLocationOptions, workspace?: string): Promise<StateBackend> =>
  openProjectBackend(await loadStateLocation(source), workspace);

/** Checks the configuration and prepares the backend. The provider is built in, so nothing is downloaded. */
async function init(request: InitRequest): Promise<InitResult> {
  const { configuration, reconfigure, migrateState } = request;
  const unsupported = unsupportedBlockErrors(configuration);
  if (hasErrors(unsupported)) return { diagnostics: unsupported };
  const { diagnostics, ...backend } = await initBackend({
    configuration,
    environment: process.env,
    given: request.backendConfig,
    elsewhere: reconfigure ? "leave" : migrateState ? "migrate" : "refuse",
    lockTimeout: request.lockTimeout ?? 0,
    withEncryption: await prepareStateEncryption({ configuration, variables: request.loadVariables }),
  });
  return { diagnostics, backend };
}

/**
 * Returns errors for blocks that the built-in engine does not support. Each block is reported only once, even if its
 * module is called several times.
 */
function unsupportedBlockErrors(configuration: Configuration): readonly Diagnostic[] {
  const found = [...walkConfigurations(configuration)].flatMap((one) =>
    checkUnsupportedBlocks(one.configuration, one.path.length > 0),
  );
  return [...new Map(found.map((one) => [one.range, one])).values()];
}

/**
 * Validates the configuration, and warns about blocks that require OpenTofu or Terraform instead of the built-in
 * engine.
 */
/**
 * Checks whether errors have prevented the compiler from adapting a module to its per-host arguments. The module would
 * receive maps by host name, and every use of these arguments would cause another error.
 */
const hasUnadaptedModule = (root: Configuration): boolean =>
  [...walkConfigurations(root)].some(({ configuration }) =>
    [...configuration.modules.values()].some(
      ({ member, configuration: called }) =>
        member?.hostArguments.length && called !== undefined && hasErrors(called.diagnostics),
    ),
  );

function validate({ configuration, variables: supplied }: ValidateRequest): readonly Diagnostic[] {
  if (configuration.incomplete || hasUnadaptedModule(configuration)) return [];
  const variables = supplied.incomplete
    ? withUnreadVariables(supplied.inputs, configuration)
    : supplied.inputs;
  // Validation never contacts a host, so this SSH session pool stays unused.
  const provider = createProvider({ sessions: createSessionPool() });
  const found = validateConfiguration({ configuration, provider, variables });
  const foreign = [...walkConfigurations(configuration)].flatMap((one) =>
    findUnsupportedBlocks(one.configuration, one.path.length > 0),
  );
  // Deduplicate by source range, so that a module that is called twice does not produce each warning twice.
  const blocks = new Map(foreign.map((one) => [one.range, one]));
  return [...found, ...[...blocks.values()].map(unsupportedBlockWarning)];
}

const unsupportedBlockWarning = ({ range, reason }: UnsupportedBlock): Diagnostic =>
  warningDiagnostic(
    "external-engine-required",
    "External engine required",
    `${reason} Use -engine=tofu or -engine=terraform, which also validate the contents of this block.`,
    { range },
  );

async function startRequestedRun(request: RunRequest, saved?: SavedPlan): Promise<RunAwaitingApply> {
  const { project, connections, selection, events, parallelism = defaultParallelism } = request;
  const { mode, refresh, replace, lockTimeout, operation, saves = false, onPlanned } = request;
  const { provider, sessions, signal, forceSignal, unmasking = "available", onStepOutput } = connections;
  const createFurtherProvider = () => {
    const created = createProvider({ sessions, unmasking, onStepOutput });
    if (project.root !== undefined) maskConfiguredSecrets({ ...project.root, provider: created });
    return created;
  };
  const options: RunOptions = {
    ...(saved === undefined
      ? await skipUnreachableHosts(project, selection, connections, refresh)
      : { ...normalizeSelection(selection), skipped: [], downTargets: [] }),
    configuration: project.configuration,
    variables: project.variables,
    // A key that is not supplied again may come from the variables of the saved plan.
    statePath: await openProjectBackend({
      ...project,
      variables: [...(saved?.options.variables ?? []), ...project.variables],
    }),
    planEncryption: createPlanEncryption(project),
    provider,
    mode,
    refresh,
    replace,
    adopts: request.adopts,
    includesFrozen: request.includesFrozen,
    lockTimeout,
    parallelism,
    operation,
    saves,
    onPlanned,
    isApproved: request.isApproved,
    procedureMaintenance: request.procedureMaintenance,
    ...(saved === undefined ? { events } : { saved, events: withoutReads(events) }),
    ...(signal !== undefined && { signal }),
    cleanup: { createProvider: createFurtherProvider, signal: forceSignal },
  };
  // A provider records the changes that it has planned, so each further attempt needs a new one.
  const unused = [provider];
  const nextProvider = () => {
    const next = unused.pop() ?? createFurtherProvider();
    if (next === provider) return next;
    forceSignal?.addEventListener("abort", () => next.stop());
    return next;
  };
  const start = (attempt: RunOptions) => {
    if (request.keepsGoing) return startRunAndKeepGoing(attempt, nextProvider);
    return request.repairsOnly ? startAttempt(attempt, nextProvider()) : startRun(attempt);
  };
  const run = await (request.repairsOnly ? startDriftOnlyRun(options, start) : start(options));
  return { ...run, diagnostics: [...run.diagnostics, ...(await checkUnencryptedFallback(project))] };
}

/** Reads a state without locking it. The root state of a sharded workspace is an error, because it lacks the instances. */
async function peekCompleteState(backend: StateBackend): Promise<ReadStateWithoutLockResult> {
  const read = await peekState(backend);
  const problem = read.file && checkNotSharded(read.file);
  return problem === undefined ? read : { problem };
}

/** Runs the expression console on a state that the caller has read. */
export async function runConsole(
  { project, diagnostics, report, prompt }: ConsoleRequest,
  { file: state, problem }: ReadStateWithoutLockResult,
): Promise<boolean> {
  // The console also works in a directory without configuration files, so ignore that error.
  const found = diagnostics.filter(({ code }) => code !== "no-configuration");
  report(problem === undefined ? found : [...found, problem]);
  if (hasErrors(found) || state === undefined) return false;
  const opened = openConsole({
    configuration: { ...project.configuration, diagnostics: found },
    schema: providerSchema,
    variables: project.variables,
    state,
  });
  report(opened.diagnostics);
  return opened.console !== undefined && prompt(opened.console);
}

/**
 * Edits the state while holding the state lock, as for `state rm` and `state mv`. A dry run only reads the state.
 *
 * @param operation the operation name to store in the lock info
 */
async function editInstances(
  request: StateEditRequest,
  operation: string,
  prepare: (instances: readonly StoredInstance[]) => PendingStateEdit,
): Promise<StateEditResult> {
  const backend = await openSourceBackend(request);
  let edit: PendingStateEdit | undefined;
  const check = (state: Pick<StateFile, "resources">): readonly Diagnostic[] => {
    edit = prepare(listStoredInstances(state));
    return edit.problem === undefined ? [] : [edit.problem];
  };
  let diagnostics: readonly Diagnostic[];
  if (request.dryRun) {
    const { file, problem } = await peekCompleteState(backend);
    diagnostics = file === undefined ? [problem] : check(file);
  } else {
    diagnostics = await editState({ path: backend, operation, lockTimeout: request.lockTimeout }, (store) => {
      const problems = check(store.state);
      edit?.apply(store);
      return problems;
    });
  }
  return hasErrors(diagnostics) ? { diagnostics } : { diagnostics, edits: edit?.edits ?? [] };
}

async function forceUnlock(request: UnlockRequest): Promise<UnlockResult | undefined> {
  await using backend = await openSourceBackend(request);
  if (!(await request.confirm(backend.name))) return undefined;
  const problem = await backend.forceUnlock(request.lockId);
  return problem === undefined ? { diagnostics: [], unlocked: backend.name } : { diagnostics: [problem] };
}
