/**
 * @module The public interface of the engines. Code outside `src/engine` imports only this file, `json/index.ts`
 * and `history/index.ts`.
 *
 * {@link selectEngine} returns an {@link Engine}, which has every operation that differs between the embedded engine and the
 * external ones. The other exports are data types and functions that work the same for all engines.
 */

// Engines and their operations.
export { listFrozenHosts } from "./apply/freeze-gate.ts";
export type { ExpressionConsole } from "./inspect/console.ts";
export { createFunctions } from "./evaluate/names/functions.ts";
export { embeddedEngine } from "./embedded/embedded-engine.ts";
export type {
  HostConnectionOpener,
  HostConnections,
  Engine,
  PlanFile,
  Project,
  StateCommandResult,
} from "./engine.ts";
export type { VariableInput } from "./evaluate/variables/input-value.ts";
export { type RunAwaitingApply, startRunInStore } from "./embedded/run.ts";
export { createMemoryStore } from "./state/memory-store.ts";
export { selectEngine } from "./select-engine.ts";

// Plans, events and the results of an apply.
export { subjectFromAddress } from "./step-address.ts";
export { type ApplyOutcome, type FailedInstance, isComplete } from "./apply-outcome.ts";
export {
  type InstanceIdentity,
  getInstanceSubject,
} from "./evaluate/resources/instance-identity.ts";
export type { Event, EventSink, EventSubject, ResultEvent } from "./event.ts";
export {
  type OutputChange,
  type Plan,
  type PlannedChange,
  type StreamedResourceChanges,
  planHasChanges,
} from "./plan.ts";

export { revealPrivateFiles } from "./inspect/reveal-private-files.ts";
export { revealOutputs, revealSensitiveValues, revealValue } from "./inspect/reveal-sensitive-values.ts";

// Filtering of hosts and steps with options such as `-limit` and `-step`.
export { splitPatterns, type RunFilterOptions, validateLimit } from "./select/selection-options.ts";
export { parseStepPath } from "./select/step-pattern.ts";

// Step names in place of addresses.
export { createNameResolver } from "./inspect/name-resolver.ts";

// Functions that evaluate a configuration without reading the state or connecting to hosts.
export {
  buildStaticPlan,
  createRootEvaluator,
  listSecretVariableStrings,
} from "./inspect/static-evaluation.ts";
export { createHostNameLookup, type SelectedHosts, selectHosts, type TargetHost } from "./inspect/hosts.ts";
export { createStoredStepLookup, type StoredStepLookup } from "./inspect/stored-steps.ts";
export { type ResourceGraphNode, buildResourceGraph } from "./inspect/resource-graph.ts";
export { maskConfiguredSecrets, validateHosts, withUnreadVariables } from "./inspect/validate.ts";

// Types and functions for reading and formatting the state.
export { selectedWorkspace } from "./state/backend/workspace.ts";
export type { StateFile, StateOutput } from "./state/state.ts";
export { findStoredSecrets } from "./state/stored-secrets.ts";
export { type StoredInstance, listStoredInstances, decodeStoredInstance } from "./state/stored-instances.ts";
export { outputValues } from "./state/stored-object.ts";
export { formatState } from "./state/write-state.ts";
export { listSecrets } from "./plan/sensitive-file-diffs.ts";
export { encodeBackup } from "./encryption/with-encryption.ts";
export { ignoreInGit, ignoreStateInGit } from "./encryption/ignore-in-git.ts";
export { BackendError } from "./state/state-backend.ts";
export { listUserEdits } from "./user-reasons.ts";
export { localDirectory } from "./state/backend/state-server.ts";
