/**
 * @module Implements {@link Engine} by running OpenTofu or Terraform with the Conn3x provider.
 *
 * Every command loads this file, so the rest of this folder is imported lazily. Importing it eagerly would increase the
 * start-up time of a plan by about 20%.
 */
import { findRetiringCircuits } from "../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { createSessionPool } from "../../host/ssh/index.ts";
import { embeddedEngine, loadStateLocation } from "../embedded/embedded-engine.ts";
import { createFailedRun } from "../embedded/run.ts";
import type {
  ConsoleRequest,
  Engine,
  HostConnectionOpener,
  HostConnections,
  InitRequest,
  InitResult,
  Project,
  RunRequest,
  StateCommandResult,
  StateEditRequest,
  StateLocationOptions,
  StateWriteRequest,
  UnlockRequest,
  UnlockResult,
  ValidateRequest,
} from "../engine.ts";
import { skipUnreachableHosts } from "../inspect/skip-unreachable-hosts.ts";
import { validateHosts } from "../inspect/validate.ts";
import { defaultParallelism } from "../run-options.ts";
import type { RunFilterOptions } from "../select/selection-options.ts";
import { selectedWorkspace } from "../state/backend/workspace.ts";
import { deleteCheckedWorkspace, selectCheckedWorkspace } from "../state/backend/workspace-changes.ts";
import type { WorkspaceList } from "../state/backend/workspace-operations.ts";
import type { StateMove } from "../state/instance-edits.ts";
import type { StateCommand } from "./program/engine-commands.ts";
import type { EngineSessionOptions } from "./program/engine-session.ts";
import type { ExternalRunOptions } from "./run/run-engine.ts";

/**
 * Creates an {@link Engine} that runs OpenTofu or Terraform. The executable is not checked here. Each operation locates
 * it and checks its version when needed.
 *
 * @param program `tofu`, `terraform` or the path of either
 * @param selectingOptions the value of {@link Engine.selectingOptions}
 */
export function createExternalEngine(program: string, selectingOptions: readonly string[]): Engine {
  return {
    name: program,
    selectingOptions,
    capabilities: { startsPrograms: true, readsEnvironmentArguments: true, reportsSensitiveValues: false },

    workspace: () => selectedWorkspace(process.env),

    projectId: async () => undefined,

    async registerSecrets({ configuration, variables }) {
      const { registerConfiguredSecrets } = await import("./early-evaluation.ts");
      registerConfiguredSecrets(configuration, variables);
    },

    init: (request) => init(program, request),

    validate: (request) => validate(program, request),

    async startRun(request) {
      if (request.keepsGoing) return createFailedRun([keepGoingError]);
      if (request.selection.runOnceOn) return createFailedRun([runOnceOnError]);
      const { project, connections, selection, refresh } = request;
      const retiring = findRetiringCircuits(project.configuration);
      if (retiring.length > 0) return createFailedRun(retiring);
      const names = await skipUnreachableHosts(project, selection, connections, refresh);
      const { startExternalRun } = await import("./run/external-run.ts");
      return startExternalRun(buildRunOptions(program, request, names));
    },

    openPlanFile: async (path) => ({
      mode: "normal",
      async startRun(request) {
        const { startSavedRun } = await import("./run/start-saved-run.ts");
        return startSavedRun(buildRunOptions(program, request, request.selection), path);
      },
    }),

    async inspectPlan({ path, project, connect }) {
      const { inspectPlan } = await import("./plan/inspect-plan.ts");
      return delegate(connect, (connections) =>
        inspectPlan(
          buildSessionOptions(program, { ...project, statePath: undefined }, connections),
          project,
          path,
        ),
      );
    },

    async detectDrift({ project, connections, selection, keepsGoing, survey }) {
      if (keepsGoing) return { plan: undefined, diagnostics: [keepGoingError] };
      const names = await skipUnreachableHosts(project, selection, connections);
      const { detectDriftWithEngine } = await import("./state/external-drift.ts");
      const options = buildProjectOptions(program, project, connections);
      return detectDriftWithEngine({
        ...names,
        ...options,
        survey,
        lockTimeout: 0,
        parallelism: defaultParallelism,
      });
    },

    async importInstance({ project, connections, address, id, lockTimeout }) {
      connections.onDelegated?.();
      const { importWithEngine } = await import("./state/external-import.ts");
      return importWithEngine({
        ...buildProjectOptions(program, project, connections),
        address,
        id,
        lockTimeout,
      });
    },

    runConsole: (request) => runConsole(program, request),

    async readState(source) {
      // All engines use the same state format, so a local file can be read without starting OpenTofu or Terraform.
      if (source.statePath !== undefined) return embeddedEngine.readState(source);
      const { pullState } = await import("./state/external-state.ts");
      return pullState(program, source);
    },

    removeInstances: (request, addresses) =>
      runStateCommand(program, request, { subcommand: ["rm", ...dryRunOption(request)], args: addresses }),

    moveInstances: (request, moves) => moveInstances(program, request, moves),

    async pushState(request, given, force) {
      const { decryptPushedState } = await import("./state/external-state.ts");
      const { text: input, problem } = await decryptPushedState(given, await loadStateLocation(request));
      if (problem !== undefined) return { diagnostics: [problem] };
      const subcommand = ["push", ...(force ? ["-force"] : [])];
      return runStateCommand(program, request, { subcommand, args: [], input });
    },

    async discardJournal(request, force) {
      const { discardExternalJournal } = await import("./state/external-state.ts");
      return discardExternalJournal(await loadStateLocation(request), request.lockTimeout, force);
    },

    forceUnlock: (request) => forceUnlock(program, request),

    listWorkspaces: (request) => listWorkspaces(program, request),

    selectWorkspace: (request, name, mode) =>
      selectCheckedWorkspace(
        name,
        mode,
        () => listWorkspaces(program, request),
        () => changeWorkspace(program, request, ["new"], name),
      ),

    deleteWorkspace: (request, name, force) =>
      deleteCheckedWorkspace(
        name,
        () => listWorkspaces(program, request),
        async () => {
          const { deleteWorkspaceAndJournal } = await import("./state/journal-recovery.ts");
          const where = { ...(await loadStateLocation(request)), workspace: name };
          return deleteWorkspaceAndJournal(where, { ...request, force }, () =>
            changeWorkspace(program, request, ["delete", `-force=${force}`], name),
          );
        },
      ),
  };
}

function buildSessionOptions(
  program: string,
  { configuration, statePath }: Pick<Project, "configuration" | "statePath">,
  { sessions, signal, forceSignal }: Omit<HostConnections, "provider">,
): EngineSessionOptions {
  return {
    engine: program,
    configuration,
    statePath,
    sessions,
    ...(signal && { signal }),
    ...(forceSignal && { forceSignal }),
  };
}

const buildProjectOptions = (
  program: string,
  project: Project,
  connections: Omit<HostConnections, "provider">,
) => ({
  ...buildSessionOptions(program, project, connections),
  variables: project.variableOptions,
  inputs: project.variables,
  loadVariables: () => ({ inputs: project.variables, diagnostics: [] }),
});

function buildRunOptions(
  program: string,
  request: RunRequest,
  selection: RunFilterOptions,
): ExternalRunOptions {
  const { mode, refresh, replace, lockTimeout, events, parallelism = defaultParallelism } = request;
  const options = buildProjectOptions(program, request.project, request.connections);
  const { procedureMaintenance } = request;
  return {
    ...selection,
    ...options,
    mode,
    refresh,
    replace,
    adopts: request.adopts,
    includesFrozen: request.includesFrozen,
    lockTimeout,
    events,
    parallelism,
    procedureMaintenance,
  };
}

/**
 * Sets up the host connections for a command that OpenTofu or Terraform handles entirely, such as `init`, and runs
 * `work` with them.
 */
const delegate = <T>(
  connect: HostConnectionOpener,
  work: (connections: HostConnections) => Promise<T>,
): Promise<T> =>
  connect((connections) => {
    connections.onDelegated?.();
    return work(connections);
  });

async function init(program: string, request: InitRequest): Promise<InitResult> {
  const { configuration, lockTimeout } = request;
  const args = [
    ...request.backendConfig.map((setting) => `-backend-config=${setting}`),
    // Passing `-migrate-state` counts as the user's approval, so add `-force-copy` to suppress the confirmation prompt.
    ...(request.migrateState ? ["-migrate-state", "-force-copy"] : []),
    ...(request.reconfigure ? ["-reconfigure"] : []),
    ...(request.upgrade ? ["-upgrade"] : []),
    ...(request.isLockFileReadOnly ? ["-lockfile=readonly"] : []),
    ...(lockTimeout === undefined ? [] : [`-lock-timeout=${lockTimeout}ms`]),
  ];
  const { prepareEngine } = await import("./program/engine-commands.ts");
  const { loadKeyVariables } = await import("./program/key-variables.ts");
  const { variables, problems } = loadKeyVariables(configuration, request);
  if (problems.length > 0) return { diagnostics: problems };
  const { mergePreviousJournals } = await import("./state/journal-recovery.ts");
  const inputs = { configuration, variables: request.loadVariables };
  const { checkMigration } = await import("./state/migration-check.ts");
  const conflict = request.migrateState
    ? await checkMigration(inputs, request.backendConfig, program)
    : undefined;
  if (conflict !== undefined) return { diagnostics: [conflict] };
  const merged = request.migrateState ? await mergePreviousJournals(inputs, lockTimeout ?? 0) : [];
  if (hasErrors(merged)) return { diagnostics: merged };
  const result = await delegate(request.connect, (connections) =>
    prepareEngine(
      { ...buildSessionOptions(program, { configuration, statePath: undefined }, connections), variables },
      args,
    ),
  );
  return { ...result, diagnostics: [...merged, ...result.diagnostics] };
}

/**
 * Validates the `hosts` arguments, which OpenTofu and Terraform cannot check, and then runs `tofu validate` or
 * `terraform validate`.
 */
async function validate(
  program: string,
  { configuration, variables, connect }: ValidateRequest,
): Promise<readonly Diagnostic[]> {
  if (hasErrors([...configuration.diagnostics, ...variables.diagnostics])) return [];
  const { validateWithEngine } = await import("./program/engine-commands.ts");
  return delegate(connect, async (connections) => {
    const { provider } = connections;
    const hostProblems = validateHosts({ configuration, provider, variables: variables.inputs });
    if (hasErrors(hostProblems)) return hostProblems;
    const session = buildSessionOptions(program, { configuration, statePath: undefined }, connections);
    return [...hostProblems, ...(await validateWithEngine(session))];
  });
}

async function runConsole(
  program: string,
  { project, diagnostics, report }: ConsoleRequest,
): Promise<boolean> {
  report(diagnostics);
  if (hasErrors(diagnostics)) return false;
  const { runEngineConsole } = await import("./state/external-console.ts");
  // Ignore Ctrl-C in this process. The console subprocess shares the terminal and handles the signal itself.
  const ignoreInterrupt = (): void => undefined;
  process.on("SIGINT", ignoreInterrupt);
  const sessions = createSessionPool();
  try {
    const result = await runEngineConsole({
      ...buildProjectOptions(program, project, { sessions }),
      lockTimeout: 0,
    });
    report(result.diagnostics);
    return result.status === 0;
  } finally {
    process.off("SIGINT", ignoreInterrupt);
    await sessions.close();
  }
}

const dryRunOption = ({ dryRun }: StateEditRequest): readonly string[] => (dryRun ? ["-dry-run"] : []);

/** Runs `state mv` once for each move, because OpenTofu and Terraform accept only one pair of addresses. */
async function moveInstances(
  program: string,
  request: StateEditRequest,
  moves: readonly StateMove[],
): Promise<StateCommandResult> {
  const { changeEngineState } = await import("./program/engine-commands.ts");
  const command = { subcommand: ["mv", ...dryRunOption(request)], lockTimeout: request.lockTimeout };
  return delegateStateCommand(program, request, async (options) => {
    let output = "";
    const diagnostics: Diagnostic[] = [];
    for (const { source, destination } of moves) {
      const result = await changeEngineState(options, { ...command, args: [source, destination] });
      output += result.output;
      diagnostics.push(...result.diagnostics);
      if (hasErrors(diagnostics)) break;
    }
    return { output, diagnostics };
  });
}

async function runStateCommand(
  program: string,
  request: StateWriteRequest,
  command: Omit<StateCommand, "lockTimeout">,
): Promise<StateCommandResult> {
  const { changeEngineState } = await import("./program/engine-commands.ts");
  return delegateStateCommand(program, request, (options) =>
    changeEngineState(options, { ...command, lockTimeout: request.lockTimeout }),
  );
}

async function forceUnlock(program: string, request: UnlockRequest): Promise<UnlockResult | undefined> {
  if (request.statePath !== undefined) return { diagnostics: [unsupportedStateOption] };
  if (!(await request.confirm("the state"))) return undefined;
  const { runWithoutRecovery } = await import("./program/engine-commands.ts");
  return delegateStateCommand(program, request, (options) =>
    runWithoutRecovery(options, ["force-unlock", "-force", request.lockId]),
  );
}

async function listWorkspaces(program: string, request: StateWriteRequest): Promise<WorkspaceList> {
  const { output = "", diagnostics } = await runWorkspaceCommand(program, request, ["list"]);
  const problem = diagnostics.find(({ severity }) => severity === "error");
  // Each name is on its own line, after an asterisk or a space. Other lines are notices.
  return problem === undefined ? { names: output.match(/(?<=^[* ] )\S+$/gm) ?? [] } : { problem };
}

async function changeWorkspace(
  program: string,
  request: StateWriteRequest,
  subcommand: readonly string[],
  name: string,
): Promise<readonly Diagnostic[]> {
  const args = [...subcommand, `-lock-timeout=${request.lockTimeout}ms`, "--", name];
  return (await runWorkspaceCommand(program, request, args)).diagnostics;
}

async function runWorkspaceCommand(
  program: string,
  request: StateWriteRequest,
  args: readonly string[],
): Promise<StateCommandResult> {
  const { runWithoutRecovery } = await import("./program/engine-commands.ts");
  return delegateStateCommand(program, request, (options) =>
    runWithoutRecovery(options, ["workspace", ...args]),
  );
}

async function delegateStateCommand(
  program: string,
  request: StateLocationOptions & { readonly connect: HostConnectionOpener },
  run: (options: EngineSessionOptions) => Promise<StateCommandResult>,
): Promise<StateCommandResult> {
  const { statePath, loadVariables } = request;
  const configuration = await request.loadConfiguration();
  const { loadKeyVariables } = await import("./program/key-variables.ts");
  const { variables, problems } = loadKeyVariables(configuration, request);
  if (problems.length > 0) return { diagnostics: problems };
  return delegate(request.connect, (connections) =>
    run({
      ...buildSessionOptions(program, { configuration, statePath }, connections),
      variables,
      loadVariables,
    }),
  );
}

const unsupportedStateOption: Diagnostic = errorDiagnostic(
  "option-requires-embedded-engine",
  "The -state option requires the embedded engine",
  "OpenTofu and Terraform can only unlock the state in the configured backend. Remove either -state or -engine.",
);

const keepGoingError = errorDiagnostic(
  "conflicting-options",
  "Conflicting options",
  "The -keep-going option requires the embedded engine, because OpenTofu and Terraform cannot apply a plan that has an error. Remove the option, or use -engine=embedded.",
);

const runOnceOnError = errorDiagnostic(
  "conflicting-options",
  "Conflicting options",
  "The -run-once-on option requires the embedded engine, because OpenTofu and Terraform always use the first host of a circuit. Name the host in rollout.first instead, which can use a variable.",
);
