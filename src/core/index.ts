/**
 * @module Exports the provider logic (validate, upgrade, read, plan, apply and import) for all resource types. Conn3x's
 * built-in engine calls it directly, and OpenTofu and Terraform call it through the plugin server in `provider/`.
 */

// The provider and the types of its calls.
export type { DriftDescriptionsByAttribute } from "../resources/framework/drift-descriptions.ts";
export type { AppliedInstance, ApplyMemory } from "./apply/apply-memory.ts";
export { changesId } from "./ownership/declared-objects.ts";
export { createProvider, providerSchema } from "./create-provider.ts";
export type {
  ApplyPhase,
  ApplyRequest,
  ApplyResponse,
  DataSourceReadRequest,
  DataSourceReadResponse,
  DeferredError,
  FoundObject,
  ImportedInstance,
  PlanRequest,
  PlanResponse,
  Provider,
  ProviderSchema,
  ReadRequest,
  ReadResponse,
  RetryPolicy,
  StepBatchProviderMethods,
  StepBatchListener,
  StepProgress,
} from "./provider.ts";
export type { ApprovedChange, ApprovedChangeLookup } from "./preflight/approved-change.ts";
export { version } from "./version.ts";

export type { RealNames } from "../resources/framework/fact-query.ts";

// State that several providers share in one run.
export { createPlannedChanges } from "./plan/planned-changes.ts";

// Helpers for interpreting provider responses and resource state.
export { describeForHistory } from "./objects/describe-for-history.ts";
export { hostChangedError, unplannedObjectError } from "./preflight/host-changed-error.ts";
export { invalidDurationError, readRetryPolicy } from "./apply/retries.ts";
export { canPrefetch, canPrefetchInBackground, listReadPaths } from "./apply/prefetch-content.ts";
export { failureResponse } from "./apply/apply-response.ts";
export { describeFreeze, type Freeze } from "../host/shell/freeze-file.ts";
export { frozenHostWarning } from "./hosts/frozen-host.ts";
export { failureReason } from "./hosts/host-diagnostics.ts";
export { getEffectiveUser } from "./hosts/effective-user.ts";
export {
  hostError,
  hostWarning,
  isConnectionFailure,
  isHostLevelDiagnostic,
  unavailableHostError,
} from "./hosts/host-diagnostics.ts";
export type { LoginSettingsProblem } from "../host/login/index.ts";
export { resolveConfiguredLogin, type ProviderSshSettings } from "./hosts/resolve-ssh-settings.ts";
export { findRevertedSettings, type LocalScans } from "./plan/reverted-settings.ts";
export { listLocalSources } from "./read/list-local-sources.ts";
export { isUnreachable } from "./hosts/query-host.ts";
export { generateConfig } from "./import/generate-config.ts";
export { listBlockSchema, validateListBlock } from "./import/list-block.ts";
export { getResourceIdentity } from "./import/resource-identity.ts";
export { formatIdentityImportId, parseCircuitImportId, parseHostlessImportId } from "./import/import-id.ts";
export { describeImportIdentity } from "./import/import-resource.ts";
export type { EngineRun } from "./host-lifecycle/engine-walk.ts";
export type { StoredGroups } from "./host-lifecycle/stored-groups.ts";
export { deletesFromHost } from "./objects/object-removal.ts";
export { extractRemovedPrivateData, privateDataForDelete } from "./stored/planned-private-data.ts";
export { decodePrivate, decodePrivateField, encodePrivateField, lastApplied } from "./stored/private-data.ts";
export { newerStateError, outdatedStateError, upgradeState } from "./stored/upgrade-state.ts";
export { stateVersion } from "../resources/index.ts";

// The checks of a whole plan.
export { type Change, mergeRealNames } from "./review/change.ts";
export { describeObject } from "./review/describe-object.ts";
export { omitClaimedWarnings } from "./review/omit-claimed-warnings.ts";
export {
  hasResult,
  repeatsResult,
  storesSecret,
  withNewLogin,
  withoutMachine,
} from "./objects/kept-result.ts";
export { identifyAction, identifyMachine, identifyObject, identifyRun } from "./objects/work-identity.ts";
export { createAliasSearch, hostAliasError, listMachineIds } from "./review/host-aliases.ts";
export { createHostChangeCheck } from "./review/host-changes.ts";
export { createRepeatedRunCheck } from "./review/repeated-runs.ts";
export { PartialView } from "./review/partial-view.ts";
export { createMigrationCheck } from "./review/review-migrations.ts";
export { type PlanReview, reviewPlan } from "./review/review-plan.ts";
export type { Verdict } from "./review/verdict.ts";

// Detection of conflicts between instances that manage the same object.
export { mayDeleteContents } from "./review/retain-shared.ts";
export { withDeliveredFiles } from "./review/delivered-files.ts";
export { findMentionedObject } from "./claims/find-mentioned-object.ts";
export { listStoredClaims, listStoredRenewals } from "./claims/list-claims.ts";
export { managesObject } from "./claims/manages-object.ts";
export { createObstacleCheck } from "./handlers/find-run-evidence.ts";
export { meetsHandlerNeed } from "./handlers/meets-handler-need.ts";
export { getRestoreName, listRestoringHandlers } from "./restore/index.ts";
export { findUsedObjects } from "./claims/used-objects.ts";
export { hasLaterEdits } from "./later-edits/conceal-edits.ts";
export { getPathTraits } from "../resources/framework/paths/path-traits.ts";
export { getStepPath, listEditedDeliveries } from "./later-edits/plan-edits.ts";
export { findHiddenSteps } from "./covers/hidden-steps.ts";
export { mayCover } from "./covers/list-covers.ts";
export { deletesObject } from "./forecast/instance-transition.ts";
export { isPendingWait, isWaitType, withUnknownFacts } from "./read/facts-after-waits.ts";
export { mayInvalidate } from "./plan/find-invalidated-aspect.ts";
export { createConflictCheck, findConflicts } from "./review/find-conflicts.ts";
export type { DeclaredInstance } from "./claims/model-step.ts";
export { enforcedSettings } from "./claims/enforced-settings.ts";
export { withProvisionalId } from "./objects/object-identity.ts";

// Helpers for planning changes that adopt an existing object, remove an object that another resource manages, or delete
// data.
export { findEarlierApplyEvidence, findsOwnContent, isUnguardedCommand } from "./adoption/earlier-apply.ts";
export { getOnboardingRole, hasRunCondition, runsOnce } from "./adoption/onboarding-role.ts";
export { isUndeclaredSecret } from "./hosts/undeclared-secrets.ts";
export { plansAdoption } from "./adoption/verify-adopted-object.ts";
export { configuredWithId } from "./objects/object-identity.ts";
export { describeDataLoss, removalDeletesData } from "./objects/data-loss-warning.ts";
export { hasIdentityError } from "./guards/kind-safeguards.ts";
export { findRepairRisk } from "./guards/repair-risk.ts";
export {
  isKeptOnRemoval,
  keepObject,
  type PlannedObjectChange,
  removesObject,
} from "./objects/object-removal.ts";
export { ownObject } from "../model/created-keys.ts";
export type { Key } from "../model/key.ts";

// Logins, for the layers that exchange objects with an external engine.
export { normalizeLogin, trustSettings } from "../host/login/index.ts";
export { addressChangedWarning } from "./host-lifecycle/address-change.ts";
export { asStoppedService } from "./host-lifecycle/retirement.ts";
export { isDelegated } from "./host-lifecycle/removal-evidence.ts";
export { isPostponed, markAsPostponed, withoutPostponement } from "./host-lifecycle/postponed-changes.ts";
export { isBeforeAction } from "./handlers/before-action.ts";
export { isRunOnceStep } from "./provider-settings.ts";
export { RequestTracker } from "./host-lifecycle/request-tracker.ts";
export { RemovalScopes } from "./objects/removal-scopes.ts";
export { createFinalRunPlanner } from "./handlers/plan-final-runs.ts";
export { describeRun } from "./handlers/describe-run.ts";
export { describeStoredHost } from "./objects/describe-stored-host.ts";
export { describeLeftAccess, leftAccessAdvice } from "./objects/left-access.ts";
export { describeWeakening, RemainingObjects } from "./objects/weakened-security.ts";
export {
  type EphemeralResourceProvider,
  ephemeralResourceSchemas,
} from "./ephemeral/ephemeral-resource-provider.ts";
export { hasTentativeResult } from "./read/plan-live-read.ts";
export { isLiveReadType } from "./read/is-live-read-type.ts";
export {
  declaresAbsence,
  grantsAccess,
  hasCheckScript,
  isCheck,
  isLocalAccount,
  isOpenAssertion,
  isReboot,
  runsAnsible,
  leavesHostUnchanged,
  mayRunMigration,
} from "./guards/kind-safeguards.ts";
export {
  isFileContent,
  listWrittenFiles,
  secretContentFlag,
} from "../resources/framework/text/file-content.ts";
export { isLoginFailure } from "./host-lifecycle/forget-gone-host.ts";
export { Rendezvous } from "./concurrency.ts";
export { separateRunsError, findSharedRun } from "./operations/shared-run.ts";
export { findDisabledInspection } from "./objects/find-disabled-inspection.ts";
export { findUnchangedSettings, recordAppliedInputs } from "./stored/applied-inputs.ts";
export { createSlowHasher } from "./stored/secret-hash.ts";
export { findUnmarkedSecret } from "./stored/sensitive-settings.ts";
export { mayHaveFinalRun } from "./handlers/final-runs.ts";
export type { StepOutputListener } from "./hosts/step-output.ts";
