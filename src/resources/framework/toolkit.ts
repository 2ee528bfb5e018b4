/**
 * @module Helpers that the built-in kinds share, and that plug-ins may use too. They are exported through `index.ts`.
 * `src/resources/README.md` lists them by task.
 */

// Paths, directories and their protection against other users.
export { exitOnRefusal, goTo, walk } from "../../host/shell/walk/go.ts";
export { held } from "../../host/shell/walk/held.ts";
export {
  requireNoSquattedParent,
  squattedReason,
  squattedTest,
} from "../../host/shell/walk/squatted-test.ts";
export { enter, goToHolder, into } from "./directories/enter.ts";
export { temporaryNamePattern, toEach, toEachHeld } from "./directories/one-by-one.ts";
export { mounts, noneMovedBelow, notMovedHere, removeWithContents } from "./directories/remove-tree.ts";
export { changeHeld } from "./paths/change-held.ts";
export { anyPath, hostPath, printablePath, unexpandedHome } from "./paths/checks.ts";
export { askContents, mostOfContents, parseContents } from "./paths/file-contents.ts";
export { printHeld } from "./paths/held.ts";
export { inTheWay, refusedFor } from "./paths/in-the-way.ts";
export { makeLink, removeLinkAt } from "./paths/make-link.ts";
export {
  checkAuthorityFiles,
  checkOwnedPath,
  checkServerSocket,
  checkSourcesOfFile,
  checkUserLinks,
} from "./paths/owned-inputs.ts";
export { askNames, hasOtherNames, takeNames } from "./paths/owner-names.ts";
export {
  askPaths,
  type DanglingLink,
  parsePaths,
  type PathFacts,
  pathsQuery,
  realPath,
  takePaths,
} from "./paths/path-facts.ts";
export { slices } from "./paths/path-survey.ts";
export { removeFileAt } from "./paths/remove-file.ts";
export { pathBatch } from "./paths/series.ts";
export {
  absolutePath,
  adjustMetadata,
  ambiguousModeProblem,
  changeMode,
  changeOwner,
  classifyOperation,
  exactPrincipals,
  fileMode,
  formatMode,
  group,
  metadataChange,
  type MetadataChange,
  type MetadataSettings,
  namedOwners,
  observeMetadata,
  owner,
  parseMode,
  pathId,
  pathImport,
  pathLock,
  realPathId,
  type ResolvedDirectory,
  simplePath,
} from "./paths/settings.ts";
export { requireUnsquattedCwd } from "./paths/squatted-cwd.ts";
export {
  findSquatted,
  parseSquatter,
  refuseSquatted,
  refuseSquattedFile,
  reportSquatter,
  type Squatter,
} from "./paths/squatted.ts";
export { follows, type PathSettings, type PathSubject, pathSubject } from "./paths/subject.ts";
export { requireTrustedParents, requireTrustedTrees, trustChecks } from "./paths/trusted-tree.ts";
export { requireTrustedContent, requireTrustedLocation } from "./paths/trusted.ts";
export {
  checkWholeFile,
  deleteWholeFile,
  describeNonFile,
  type FetchedContent,
  type FileFacts,
  hasDesiredHash,
  hashOf,
  isFile,
  refuseUnreadablePath,
  wholeFileRead,
} from "./paths/whole-file.ts";
export { backup, follow, noWritingInPlace, otherNames, unsafeWrite, validate } from "./paths/writing.ts";

// Small text files.
export { type Anchors, insertionIndex, missedAnchor, nothingMatches } from "./text/anchors.ts";
export {
  anchorSettings,
  badName,
  checkLineLength,
  createSettings,
  partPresence,
  writeSettings,
} from "./text/edit-settings.ts";
export {
  checkPresence,
  checkWrite,
  fileOfPart,
  systemFileOfPart,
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
  type TextLine,
  withPlainEnds,
} from "./text/lines.ts";
export { parseTextFile, textFunction } from "./text/read-located.ts";
export { textFacts, textFileFacts } from "./text/read.ts";
export { planRenderedText, renderedFileHooks, renderedText } from "./text/rendered.ts";
export { editBatch, fileAfter } from "./text/series.ts";
export {
  asTextFile,
  attempt,
  decodeUtf8,
  EditError,
  type TextFile,
  textOf,
  withheldText,
} from "./text/text-file.ts";
export {
  createsFile,
  putContent,
  putRequest,
  refuseUnreadableFile,
  removeText,
  toWriteOptions,
  writeRemainder,
  type WriteSettings,
  writeText,
} from "./text/write.ts";

// Accounts and other requirements of a host.
export {
  askConnection,
  askTrial,
  lockoutWarning,
  parseConnection,
  parseTrial,
  type SshConnection,
  trialLock,
} from "./accounts/connection.ts";
export {
  allGroupsOf,
  askDatabase,
  type Database,
  type Group,
  groupWithId,
  parseDatabase,
  type User,
  usersWithGroup,
  userWithId,
} from "./accounts/database.ts";
export { findKeyPathLockout } from "./accounts/key-path-lockout.ts";
export {
  asAbsent,
  badAccountId,
  badAccountName,
  conventionalHome,
  fileUnlessAbsent,
  mayWantAbsent,
  needsNamed,
  wantsAbsent,
} from "./accounts/settings.ts";
export { asUser } from "./as-user.ts";
export { asOptional, largeContent } from "./needs/need.ts";
export { failures, missingProgram } from "./programs.ts";

// Configuration files, systemd and the running system.
export { dispatch } from "./dispatch.ts";
export {
  sharedFile,
  systemFile,
  variableIn,
  wholeFile,
  withEntry,
  withVariable,
} from "./system/config-files.ts";
export { detectInitSystem, detectPackageManager, rebootRequired } from "./system/detection.ts";
export { parsedOnce, systemFacts } from "./system/facts.ts";
export {
  type FstabEntry,
  fstabPath,
  isRequiredAtBoot,
  overlayLayers,
  parseFstab,
  parseFstabEntry,
  pathsInOptions,
  splitOptions,
  unescapeField,
} from "./system/fstab.ts";
export { accountName, deviceUuid, environmentVariables, recordedIdentity } from "./system/settings.ts";
export { leftRunningBy, type Properties, propertiesOf, runningService } from "./systemd-units.ts";

// Shared shell code.
export {
  type FailureCause,
  parseFailureCause,
  takeCauseLines,
  withFailureCause,
} from "../../diagnostics/failure-cause.ts";
export { canonicalHostName } from "../../host/shell/known-hosts-name.ts";
export { cloneFile } from "../../host/shell/preserve-attributes.ts";
export { produceFile } from "../../host/shell/put-script.ts";
export { renameOver } from "../../host/shell/rename-over.ts";
export { fingerprint, hashHostName, isHashOf } from "../../host/shell/ssh-keys.ts";
export {
  sweep,
  sweepBeside,
  sweepFunction,
  sweepIn,
  temporaryFamily,
  temporaryName,
} from "../../host/shell/temporary-files.ts";
export { trialDirectory } from "../../host/shell/trial.ts";

// Parsing, matching and displaying values.
export { createHiddenTexts, type HiddenTexts, shortestHidden } from "../../diagnostics/hidden-texts.ts";
export { secretForms } from "../../diagnostics/secret-forms.ts";
export { isBinary } from "../../diagnostics/visible.ts";
export { wildcardRegExp } from "../../lang/regexp/glob.ts";
export { type Difference, describeEach, excerpt } from "./differences.ts";
export { changesAny, driftList, listRevertedDrift, shortened } from "./drift-list.ts";
export { badGlob, badRegexp, compile, compileGlob, expand, expandMatch, unknownReference } from "./regexp.ts";
export { sameSet, without } from "./string-sets.ts";
export { rowsOf, wordsOf } from "./tool-output.ts";
export { topName } from "../../revision/comparison.ts";
export { otherContent, standInFor } from "../../revision/other-content.ts";
export { BigFloat } from "../../values/big-float.ts";
export {
  areCompatibleModes,
  isIdempotent,
  isOctalMode,
  parseModeChange,
  setIdBits,
} from "../../values/file-mode.ts";
export { groupBy } from "../../values/group-by.ts";
export { plainPath } from "../../values/host-path.ts";
export { addressText, canonicalIPv6, parseAddress } from "../../values/ip-address.ts";
export { jsonText, tryParseJson } from "../../values/json/json-text.ts";
export { isJsonArray, isJsonObject, type Json, type JsonObject } from "../../values/json/json-tree.ts";
export { allBelow } from "../../values/schema/attribute-flags.ts";
