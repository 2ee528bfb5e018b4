/**
 * @module The `conn3x_authorized_key` kind, which manages keys in a user's `authorized_keys` file.
 *
 * It avoids these bugs of similar tools:
 * - Using `exclusive` in a loop silently keeps only the last key (ansible/ansible#11152).
 * - A key that was replaced in the configuration can still log in (ansible/ansible#6868).
 * - Root's symbolic link to a shared file is replaced (ansible/ansible#14590), or a user's link redirects a write by
 *   root.
 * - A second, unrestricted line with the same key is not detected, and a truncated key is accepted.
 * - A revoked key can still log in through `authorized_keys2`, or options restrict only the first of several keys.
 * - The key that the run logs in with is removed without a warning.
 */

import { hash } from "node:crypto";
import type { Ownership } from "../../framework/index.ts";
import {
  type ApplyRequest,
  asRefusal,
  type CheckRequest,
  type Config,
  type DeleteRequest,
  type Diagnostic,
  type Difference,
  defineStep,
  definiteValue,
  errorAt,
  excerpt,
  isSameSet,
  notKnownYet,
  type Operation,
  type PartialValues,
  quoted,
  type ReadFailureRequest,
  type ReadRequest,
  refuseUnreadableFile,
  type SettingChange,
  type SideEffects,
  type TextLine,
  Unknown,
  warningDiagnostic,
  withFailureCause,
} from "../../framework/index.ts";
import {
  formatKeyLine,
  getKeyFingerprint,
  isBlankOrComment,
  parseKeyLines,
  type SshPublicKeyLine,
} from "../shared/openssh/public-key.ts";
import { editSshFile, isCreatedSshFile, predictSshFile, sshFilesLock } from "../shared/openssh/ssh-file.ts";
import {
  checkFileIsUsed,
  checkRevocation,
  getFileLines,
  hasRevokedLine,
  listPerUserFiles,
  warnAboutSharedFiles,
} from "./additional-key-files.ts";
import { claimKeys } from "./claims.ts";
import {
  addsLines,
  editKeys,
  findDeclaredEntries,
  formatKeyOptions,
  parseDeclaredKeys,
  parseKeyEntries,
  revokeKeys,
} from "./edit.ts";
import { getKeyFileId, keyFileFacts, locateKeyFile, type UserAuthorizedKeysFiles } from "./facts.ts";
import { selectRemovableKeys, withCreatedKeys, withoutKeptKeys } from "./key-tracking.ts";
import { checkExistingKeyOptions } from "./protect-existing-keys.ts";
import { checkRemainingAccess } from "./remaining-access.ts";
import { describeReplacedLines } from "./replaced-lines.ts";
import { rootKeyFilesFollowUp, warnAboutSharedPath } from "./root-key-file-warning.ts";
import type { AuthorizedKeyStepValues } from "./schema.ts";
import { type AuthorizedKeySettings, authorizedKeySettings } from "./schema.ts";
import { warnAboutUnsafePaths } from "./strict-modes.ts";
import { warnAboutLoginKey, warnAboutOtherSteps } from "./warnings.ts";

export const authorizedKeyKind = defineStep({
  name: "authorized_key",
  description:
    "Manages the SSH public keys that are authorized for a user account. Other lines in `authorized_keys` stay. The plan warns if it would remove the key that Conn3x uses to log in, and names the other accounts that a revoked key still opens. Removing the step revokes its keys, including those that existed before. `destroy` and the removal of the host keep the keys that existed before.",
  example: `step "alice_key" {
  authorized_key {
    user = "alice"
    key  = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGV4YW1wbGUgZXhhbXBsZSBleGFtcGxlIGV4YW1wbGUh alice@laptop"
  }
}`,
  settings: authorizedKeySettings,
  validate: ({ config }) => checkSettings(config),
  occupies: {
    id: {
      from: ["user", "path", "key"],
      format: ({ settings }) => `${getKeyFileId(settings)}:${hashKeys(parseDeclaredKeys(settings))}`,
    },
    lock: sshFilesLock,
    controllingUser: ({ settings }) => (settings.path === null ? definiteValue(settings.user) : undefined),
    claims: claimKeys,
  },
  read: {
    query: keyFileFacts,
    followUp: rootKeyFilesFollowUp,
    // The keys in a missing home directory may return with it, so the state must keep the record that Conn3x added them.
    exists: ({ settings, facts, wasCreated }) =>
      settings.state === "absent" ||
      findDeclaredEntries(facts.lines, settings).length > 0 ||
      (isHomeMissing(facts) && (wasCreated === true || "remains")),
    values: readValues,
    warnings: ({ settings, facts }) =>
      addsKeys(settings) ? warnAboutUnsafePaths(facts.unsafePaths ?? []) : [],
    differences: {
      exclusive: ({ host, found }) =>
        found.exclusive !== false
          ? undefined
          : host === undefined
            ? [extraKeysDifference]
            : describeExtraKeys(host.facts, host.settings),
    },
    onFailure: reportUnreadableKeyFile,
  },
  plan: {
    check: checkPlan,
    checkRelated: (request) =>
      hasKnownKeySettings(request.planned) ? checkRemainingAccess(request) : undefined,
    sideEffects: ({ planned, facts, changes }) => describeRemovedKeys(facts, planned, changes),
  },
  apply: applyKeys,
  delete: deleteKeys,
  removal: {
    asSettings: ({ prior, ownership }) => ({
      state: "absent",
      key: selectRemovableKeys(prior, ownership).key,
    }),
    revokes: ({ prior }) => addsKeys(prior),
    describe: describeRemainingKeys,
  },
  import: {
    format: "USER/KEY, such as alice/ssh-ed25519 AAAA…",
    // The import ID must name a specific SSH key. If all of a user's keys were imported, the first apply would remove
    // every key that is not in the configuration.
    parse({ id }) {
      const [, user = "", ...key] = id.split("/");
      return { user, key: key.join("/") };
    },
  },
  execution: {
    batch: {
      group: () => "authorized keys",
      predict: predictSshFile(({ others }: UserAuthorizedKeysFiles) => others),
    },
  },
  display: { title: ({ settings }) => `for ${settings.user}${settings.path ? ` in ${settings.path}` : ""}` },
});

function hashKeys(keys: readonly SshPublicKeyLine[]): string {
  const sorted = keys.map(({ key }) => key).sort();
  return hash("sha256", sorted.join()).slice(0, 12);
}

const addsKeys = (settings: AuthorizedKeyStepValues): boolean =>
  settings.state !== "absent" && parseDeclaredKeys(settings).length > 0;

const hasKnownKeySettings = ({
  key,
  options,
  state,
  exclusive,
  replace_existing_options,
}: AuthorizedKeyStepValues): boolean =>
  ![key, options, state, exclusive, replace_existing_options].some((value) => value instanceof Unknown);

function checkSettings(settings: Config<AuthorizedKeySettings>): readonly Diagnostic[] {
  if (settings.state === "absent" && settings.exclusive === true) {
    const detail =
      'The setting "exclusive" cannot be combined with state = "absent", which removes only the listed keys. Remove "exclusive".';
    return [errorAt("exclusive", "conflicting-settings", "Conflicting settings", detail)];
  }
  const indexWithOptions = parseKeyLines(definiteValue(settings.key)).findIndex(
    ({ before }) => before.length > 0,
  );
  if (typeof settings.options !== "string" || indexWithOptions < 0) return [];
  const detail = `Key ${indexWithOptions + 1} in "key" has its own options, which could weaken the restrictions in "options". Remove the options from that key, or move the key to a separate step.`;
  return [errorAt("key", "conflicting-key-options", "Conflicting key options", detail)];
}

const isUntrustedHome = ({ user, path }: Pick<AuthorizedKeyStepValues, "user" | "path">, login?: string) =>
  path === null && user !== "root" && user !== login;

/** Refuses to add a key to another account's file, which sshd would accept for that account instead of the user. */
function checkFileOwner(
  { ownerNames = [], lines }: UserAuthorizedKeysFiles,
  desired: AuthorizedKeyStepValues,
) {
  if (ownerNames.length === 0 || ownerNames.includes(desired.user) || !addsLines(lines, desired))
    return undefined;
  const detail = `The key cannot be added, because ${locateKeyFile(desired)} or its directory belongs to the user ${excerpt(ownerNames[0]!)}, so the key could grant a login as that user. Check the path, and make ${desired.user} the owner if it is correct.`;
  return errorAt("user", "file-edit-blocked", "Cannot edit the file", detail);
}

/** A user can make their own file unreadable, so the plan only warns about that file. The apply then fails for this step. */
function reportUnreadableKeyFile(request: ReadFailureRequest<AuthorizedKeySettings>) {
  const { settings, failure, phase, context } = request;
  if (phase === "delete" && !addsKeys(settings)) return [];
  const problems = refuseUnreadableFile(locateKeyFile(settings), request);
  if (phase !== "plan" || !isUntrustedHome(settings, context?.login?.user)) return problems;
  if (failure.state !== "unreadable" || failure === notKnownYet || failure.cause === "search-denied")
    return problems;
  const detail = `On the host, ${locateKeyFile(settings)} ${failure.why}. The keys cannot be changed until this is fixed.`;
  return [
    withFailureCause(warningDiagnostic("file-edit-blocked", "Cannot edit the file", detail), failure.cause),
  ];
}

function checkPlan({
  planned,
  facts,
  prior: stored,
  context,
}: CheckRequest<AuthorizedKeySettings, UserAuthorizedKeysFiles>): readonly Diagnostic[] {
  if (context === undefined) return [];
  // The settings of a removal already name all the keys that it revokes.
  const prior = planned.state === "absent" && context.changes === undefined ? undefined : stored;
  if (!hasKnownKeySettings(planned)) return warnAboutSharedPath(facts, planned);
  const existing = checkExistingKeyOptions(facts, planned, prior);
  if (existing !== undefined) return [existing];
  const foreign = checkFileOwner(facts, planned);
  // A user who renames their home directory must not block the plan for other accounts (rule X6).
  if (foreign !== undefined)
    return [isUntrustedHome(planned, context.login?.user) ? { ...foreign, severity: "warning" } : foreign];
  return [
    ...warnAboutLoginKey(planned, facts, context, prior),
    ...warnAboutOtherSteps(planned, context),
    ...warnAboutSharedPath(facts, planned),
    ...warnAboutSharedFiles(facts, planned),
    ...[checkFileIsUsed(facts, planned) ?? [], checkRevocation(facts, planned, prior) ?? []].flat(),
  ];
}

/** Limits the lines that a refresh copies into `key`. The user controls their number, and plans compare them in pairs. */
const maxLinesPerKey = 20;

function readValues({
  settings,
  facts,
}: ReadRequest<AuthorizedKeySettings, UserAuthorizedKeysFiles>): PartialValues<AuthorizedKeySettings> {
  const others = listPerUserFiles(facts).flatMap(getFileLines);
  const remainingLines = new Set(revokeKeys(others, settings));
  const lines = [...facts.lines, ...others.filter((line) => !remainingLines.has(line))];
  const entries = findDeclaredEntries(lines, settings);
  const isUnverified = checkRevocation(facts, settings) !== undefined;
  if (settings.state === "absent") return entries.length > 0 || isUnverified ? { state: "present" } : {};
  const hasOthers =
    isUnverified || lines.filter(({ text }) => !isBlankOrComment(text)).length > entries.length;
  const hasOptions = settings.options !== null;
  const format = (entry: SshPublicKeyLine) => formatKeyLine(hasOptions ? { ...entry, before: [] } : entry);
  const otherOptions = hasOptions
    ? entries.map(formatKeyOptions).find((one) => one !== settings.options)
    : undefined;
  return {
    ...(!isSameSet(entries.map(format), parseDeclaredKeys(settings).map(format)) && {
      key: [...Map.groupBy(entries, ({ key }) => key).values()]
        .flatMap((copies) => [...new Set(copies.map(format))].slice(0, maxLinesPerKey))
        .join("\n"),
    }),
    ...(otherOptions !== undefined && { options: otherOptions }),
    ...(settings.exclusive === true && hasOthers && { exclusive: false }),
  };
}

/** The placeholder paths that distributions use for accounts without a home directory. */
const placeholderHomes = ["/nonexistent", "/dev/null"];

const isHomeMissing = ({ missingHome }: UserAuthorizedKeysFiles): boolean =>
  missingHome !== undefined && !placeholderHomes.includes(missingHome);

/** Returns the refusal to revoke a key while the home directory is missing. */
function refuseMissingHome(
  user: string,
  { missingHome }: UserAuthorizedKeysFiles,
  advice: string,
): Operation {
  const detail = `The home directory of ${user}, ${quoted(missingHome ?? "")}, is missing or not mounted, so Conn3x cannot remove the key. The key may work again once the directory is available. Mount the directory. ${advice}`;
  return asRefusal({ code: "key-revocation-failed", summary: "Cannot revoke key", detail });
}

function applyKeys({
  desired,
  facts,
  prior,
  ownership,
}: ApplyRequest<AuthorizedKeySettings, UserAuthorizedKeysFiles>): readonly Operation[] {
  const problem = checkExistingKeyOptions(facts, desired, prior) ?? checkFileOwner(facts, desired);
  if (problem !== undefined) return [asRefusal(problem)];
  if (desired.state !== "absent" || !isHomeMissing(facts))
    return writeKeys(desired, facts, prior && withCreatedKeys(prior, facts, ownership), ownership);
  const advice = 'If the user has no home directory, set "path" to the authorized keys file.';
  return [refuseMissingHome(desired.user, facts, advice)];
}

/**
 * Returns the operations that revoke the step's SSH keys on destroy. Key files that are shared between users are left
 * unchanged, and the plan warns if they still contain a revoked key.
 */
function deleteKeys({
  prior,
  facts,
  ownership,
}: DeleteRequest<AuthorizedKeySettings, UserAuthorizedKeysFiles>): readonly Operation[] {
  const revoked = withCreatedKeys(selectRemovableKeys(prior, ownership, facts), facts, ownership);
  if (!addsKeys(revoked)) return [];
  if (isHomeMissing(facts)) {
    const advice = "If it was deleted, create it again as an empty directory.";
    return [refuseMissingHome(prior.user, facts, advice)];
  }
  const editable = { ...facts, others: listPerUserFiles(facts) };
  return writeKeys(
    { ...prior, key: "", exclusive: false, state: "absent" },
    editable,
    revoked,
    ownership,
    isCreatedSshFile(ownership, facts),
  );
}

/** Describes the keys that a removal does not revoke. */
function describeRemainingKeys({
  prior,
  facts,
  ownership,
}: Pick<DeleteRequest<AuthorizedKeySettings, UserAuthorizedKeysFiles>, "prior" | "facts" | "ownership">) {
  const revoked = parseDeclaredKeys(selectRemovableKeys(prior, ownership, facts)).map(({ key }) => key);
  const reason = ownership.keepsAccess ? "Conn3x did not add" : "another file authorizes with other options";
  return (addsKeys(prior) ? findDeclaredEntries(facts.lines, prior) : [])
    .filter(({ key }) => !revoked.includes(key))
    .map(
      (entry) =>
        `keeps the key ${describeKey(entry)}, which ${reason} (on_remove = "delete" would revoke it)`,
    );
}

function writeKeys(
  desired: AuthorizedKeyStepValues,
  facts: UserAuthorizedKeysFiles,
  prior: AuthorizedKeyStepValues | undefined,
  ownership: Ownership,
  createdFile?: boolean,
): readonly Operation[] {
  const getPriorForFile = (path?: string) => prior && withoutKeptKeys(prior, ownership, path);
  const primaryPrior = getPriorForFile(facts.path);
  const editPrimaryFile = (lines: readonly TextLine[]) => editKeys(lines, desired, primaryPrior);
  const edits = editSshFile(locateKeyFile(desired), facts, editPrimaryFile, createdFile);
  const filesWithRevokedKeys = listPerUserFiles(facts).filter((file) =>
    hasRevokedLine(file, desired, getPriorForFile(file.path)),
  );
  // Prevent a lockout: do not revoke the old keys if the new keys would be written to a file that sshd does not read.
  const ignored = checkFileIsUsed(facts, desired);
  if (ignored !== undefined && filesWithRevokedKeys.length > 0) return [asRefusal(ignored)];
  // Only reconnect to verify SSH access if a line is removed from a key file. Unnecessary connections could trigger a
  // rate limit such as `ufw limit`.
  const after = new Set(editPrimaryFile(facts.lines).map(({ text }) => text));
  const removesLines = filesWithRevokedKeys.length > 0 || facts.lines.some(({ text }) => !after.has(text));
  const problem = checkRevocation(facts, desired, primaryPrior);
  return [
    ...edits.map((edit) =>
      edit.do === "put" && addsLines(facts.lines, desired) ? { ...edit, keyUser: desired.user } : edit,
    ),
    ...filesWithRevokedKeys.flatMap(({ path, found }) =>
      found.state === "present"
        ? editSshFile(path, found.facts, (lines) => revokeKeys(lines, desired, getPriorForFile(path)))
        : [],
    ),
    ...(removesLines ? [{ do: "renew_logins", user: desired.user } as const] : []),
    ...(problem === undefined ? [] : [asRefusal(problem)]),
  ];
}

const extraKeysDifference: Difference = {
  text: "The user has extra authorized keys.",
  remedy: "They will be removed.",
};

/**
 * Returns the authorized keys that are not in the configuration, which `exclusive = true` removes. Each result has a
 * `path` only if the key is in a secondary file, such as `authorized_keys2`.
 */
function findExtraKeys(facts: UserAuthorizedKeysFiles, settings: AuthorizedKeyStepValues) {
  const declaredKeys = new Set(parseDeclaredKeys(settings).map(({ key }) => key));
  const others = listPerUserFiles(facts).map((file) => ({ lines: getFileLines(file), path: file.path }));
  return [{ lines: facts.lines, path: undefined }, ...others].flatMap(({ lines, path }) =>
    parseKeyEntries(lines)
      .filter(({ key }) => !declaredKeys.has(key))
      .map((entry) => ({ entry, path })),
  );
}

function describeRemoval(entry: SshPublicKeyLine, path: string | undefined): string {
  const from = path === undefined ? "" : ` from ${quoted(path)}`;
  return `removes the key ${describeKey(entry)}${from}`;
}

const describeKey = (entry: SshPublicKeyLine): string =>
  `${getKeyFingerprint(entry)} ${quoted(entry.comment.slice(0, 80))}`;

/**
 * Describes the unmanaged SSH keys that `exclusive = true` will remove. The output never includes lines that are not
 * valid keys, because they could contain secrets.
 */
function describeExtraKeys(
  facts: UserAuthorizedKeysFiles,
  settings: AuthorizedKeyStepValues,
): readonly Difference[] {
  const keys = findExtraKeys(facts, settings).map(({ entry, path }) => {
    const file = path === undefined ? "The file" : `The file ${excerpt(path)}`;
    const comment = entry.comment === "" ? "" : ` (${excerpt(entry.comment)})`;
    return {
      text: `${file} has an extra key: ${excerpt(entry.key.split(" ")[0]!)} ${getKeyFingerprint(entry)}${comment}.`,
      remedy: "It will be removed.",
      sideEffect: describeRemoval(entry, path),
    };
  });
  const lines = [facts.lines, ...listPerUserFiles(facts).map(getFileLines)]
    .flat()
    .filter(({ text }) => !isBlankOrComment(text));
  const hasInvalid = parseKeyEntries(lines).length < lines.length;
  const differences = [
    ...keys,
    ...(hasInvalid
      ? [{ text: "The file has lines that are not valid keys.", remedy: "They will be removed." }]
      : []),
  ];
  const unverified = {
    text: "Another file that sshd reads may authorize extra keys for this user.",
    remedy: "Conn3x will try to revoke those keys during apply.",
  };
  return differences.length > 0 ? differences : [unverified];
}

function describeRemovedKeys(
  facts: UserAuthorizedKeysFiles,
  settings: AuthorizedKeyStepValues,
  changes: readonly SettingChange[],
): SideEffects | undefined {
  if (!hasKnownKeySettings(settings) || settings.state === "absent") return undefined;
  const extra = settings.exclusive === true ? findExtraKeys(facts, settings) : [];
  const replaced = describeReplacedLines(facts, settings, changes);
  if (extra.length + replaced.length === 0) return undefined;
  const summarize = (verb: string, { length }: readonly unknown[], noun: string) =>
    length === 0 ? [] : [`${verb} ${length} ${noun}${length === 1 ? "" : "s"}`];
  return {
    text: [...extra.map(({ entry, path }) => describeRemoval(entry, path)), ...replaced],
    textWithoutContents: [
      ...summarize("removes", extra, "other key"),
      ...summarize("replaces", replaced, "existing line"),
    ],
    removes: [],
  };
}
