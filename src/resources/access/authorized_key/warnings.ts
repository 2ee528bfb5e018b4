/**
 * @module Warns during a plan if a step would remove the SSH key that Conn3x logs in with, or a key that another step
 * manages.
 */

import type { Claim } from "../../framework/index.ts";
import { type Diagnostic, lockoutWarning, type PlanContext, warningAt } from "../../framework/index.ts";
import { getKeyFingerprint, type SshPublicKeyLine } from "../shared/openssh/public-key.ts";
import { getFileLines, listPerUserFiles } from "./additional-key-files.ts";
import { editKeys, parseDeclaredKeys, parseKeyEntries, revokeKeys } from "./edit.ts";
import { getKeyFileId, locateKeyFile, type UserAuthorizedKeysFiles } from "./facts.ts";
import type { AuthorizedKeyStepValues } from "./schema.ts";

/**
 * Returns a lockout warning if the step removes the SSH key that Conn3x logs in with, or changes that key's options.
 */
export function warnAboutLoginKey(
  settings: AuthorizedKeyStepValues,
  facts: UserAuthorizedKeysFiles,
  { login }: PlanContext,
  prior: AuthorizedKeyStepValues | undefined,
): readonly Diagnostic[] {
  if (login === undefined || login.user !== settings.user) return [];
  const grant = ({ before, key }: SshPublicKeyLine): string => [...before, key].join(" ");
  const others = listPerUserFiles(facts).flatMap(getFileLines);
  const remaining = [...editKeys(facts.lines, settings, prior), ...revokeKeys(others, settings, prior)];
  const after = new Set(parseKeyEntries(remaining).map(grant));
  const lost = parseKeyEntries([...facts.lines, ...others]).find(
    (entry) =>
      (login.key === undefined || login.key === entry.key) &&
      !after.has(grant(entry)) &&
      !after.has(entry.key),
  );
  if (lost === undefined) return [];
  const logsIn = login.key === undefined ? "may be logged in" : "is logged in";
  return [
    lockoutWarning(
      "key",
      `Conn3x ${logsIn} to the host as ${login.user} with the key ${getKeyFingerprint(lost)}, and this step removes or restricts that key. Make sure that Conn3x can log in with another key on the next run.`,
    ),
  ];
}

/** Returns a warning if `exclusive` would remove a key that another step adds to the same file. */
export function warnAboutOtherSteps(
  settings: AuthorizedKeyStepValues,
  { plannedClaims }: PlanContext,
): readonly Diagnostic[] {
  if (settings.exclusive !== true || settings.state === "absent") return [];
  const own = new Set(parseDeclaredKeys(settings).map((entry) => `key:${getKeyFingerprint(entry)}`));
  const isOtherKey = ({ key: [file, part], role }: Claim) =>
    role === "sets" && file === `key file:${getKeyFileId(settings)}` && part !== undefined && !own.has(part);
  if (!plannedClaims?.("key file").some(isOtherKey)) return [];
  const detail = `Another step, or another instance of this step, adds a key to ${locateKeyFile(settings)}, but this step removes that key because "exclusive" is set. Declare all keys in one step, for example with key = join("\\n", …).`;
  return [
    warningAt("exclusive", "managed-key-removed", "Step removes a key that another step manages", detail),
  ];
}
