/**
 * @module `conn3x_authorized_key`: keys in a user's `authorized_keys`.
 *
 * Faults of its peers that it avoids:
 * - `exclusive` in a loop leaves only the last key, without a word (ansible/ansible#11152);
 * - a key that is replaced in the configuration still logs in (ansible/ansible#6868);
 * - root's link to a shared file is replaced (ansible/ansible#14590), while a user's link makes root write elsewhere;
 * - a second, unrestricted line of the same key goes unseen; a key that was cut off is accepted;
 * - a revoked key still logs in through `authorized_keys2`, or options restrict only the first of several keys;
 * - the key that the run logs in with is removed without a warning.
 */

import { createHash } from "node:crypto";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { quoted } from "../../../diagnostics/quoted.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { asAbsent, needsNamed, wantsAbsent } from "../../framework/accounts/settings.ts";
import type { PlanContext, SideEffects, StepKind } from "../../framework/kind.ts";
import { asRefusal, obstacle } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { setting } from "../../framework/paths/settings.ts";
import { areKnown } from "../../framework/plain-settings.ts";
import type { Found } from "../../framework/reading.ts";
import { sameSet } from "../../framework/string-sets.ts";
import type { TextLine } from "../../framework/text/lines.ts";
import { cannotEdit, isMissing } from "../../framework/text/write.ts";
import {
  fingerprintOf,
  formatKeyLine,
  isBlank,
  type KeyLine,
  parseKeyLines,
} from "../shared/openssh/public-key.ts";
import { editSshFile, sshFilesLock } from "../shared/openssh/ssh-file.ts";
import { editKeys, entriesFor, keysIn, keysOf, optionsOf, revokeKeys } from "./edit.ts";
import { existingKeyProblem } from "./existing-keys.ts";
import { type KeyFiles, keyFileFacts, keyFileName, locate } from "./facts.ts";
import { keyMembers, withoutKeysDeclaredIn } from "./members.ts";
import {
  hasRevokedLine,
  ignoredFileProblem,
  linesIn,
  revocationProblem,
  sharedFileWarnings,
  userFiles,
} from "./other-files.ts";
import { authorizedKeySchema } from "./schema.ts";
import { rootKeyFiles, sharedPathWarning } from "./shared-path.ts";
import { otherStepsWarning, ownKeyWarning } from "./warnings.ts";

export const authorizedKeyKind: StepKind<KeyFiles> = {
  role: "step",
  name: "authorized_key",
  type: "conn3x_authorized_key",
  example: `step "alice_key" {
  authorized_key {
    user = "alice"
    key  = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGV4YW1wbGUgZXhhbXBsZSBleGFtcGxlIGV4YW1wbGUh alice@laptop"
  }
}`,
  schema: authorizedKeySchema,
  id: { from: ["user", "path", "key"], of: (object) => `${keyFileName(object)}:${digestOf(keysOf(object))}` },
  title: ({ user }) => `of ${user}`,
  importForm: "USER/KEY, such as alice/ssh-ed25519 AAAA…",
  // A user alone would stand for all its keys, and the first apply would remove those that the step lacks.
  imported(identity) {
    const [, user = "", ...key] = identity.split("/");
    return { user, key: key.join("/") };
  },
  check: checkSettings,
  facts: keyFileFacts,
  closer: rootKeyFiles,
  isOurs: ({ lines }, object) => wantsAbsent(object) || entriesFor(lines, object).length > 0,
  observe: observeKeys,
  needs: (object) => needsNamed(object, "user", "user"),
  members: keyMembers,
  provides: keyMembers.declared,
  planCheck: checkPlan,
  besides: otherKeysRemoved,
  gone: asAbsent,
  asFound: ["key", "options", "state"],
  exclusive: sshFilesLock,
  makesHolder: isMissing,
  operate: operateKeys,
  remove: removeKeys,
};

const digestOf = (keys: readonly KeyLine[]): string =>
  createHash("sha256")
    .update(
      keys
        .map(({ key }) => key)
        .sort()
        .join(),
    )
    .digest("hex")
    .slice(0, 12);

const isDecided = (object: PlainObject): boolean =>
  areKnown(object, ["key", "options", "state", "exclusive", "replace_existing_options"]);

function checkSettings(object: PlainObject): readonly Diagnostic[] {
  if (wantsAbsent(object) && object.exclusive === true) {
    const detail = 'With state = "absent" only the named keys are removed. Leave exclusive out.';
    return [obstacle("exclusive", "conflicting-settings", "Settings exclude each other", detail)];
  }
  const own = parseKeyLines(setting(object, "key")).findIndex(({ before }) => before.length > 0);
  if (typeof object.options !== "string" || own < 0) return [];
  const detail = `Key ${own + 1} in "key" has options of its own, which could weaken "options". Remove them from that key, or move it to a separate step.`;
  return [obstacle("key", "conflicting-key-options", "Conflicting key options", detail)];
}

function checkPlan(object: PlainObject, found: Found<KeyFiles>, around?: PlanContext): readonly Diagnostic[] {
  if (found.state !== "present" || around === undefined) return [];
  const { facts } = found;
  if (!isDecided(object)) return sharedPathWarning(facts, object);
  const existing = existingKeyProblem(facts, object, around.prior);
  if (existing !== undefined) return [existing];
  return [
    ...ownKeyWarning(object, facts, around),
    ...otherStepsWarning(object, around),
    ...sharedPathWarning(facts, object),
    ...sharedFileWarnings(facts, object),
    ...[ignoredFileProblem(facts, object) ?? [], revocationProblem(facts, object, around.prior) ?? []].flat(),
  ];
}

function observeKeys(facts: KeyFiles, object: PlainObject): PlainObject {
  const others = userFiles(facts).flatMap(linesIn);
  const kept = new Set(revokeKeys(others, object));
  const lines = [...facts.lines, ...others.filter((line) => !kept.has(line))];
  const entries = entriesFor(lines, object);
  const isUnverified = revocationProblem(facts, object) !== undefined;
  if (wantsAbsent(object))
    return entries.length > 0 || isUnverified ? { ...object, state: "present" } : object;
  const hasOthers = isUnverified || lines.filter(({ text }) => !isBlank(text)).length > entries.length;
  const hasOptions = typeof object.options === "string";
  const format = (entry: KeyLine) => formatKeyLine(hasOptions ? { ...entry, before: [] } : entry);
  const otherOptions = hasOptions ? entries.map(optionsOf).find((one) => one !== object.options) : undefined;
  return {
    ...object,
    ...(!sameSet(entries.map(format), keysOf(object).map(format)) && { key: entries.map(format).join("\n") }),
    ...(otherOptions !== undefined && { options: otherOptions }),
    ...(object.exclusive === true && hasOthers && { exclusive: false }),
  };
}

/** What distributions give to accounts that never have a home. */
const placeholderHomes = ["/nonexistent", "/dev/null"];

function operateKeys(want: PlainObject, found: Found<KeyFiles>, prior?: PlainObject): readonly Operation[] {
  const existing =
    found.state === "present" ? existingKeyProblem(found.facts, want, found.facts.stored) : undefined;
  if (existing !== undefined) return [asRefusal(existing)];
  const home = found.state === "present" ? found.facts.missingHome : undefined;
  if (!wantsAbsent(want) || home === undefined || placeholderHomes.includes(home))
    return writeKeys(want, found, prior);
  const detail = `The home of ${want.user}, ${quoted(home)}, is missing or not mounted: the key may log in again when it is back. Mount it, or name the file with path if the user has no home.`;
  return [asRefusal({ code: "key-revocation-failed", summary: "Key cannot be revoked", detail })];
}

/** A key in a shared file does not block the removal of the step. The plan warns about it. */
function removeKeys(prior: PlainObject, found: Found<KeyFiles>, fileMade?: boolean): readonly Operation[] {
  if (wantsAbsent(prior) || keysOf(prior).length === 0) return [];
  const editable =
    found.state === "present"
      ? { ...found, facts: { ...found.facts, others: userFiles(found.facts) } }
      : found;
  return writeKeys({ ...prior, key: "", exclusive: false, state: "absent" }, editable, prior, fileMade);
}

function writeKeys(
  want: PlainObject,
  found: Found<KeyFiles>,
  prior?: PlainObject,
  fileMade?: boolean,
): readonly Operation[] {
  if (found.state !== "present") return [cannotEdit(locate(want), found)];
  const { facts } = found;
  const priorIn = (path?: string) => prior && withoutKeysDeclaredIn(path, facts, prior);
  const editOwn = (lines: readonly TextLine[]) => editKeys(lines, want, priorIn(facts.path));
  const edits = editSshFile(locate(want), found, editOwn, fileMade);
  const revoking = userFiles(facts).filter((file) => hasRevokedLine(file, want, priorIn(file.path)));
  // Revoking keys in the files that sshd reads, while the new keys are in a file that it ignores, would lock the user out.
  const ignored = ignoredFileProblem(facts, want);
  if (ignored !== undefined && revoking.length > 0) return [asRefusal(ignored)];
  // One more key changes no login, and a host may limit how often it takes one (`ufw limit`).
  const after = new Set(editOwn(facts.lines).map(({ text }) => text));
  const removesLines = revoking.length > 0 || facts.lines.some(({ text }) => !after.has(text));
  const problem = revocationProblem(facts, want, prior);
  return [
    ...edits,
    ...revoking.flatMap((file) =>
      editSshFile(file.path, file.found, (lines) => revokeKeys(lines, want, priorIn(file.path))),
    ),
    ...(removesLines ? [{ do: "renew_logins", user: String(want.user) } as const] : []),
    ...(problem === undefined ? [] : [asRefusal(problem)]),
  ];
}

function otherKeysRemoved(facts: KeyFiles, object: PlainObject): SideEffects | undefined {
  if (!isDecided(object) || wantsAbsent(object) || object.exclusive !== true) return undefined;
  const own = new Set(keysOf(object).map(({ key }) => key));
  const files = userFiles(facts).map((file) => ({
    lines: linesIn(file),
    from: ` from ${quoted(file.path)}`,
  }));
  const text = [{ lines: facts.lines, from: "" }, ...files].flatMap(({ lines, from }) =>
    keysIn(lines)
      .filter(({ key }) => !own.has(key))
      .map((entry) => `removes the key ${fingerprintOf(entry)} ${quoted(entry.comment.slice(0, 80))}${from}`),
  );
  if (text.length === 0) return undefined;
  const count = text.length === 1 ? "1 other key" : `${text.length} other keys`;
  return { text, textWithoutContents: [`removes ${count}`], removes: [] };
}
