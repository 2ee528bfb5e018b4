/**
 * @module The front of the embedded engine: its interface for the CLI, for `src/engine/external` and for the API.
 *
 * A run is `startRun` → its {@link Plan} → `apply`; what happens meanwhile is an {@link Event}, in order. Everything
 * here is data or a function over data: what the engine keeps for itself has no export.
 */

// A run: plan, approval, apply; and what is shown of it.
export { type ApplyOutcome, type FailedInstance, isComplete } from "./apply-outcome.ts";
export { now } from "./clock.ts";
export type { Event, EventSink, EventSubject } from "./event.ts";
export {
  type Coverage,
  narrowedPlan,
  type OutputChange,
  type Plan,
  type PlannedChange,
  type PlanPart,
  type PriorInstance,
  planHasChanges,
} from "./plan.ts";
export { type Run, startRun } from "./run.ts";
export { defaultParallelism } from "./run-options.ts";
export { withoutReads } from "./without-reads.ts";

// Other commands: console, hosts, import, drift, graph, validate.
export { type Console, openConsole } from "./console.ts";
export { type CircuitHost, circuitHosts, type HostName, skippedHosts } from "./hosts.ts";
export { checkConfigured, importInstance, importTarget } from "./import-instance.ts";
export { driftPlan, look } from "./look.ts";
export { withConfiguredDrift } from "./plan/stored/configured-drift.ts";
export { configuredPlan, type EvaluateInRoot, rootEvaluator } from "./configured-plan.ts";
export { type GraphNode, resourceGraph } from "./resource-graph.ts";
export { validateConfiguration, validateHosts } from "./validate.ts";

// Selecting hosts, steps and instances.
export { unknownReplacements } from "./plan/replacements.ts";
export { lostNotifications } from "./plan/left-out.ts";
export { Inventory, inventoryOf } from "./evaluate/hosts/inventory.ts";
export type { StoredResources } from "./select/candidates.ts";
export { isLeft } from "./evaluate/hosts/host-pattern.ts";
export {
  isExact,
  isSelective,
  mayLeaveGaps,
  patternsIn,
  type SelectionNames,
  selectionNames,
  wrongLimit,
} from "./select/names.ts";
export { runOnceWarnings } from "./select/run-once.ts";
export { selectionOf } from "./select/selection.ts";
export { stepPath } from "./select/step-pattern.ts";
export { limitProblems } from "./select/unknown-names.ts";

// The configuration with values: variables, modules, circuits, and the marks of what is sensitive.
export { type ForeignBlock, foreignBlocks, foreignProblems } from "./evaluate/foreign-blocks.ts";
export { readFleet, rolloutsOf } from "./evaluate/hosts/fleet.ts";
export { type Loaded, load } from "./evaluate/load.ts";
export type { ModuleInstance } from "./evaluate/modules/module-instance.ts";
export { configurationsOf } from "./evaluate/modules/module-tree.ts";
export { functionsFor } from "./evaluate/names/functions.ts";
export { createWorld } from "./evaluate/names/world.ts";
export { Problems } from "./evaluate/problems.ts";
export { nothingKnown } from "./evaluate/resources/resource-values.ts";
export { schemaMarks, sensitiveIn, withFollowing } from "../values/schema/sensitive-parts.ts";
export { settingRange } from "./evaluate/resources/setting-range.ts";
export { concerned } from "./plan/instance-reporter.ts";
export { circuitNames, inAllModules, type Subject, subjectOf } from "./evaluate/resources/subject.ts";
export { readConstraint } from "./evaluate/variables/constraint.ts";
export type { VariableInput } from "./evaluate/variables/variable-input.ts";
export { constraintOf, loadVariables } from "./evaluate/variables/variables.ts";

// Decisions that `src/engine/external` reuses, so that all engines behave alike.
export { dependencyOrder } from "./graph/order.ts";
export { withDueHandlers } from "./apply/due-handlers.ts";
export { withLateReads } from "./apply/late-reads.ts";
export { holdsSecrets } from "./apply/secrets.ts";
export { configuredLogins, type Logins } from "./plan/logins.ts";
export { type StayingObject, staysOnHost } from "./plan/objects/stays-on-host.ts";
export { loginKey, sharedValues } from "./plan/objects/shared-values.ts";
export { aboutGoneHost, forgetsGoneHosts, goesWithItsHost } from "./plan/stored/deletes.ts";
export { fromElsewhere, type ImportTarget, importLogin, importTargets } from "./plan/stored/imports.ts";
export { lostHosts } from "./plan/stored/lost-hosts.ts";
export { leftBehind, movedFrom } from "./plan/stored/moved-host.ts";
export { followCounts, followMoves, movesOf } from "./plan/stored/moves.ts";
export type { Refreshed } from "./plan/stored/refresh.ts";

// Saved plans.
export { type DecisionText, decisionText, textDecision } from "./saved/decision-text.ts";
export type { InputsOfPlan } from "./saved/ephemeral-inputs.ts";
export { pluginChecksums, readSavedPlan, type SavedPlan } from "./saved/saved-plan.ts";
export { stale } from "./saved/stale.ts";

// The state: its format, its backends, and changes without a host.
export { configuredBackend } from "./state/backend/configured-backend.ts";
export { initBackend } from "./state/backend/init-backend.ts";
export { hasSettingsBlock } from "./state/backend/state-restrictions.ts";
export { usableBackend } from "./state/backend/usable-backend.ts";
export {
  type CheckResult,
  type ConfiguredCheck,
  checkKinds,
  checkStatuses,
  readCheckResults,
} from "./state/check-results.ts";
export { editState, pushState } from "./state/edit.ts";
export { fileBackend } from "./state/file-backend.ts";
export { escapeLikeGo, jsonString, layOut } from "./state/json-layout.ts";
export { openStore } from "./state/open-store.ts";
export { type Peeked, peekState } from "./state/peek.ts";
export type { StateBackend } from "./state/state-backend.ts";
export { readState } from "./state/read-state.ts";
export { readSensitivePaths } from "./state/sensitive-paths.ts";
export {
  emptyStateFile,
  State,
  type StateFile,
  type StateInstance,
  type StateOutput,
  stateToolVersion,
} from "./state/state.ts";
export { textIfThere } from "./state/state-file-text.ts";
export type { StateStore } from "./state/store.ts";
export { outputValue, outputValues } from "./state/stored-object.ts";
export { compareKeys, stateText } from "./state/write-state.ts";
