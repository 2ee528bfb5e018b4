/**
 * @module Helpers that are shared by the built-in resource types. They are exported through `index.ts`.
 * `src/resources/README.md` lists them by task.
 */

// Helpers for paths and directories, including checks against tampering by other users.
export { liveSetting, usesSystemd } from "./image.ts";
export { lookup, type SharedFactQuery } from "./fact-query.ts";
export { takeRecords } from "./query-output-sections.ts";
export {
  exitOnRefusal,
  enterParent,
  walkFunctions,
} from "../../host/shell/walk/safe-walk.ts";
export { safetyCheckFunctions } from "../../host/shell/walk/safety-checks.ts";
export { requireNoSquattedParent } from "../../host/shell/walk/squatting-check.ts";
export { enterDirectory, enterParentDirectory, enterEntryFunction } from "./directories/enter-directory.ts";
export { temporaryNamePattern, forEachEntry, forEachPinnedEntry } from "./directories/for-each-entry.ts";
export {
  printMountsFunction,
  checkRemoval,
  removeWithContents,
} from "./directories/remove-tree.ts";
export {
  type DeclaredDirectory,
  refuseMovedSubdirectories,
  refuseUnsafeDeletion,
  reportUnsafeEntries,
} from "./directories/refuse-moved-objects.ts";
export {
  type SafetyForecast,
  takeSafetyForecast,
  warnAboutUnsafeEntry,
  withSafetyForecast,
} from "./directories/safety-forecast.ts";
export { changePinnedPath } from "./paths/change-path-safely.ts";
export { checkAbsolutePath, hostPath, printablePath, checkUnexpandedHome } from "./paths/checks.ts";
export { buildContentsScript, maxContentsResponseBytes, parseContents } from "./paths/file-contents.ts";
export { printPinnedFile } from "./paths/read-file-safely.ts";
export { pathConflictWarning, describePathConflict } from "./paths/path-conflict.ts";
export { makeLink, removeLinkAt } from "./paths/make-link.ts";
export { buildOwnerAliasScript, hasDifferentOwnerNames, takeOwnerAliases } from "./paths/owner-aliases.ts";
export {
  buildPathsScript,
  type DanglingLink,
  parsePaths,
  type PathFacts,
  pathsQuery,
  toRealNames,
  takePaths,
} from "./paths/path-facts.ts";
export { chunkPaths } from "./paths/path-safety-scan.ts";
export { beginIndirectEdit, hashOriginal } from "../../host/shell/edit/edit-guard.ts";
export { removeFileAt } from "./paths/remove-file.ts";
export { pathBatch } from "./paths/file-step-batching.ts";
export {
  absolutePath,
  wholeFileRole,
  adjustMetadata,
  ambiguousModeProblem,
  changeMode,
  changeOwner,
  classifyOperation,
  exactPrincipals,
  fileMode,
  group,
  planMetadataChange,
  type MetadataChange,
  type MetadataSettings,
  requireOwnerAndGroup,
  metadataSettingNames,
  observeMetadata,
  owner,
  parseMode,
  toOctalMode,
  pathId,
  pathImport,
  pathLock,
  realPathId,
  type ResolvedDirectory,
  normalizeSlashes,
} from "./paths/settings.ts";
export {
  getPrivateFileRequirement,
  refusePrivateFile,
  refuseSharedPath,
  refuseSquatted,
} from "./paths/path-refusals.ts";
export {
  shouldFollowLink,
  type PathSettings,
  type PathQueryKey,
  pathSubject,
} from "./paths/path-query-key.ts";
export type { PathRole } from "../../values/schema/path-role.ts";
export { requirePrivate, requirePrivateMatches } from "./paths/require-private.ts";
export {
  checkWholeFile,
  deleteWholeFile,
  describeWholeFileRemoval,
  describeNonFile,
  type FetchedContent,
  type FileFacts,
  getSecretContent,
  hasDesiredHash,
  computeSha256,
  isFile,
  refuseUnreadablePath,
  wholeFileRead,
} from "./paths/whole-file.ts";
export {
  backup,
  follow,
  checkInPlaceWrite,
  warnAboutHardLinks,
  unsafeWrite,
  validate,
} from "./paths/file-write-settings.ts";

// Helpers for reading and editing small text files.
export {
  type InsertPositionSettings,
  insertionIndex,
  findUnmatchedAnchor,
  findViolatedAnchor,
  unmatchedAnchorWarning,
} from "./text/insert-position.ts";
export {
  anchorSettings,
  checkEntryName,
  checkLineLength,
  mysqlFiles,
  createSettings,
  partPresence,
  writeSettings,
} from "./text/edit-settings.ts";
export {
  checkPresence,
  checkWrite,
  type FilePart,
  filePartHooks,
  importByRegexp,
  refuseEdit,
  splitImportId,
} from "./text/file-part.ts";
export {
  insertLine,
  joinLines,
  newLine,
  replaceLine,
  spliceLines,
  splitLines,
  splitText,
  withText,
  type TextLine,
  normalizeText,
} from "./text/lines.ts";
export { findBlocks, keepOutsideBlocks, moveOutsideBlocks } from "./text/marked-blocks.ts";
export { parseTextFile, printTextFileFunction } from "./text/read-dynamic-path.ts";
export { defineEditedFileQuery, defineTextQuery, defineTextFileQuery } from "./text/read.ts";
export { planRenderedText, renderedFileHooks, renderedText } from "./text/rendered-file.ts";
export { editBatch, predictFile } from "./text/edit-batch.ts";
export {
  asTextFile,
  tryEdit,
  decodeForEditing,
  EditError,
  PositionError,
  type TextFile,
  getFileText,
  redactPrivateText,
} from "./text/text-file.ts";
export {
  fileExists,
  putContent,
  putRequest,
  refuseUnreadableFile,
  removeText,
  toWriteOptions,
  writeRemainder,
  type WriteSettings,
  writeText,
} from "./text/write.ts";

// Helpers for user accounts, SSH access and host prerequisites such as disk space.
export {
  connectionScript,
  buildUnconfirmedChangeScript,
  lockoutWarning,
  parseConnection,
  hasUnconfirmedChange,
  type SshConnection,
  unconfirmedChangeLock,
} from "./accounts/ssh-connection.ts";
export {
  listUserGroups,
  buildAccountsScript,
  type AccountDatabase,
  type Group,
  findGroupById,
  parseAccounts,
  type User,
  findUsersByPrimaryGroup,
  findUserById,
} from "./accounts/account-database.ts";
export {
  asAbsent,
  checkAccountId,
  checkAccountName,
  conventionalHome,
  mayBeDesiredAbsent,
  requireAccounts,
  isDesiredAbsent,
} from "./accounts/settings.ts";
export { runAsUser } from "../../host/shell/users/run-as-user.ts";
export { checkCommandUser, exitNotStarted, wrapForUser } from "./script-as-user.ts";
export { asOptional, spaceCheckThreshold } from "./requirements/check-requirement.ts";
export { programCheckFunctions, missingProgramError } from "./missing-programs.ts";

// Helpers for configuration files, systemd and the state of the running system.
export { buildCaseStatement } from "./shell-case-statement.ts";
export {
  systemFile,
  readShellVariable,
  withEntry,
  withShellVariable,
} from "./system/config-files.ts";
export {
  detectInitSystem,
  detectPackageManager,
  detectRebootRequired,
} from "./system/host-detection-scripts.ts";
export { memoizeParser, defineSystemQuery } from "./system/facts.ts";
export {
  type FstabEntry,
  commonFileSystemTypes,
  fstabPath,
  isRequiredAtBoot,
  overlayLayers,
  parseFstab,
  parseFstabEntry,
  findPathsInOptions,
  resolveMountSource,
  splitOptions,
  unescapeField,
} from "./system/fstab.ts";
export { accountName, deviceUuid, environmentVariables, recordedIdentity } from "./system/settings.ts";
export { warnOfUnexpandedVariables } from "./system/unexpanded-variables.ts";
export {
  checkUnitsLeftRunning,
  type UnitProperties,
  parseUnitProperties,
  runningServiceKey,
} from "./systemd-units.ts";

// Shared shell code.
export {
  type FailureCause,
  parseFailureCause,
  takeCauseLines,
  withFailureCause,
} from "../../diagnostics/failure-cause.ts";
export { canonicalHostName } from "../../host/shell/known-hosts-name.ts";
export { cloneFile } from "../../host/shell/preserve-attributes.ts";
export { localCopiesPattern } from "../../host/shell/copies/copy-store.ts";
export {
  foreignContentMarker,
  keepCopyAt,
  keepListedCopies,
  keepPrintedCopy,
} from "../../host/shell/copies/keep-copy.ts";
export { produceFile } from "../../host/shell/put-file-script.ts";
export { renameOver } from "../../host/shell/replace-by-rename.ts";
export { syncFileSystem } from "../../host/shell/disk/sync-to-disk.ts";
export { splitArguments } from "../../host/shell/split-arguments.ts";
export { memoize } from "../../values/memoize.ts";
export { encodeSshStrings, fingerprint, hashHostName, isHashOf } from "../../host/shell/ssh-keys.ts";
export {
  sweep,
  sweepParentDirectories,
  sweepFunction,
  sweepDirectory,
  temporaryFamily,
  temporaryName,
} from "../../host/shell/temporary-files.ts";
export { findConnection } from "../../host/shell/unconfirmed-change.ts";

// Parsing, matching and displaying values.
export {
  createStringMasker,
  type StringMasker,
  defaultMinMaskLength,
} from "../../diagnostics/string-masker.ts";
export { listSecretEncodings } from "../../diagnostics/secret-encodings.ts";
export { isBinary } from "../../diagnostics/terminal-text.ts";
export { wildcardRegExp } from "../../lang/regexp/glob.ts";
export { type Difference, describeEach, excerpt, truncate } from "./drift-descriptions.ts";
export { hasAnyChange, driftList, listRevertedDrift, truncateDriftList } from "./drift-list.ts";
export { compileFnmatch } from "../../lang/regexp/glob.ts";
export { findYamlScalarType } from "../../lang/regexp/yaml-scalar-type.ts";
export {
  checkGlob,
  checkRegexp,
  compileRegexp,
  compileGlob,
  expandBackreferences,
  expandMatch,
  findUnknownBackreference,
} from "./regexp.ts";
export { isSameSet, subtractStrings } from "./string-sets.ts";
export { splitNonEmptyLines, splitWords } from "./tool-output.ts";
export { getRootName } from "../../revision/edits-and-drift.ts";
export {
  formatContentPlaceholder,
  parsePlaceholderSize,
  toContentPlaceholder,
} from "../../revision/content-placeholder.ts";
export { BigFloat } from "../../values/big-float.ts";
export { formatSize, parseSize } from "../../values/byte-size.ts";
export {
  areCompatibleModes,
  formatMode,
  isIdempotent,
  isOctalMode,
  parseModeChange,
  resolveMode,
  setIdBits,
} from "../../values/file-mode.ts";
export { isWithin, removeExtraSlashes, withAncestors } from "../../values/host-path.ts";
export { canonicalIPv6, parseIpNetwork } from "../../platform/network/ip-address.ts";
export { jsonText, tryParseJson } from "../../values/json/json-text.ts";
export { isJsonArray, isJsonObject, type Json } from "../../values/json/json-tree.ts";
export { editedSuffix, linkTargetSeparator, subtreeSuffix } from "../../values/schema/attribute-flags.ts";
export { describeKeptFiles, describeLostEdits } from "./modified-content.ts";
export { listOldValues } from "./old-values.ts";
export { defineSiblingsQuery, type FileWithSiblings, type SiblingLine } from "./text/sibling-lines.ts";
export { warnOfIgnoredName } from "./paths/ignored-names.ts";

// Helpers for steps that only read their host.
export {
  defineRead,
  publicResult,
  readResult,
  readSettings,
  sensitiveRead,
  sensitiveResult,
} from "./reads/define-read.ts";
export { parseCommandInputs } from "./reads/mentions.ts";
export { defineRecordsQuery } from "./reads/records-query.ts";

export { containsKey, includesKey } from "../../model/key.ts";
export { allAccounts, availablePackages, reachAccount, reachConfiguration, reachPackages } from "./reach.ts";
export { claimWritingGroup, needTrustedPath } from "./paths/need-trusted-path.ts";
export { needUserAndHome } from "./accounts/settings.ts";
export type { OperationNeeds } from "./operation.ts";

export { needRunningUnit } from "./system/unit-claims.ts";

// Reading and editing the firewall of a host.
export {
  firewallFacts,
  firewallFollowUp,
  firewallSelection,
  type FirewallFacts,
  type FirewallQueryKey,
  type FirewallSelection,
} from "./firewall/facts.ts";
export { checkDefaultZone, checkEffect, ineffectiveRuleWarning } from "./firewall/effect.ts";
export type { FirewallRuleEdit, FirewallSnapshot, OrderedRuleList } from "./firewall/firewall.ts";
export { nftablesFiles, reloadOwnRules } from "./firewall/nftables.ts";
export {
  describeLostRule,
  findCoveringRule,
  findEffectiveRule,
  formatMatch,
  formatRule,
  hasRule,
  isBlocking,
  isCatchAll,
  isSameList,
  matchFromSettings,
  maxListLength,
  normaliseNetwork,
  parseRule,
  parseRuleSettings,
  ruleFromSettings,
  type FirewallRule,
  type RuleMatchSettings,
  withPositions,
  matchesAllProtocols,
} from "./firewall/rule.ts";
export { findPortlessProtocol, portlessProtocols, portProtocols } from "./firewall/protocols.ts";
export { closesLogin, mayBlockPort, printStoredRules } from "./firewall/stored-rules.ts";
export {
  checkerCrashStatus,
  findServicesByUnit,
  listCheckErrors,
  networkRollbackSettings,
  type NetworkService,
  networkServices,
} from "./network-services.ts";
export { queryOutrankingFile, warnOfOutrankingFile } from "./outranking-network-file.ts";
export { type GrantFormat, listSensitivePaths } from "./sensitive-paths.ts";
export type { AnsibleRequest } from "../../host/shell/ansible-request.ts";
export { combinedInputs } from "./local-file.ts";
export { type AnsibleOutcome, describeAnsibleFailure, parseAnsibleResult } from "./ansible-result.ts";
