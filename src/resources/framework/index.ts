/**
 * @module The API for writing kinds (resource types), of which `conn3x/kind` exports a part. Built-in kinds must
 * import all shared code through this module. The essential API is exported here, and the optional helpers come from
 * `toolkit.ts`.
 */

// Functions for defining resource types, and the argument types of their hooks.
export {
  type ClaimKey,
  claimSettings,
  getPathKey,
} from "./claim.ts";
export type { CertificateRenewal } from "./certificate-renewal.ts";
export type { Claim } from "../../model/claim.ts";
export { getKeyPath, includesKey, type Key, pathKey, propertyKey } from "../../model/key.ts";
export {
  claimEdit,
  claimLink,
  claimMetadata,
  claimPath,
  claimSharedFile,
  claimUnlistedFiles,
  claimWholeFile,
  needEmptyDirectory,
} from "./paths/path-claims.ts";
export { claimFilePart } from "./text/file-edit.ts";
export { needAccount } from "./accounts/settings.ts";
export { defineControllerDataSource, defineDataSource } from "./data-source.ts";
export type { ActionDefinition, RunRequest } from "./action-definition.ts";
export { defineAction } from "./define-action.ts";
export { defineStep, omitRollbackSettings } from "./define-step.ts";
export { reportReadFailure } from "./step-lifecycle.ts";
export { defineHostCheck, type HostCheck } from "./host-check.ts";
export type { LocalFile, LocalFiles } from "./local-file.ts";
export type { RequiredStart, ServiceStart } from "./service-restart.ts";
export type { ActionKind, Kind, KindReference, StepKind } from "./kind.ts";
export { createExcludeMatcher, type LocalEntry, type LocalTree } from "./local-tree.ts";
export type { PlanContext, PlannedRemovals, RunLogin, SideEffects } from "./plan-context.ts";
export { type PlanDetail, hasPrivateContent, isPrivateFile, maxDiffBytes } from "./plan-display.ts";
export type { IsSetAccessor } from "./object-request.ts";
export type {
  ClaimsRequest,
  IdHooks,
} from "./occupancy-hooks.ts";
export type { ApplyRequest, PreconditionRequest, StepDefinition } from "./step-definition.ts";
export type {
  ApplyResult,
  BatchHooks,
  BatchPredictRequest,
  PrefetchRequest,
  ResultRequest,
  FinalCheck,
} from "./execution-hooks.ts";
export type { CheckRequest, DecideRequest, ModifyRequest, PlanRequest, SettingsDiff } from "./plan-hooks.ts";
export type { DeleteRequest, RemovalHooks } from "./removal-hooks.ts";
export type { ExistsRequest, FollowUpHooks, ReadFailureRequest, ReadRequest } from "./read-hooks.ts";
export { isCertainlySet, type Problems, type ValidateRequest } from "./common-definition.ts";
export type { ChangeContext } from "../../revision/decide-instance-action.ts";
export type { ContentChange } from "../../revision/plan-decision.ts";

// Declaring, reading and comparing settings.
export {
  allOf,
  type Check,
  checkHttpUrl,
  each,
  entries,
  hasLineBreak,
  matching,
  rejectLineBreaks,
  singleLine,
  wholeNumber,
  rejectNullValues,
  rejectUrlCredentials,
} from "./setting-checks.ts";
export {
  findDifferingSettings,
  driftedValues,
  observedValues,
  findUnmetSettings,
} from "./compare-settings.ts";
export { knownEntries, hasUnknown, knownSettings, knownStrings } from "./known-setting-values.ts";
export { runsWhenChanged } from "./rerun-condition.ts";
export { migrationScope, nameImport, onRemove, onRemoveKeepByDefault, presence } from "./settings.ts";
export { actionTriggers, runAgainOnTriggers, stepTriggers } from "./triggers.ts";
export {
  type Config,
  definiteValue,
  type Desired,
  type Displayed,
  ignored,
  type Ignored,
  type Planned,
  type SettingDeclarations,
  type SettingName,
  type Settings,
  type PartialValues,
  type Stored,
} from "./typed-settings.ts";
export type { SettingChange } from "../../revision/setting-change.ts";
export { at, pathEquals } from "../../values/path.ts";
export {
  isPlainObject,
  type MaybeUnknown,
  type Plain,
  type PlainObject,
  plainEntries,
  toPlain,
} from "../../values/plain-data.ts";
export { compareText } from "../../values/set-order.ts";
export {
  type Attribute,
  type AttributeOptions,
  bool,
  type DeclaredAttribute,
  dynamic,
  number,
  numberList,
  ofType,
  oneOf,
  type Show,
  string,
  stringList,
  stringMap,
} from "../../values/schema/schema.ts";
export { boolType, listOf, mapOf, numberType, objectOf, stringType } from "../../values/type.ts";
export { numberValue, Unknown } from "../../values/value.ts";

// Queries, operations and shell scripts.
export { lines, quote, raw, script, Script, tidy } from "../../host/shell/script.ts";
export { registerFragment } from "../../host/shell/shared-script-fragments.ts";
export { reportSlowRead } from "../../host/shell/slow-command-signal.ts";
export {
  type CommandResponse,
  type CommandOperation,
  keptResponse,
  type LocalContent,
  type Operation,
  type PutOperation,
  type Probe,
  quickScript,
  type Refusal,
  reportKept,
  reportSkipped,
  type ScriptOperation,
  type TreeUploadPart,
  slowScript,
  type UnconfirmedChangeOperation,
} from "./operation.ts";
export {
  unreadable,
  ResponseError,
  type FactQuery,
  type ReadResult,
  withRealNames,
  isPlanRead,
  type ReadPurpose,
  emptyQuery,
  type RealNames,
  useSharedQuery,
} from "./fact-query.ts";
export {
  buildRecordsScript,
  buildSectionsScript,
  parseRecords,
  parseSections,
  type Sections,
} from "./query-output-sections.ts";

// Errors and warnings.
export {
  type Diagnostic,
  errorDiagnostic,
  warningDiagnostic,
} from "../../diagnostics/diagnostic.ts";
export {
  didYouMean,
  findClosestName,
  suggestOrListChoices,
  suggestName,
} from "../../diagnostics/suggestions.ts";
export {
  maskResult,
  omissionPrefix,
  omittedResultPattern,
  secretPlaceholder,
} from "../../diagnostics/result-masker.ts";
export { markOutput } from "../../diagnostics/program-output.ts";
export { maskedResult } from "./reads/define-read.ts";
export { formatHostList } from "../../diagnostics/name-list.ts";
export { quoted } from "../../diagnostics/quote-names.ts";
export {
  asRefusal,
  markBlocking,
  readFailureRefusal,
  markPersistent,
  downgradePersistentErrors,
  markPersistentIfMisspelled,
  persistentErrorAt,
  notKnownYet,
  errorAt,
  reportUnknownNames,
  warningAt,
} from "./setting-diagnostics.ts";

export * from "./toolkit.ts";
export {
  type DeliveryHooks,
  type EditStatus,
  type FileListing,
  findOutdatedFiles,
  laterEdits,
  describeLaterEdits,
  parseLaterEdits,
  isDeliveredMode,
  type OverrideTest,
} from "./later-edits.ts";
export { getNameBelow } from "../../values/host-path.ts";
export { isInWorldWritableDirectory } from "../../values/world-writable-directories.ts";
export { claimUnitState, getUnitKey } from "./system/unit-claims.ts";
export { printJournal, withJournal } from "./system/unit-journal.ts";
export { createdFileRole } from "./text/edit-settings.ts";
export { newPrivateFile } from "./paths/new-private-file.ts";
export { explainHiddenContent } from "./paths/path-facts.ts";
export {
  describeLostConfiguration,
  describeLostKernelParameters,
  describeLostPrograms,
  describeLostSshdSettings,
} from "./system/protections.ts";
export {
  getDefaultCreateMode,
  secretForm,
  secretIntact,
  usesSecretForm,
  warnAboutEditedFileOwner,
  warnAboutSecretOwner,
} from "./text/secret-form.ts";
export { exposureError } from "./secrets/exposure-diagnostics.ts";
export { holdsPrivateKey } from "./secrets/step-secrets.ts";
export { switchUserFunctions } from "../../host/shell/users/switch-user.ts";
export { mayInheritGroup } from "../../host/shell/walk/may-inherit-group.ts";
export { hasSelinuxFunction } from "../../host/shell/walk/safe-walk.ts";
export { pathRuleFunctions } from "../../host/shell/walk/path-rule.ts";
export { validatedSource } from "./paths/file-write-settings.ts";
export { editWriteSettings } from "./text/edit-settings.ts";
export {
  credentialFlag,
  credentialsKey,
  ignoreSecretChanges,
} from "../../values/schema/credential-settings.ts";
export type { CredentialUse } from "../../values/schema/schema.ts";

export { ownObject } from "../../model/created-keys.ts";
export {
  claimIfMissing,
  claimParts,
  isCreated,
  isKeptDirectory,
  listPartNames,
  listPathsWithin,
  type Ownership,
  sharedAccount,
} from "./ownership.ts";
export type { Reach } from "../../model/transition.ts";
export { listClaimedNames, type PlannedClaims } from "./plan-context.ts";
export { dependingOn } from "./setting-diagnostics.ts";

export type { HandlerNeed } from "./action-definition.ts";
export { getFacts } from "./fact-query.ts";
export { independentBatch } from "./step-batch.ts";
export { isPrivateText } from "./text/text-file.ts";
export { maxStringKeyLength, memoize, memoizeByString } from "../../values/memoize.ts";
