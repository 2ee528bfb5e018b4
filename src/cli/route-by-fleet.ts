/** @module Sends each operation of a configuration with a `fleet` block to the engine for sharded states. */
import type { Configuration, FleetBlock } from "../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../diagnostics/diagnostic.ts";
import type { Engine, RunAwaitingApply } from "../engine/index.ts";
import { once } from "../values/memoize.ts";

type StateLocationOptions = Parameters<Engine["readState"]>[0];
type Refusal<Result> = (problem: Diagnostic) => Result;

const asDiagnostics = (problem: Diagnostic) => ({ diagnostics: [problem] });
const asProblem = (problem: Diagnostic) => ({ problem });

/**
 * Wraps an engine for callers that select it before they load the configuration. Without a `fleet` block, every operation
 * reaches `engine`. With one, the operations of an external engine are refused.
 */
export function routeByFleet(engine: Engine): Engine {
  const route = async <Result>(
    { fleet }: Configuration,
    run: (selected: Engine) => Promise<Result>,
    refuse: Refusal<NoInfer<Result>>,
  ): Promise<Result> => {
    if (fleet === undefined) return run(engine);
    if (engine.capabilities.startsPrograms) return refuse(externalEngineError(engine.name, fleet));
    return run(await loadFleetEngine());
  };
  /** Routes an operation that loads the configuration itself. A file from `-state` is never sharded. */
  const routeState = async <Request extends StateLocationOptions, Result>(
    request: Request,
    run: (selected: Engine, request: Request) => Promise<Result>,
    refuse: Refusal<NoInfer<Result>>,
  ): Promise<Result> => {
    if (request.statePath !== undefined) return run(engine, request);
    const loadConfiguration = once(request.loadConfiguration);
    return route(await loadConfiguration(), (one) => run(one, { ...request, loadConfiguration }), refuse);
  };
  return {
    ...engine,
    init: (request) => route(request.configuration, (one) => one.init(request), asDiagnostics),
    validate: (request) => route(request.configuration, (one) => one.validate(request), Array.of),
    startRun: (request) => route(request.project.configuration, (one) => one.startRun(request), refuseRun),
    detectDrift: (request) =>
      route(request.project.configuration, (one) => one.detectDrift(request), refuseRun),
    importInstance: (request) =>
      route(request.project.configuration, (one) => one.importInstance(request), Array.of),
    runConsole: (request) =>
      route(
        request.project.configuration,
        (one) => one.runConsole(request),
        (problem) => {
          request.report([problem]);
          return false;
        },
      ),
    openPlanFile: (path, source) =>
      routeState(source, (one, routed) => one.openPlanFile(path, routed), asProblem),
    readState: (source) => routeState(source, (one, routed) => one.readState(routed), asProblem),
    removeInstances: (request, addresses) =>
      routeState(request, (one, routed) => one.removeInstances(routed, addresses), asDiagnostics),
    moveInstances: (request, moves) =>
      routeState(request, (one, routed) => one.moveInstances(routed, moves), asDiagnostics),
    pushState: (request, content, force) =>
      routeState(request, (one, routed) => one.pushState(routed, content, force), asDiagnostics),
    discardJournal: (request, force) =>
      routeState(request, (one, routed) => one.discardJournal(routed, force), asDiagnostics),
    forceUnlock: (request) => routeState(request, (one, routed) => one.forceUnlock(routed), asDiagnostics),
    listWorkspaces: (request) => routeState(request, (one, routed) => one.listWorkspaces(routed), asProblem),
    deleteWorkspace: (request, name, force) =>
      routeState(request, (one, routed) => one.deleteWorkspace(routed, name, force), Array.of),
  };
}

const refuseRun = (problem: Diagnostic): RunAwaitingApply => ({
  plan: undefined,
  diagnostics: [problem],
  apply: () => Promise.reject(new Error("Cannot apply a run that was refused")),
  close: async () => [],
});

const loadFleetEngine = async (): Promise<Engine> => (await import("../fleet/index.ts")).fleetEngine;

const externalEngineError = (name: string, { range }: FleetBlock): Diagnostic =>
  errorDiagnostic(
    "fleet-requires-embedded-engine",
    "A fleet requires the embedded engine",
    `The engine ${name} reads only one state, but the state of this configuration is sharded. Remove -engine and unset CONN3X_ENGINE. To keep this engine, run "conn3x shards merge" and remove the fleet block.`,
    { range },
  );
