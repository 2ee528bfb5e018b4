/**
 * @module Prevents a step from changing the options of SSH keys that it did not add. This matters if the `key` setting
 * comes from another host. A compromised host could supply an administrator's public key to restrict that key, and
 * later supply a different key so that the administrator's key is revoked.
 */

import { type Diagnostic, errorAt, markBlocking } from "../../framework/index.ts";
import { getKeyFingerprint } from "../shared/openssh/public-key.ts";
import { getFileLines, listPerUserFiles } from "./additional-key-files.ts";
import { findDeclaredEntries, formatKeyOptions, parseDeclaredKeys } from "./edit.ts";
import type { UserAuthorizedKeysFiles } from "./facts.ts";
import type { AuthorizedKeyStepValues } from "./schema.ts";

/**
 * Returns an error if a newly declared key is already authorized with options that differ from the step's `options`.
 *
 * @param prior the prior state, whose keys the step already manages
 */
export function checkExistingKeyOptions(
  facts: UserAuthorizedKeysFiles,
  desired: AuthorizedKeyStepValues,
  prior?: AuthorizedKeyStepValues,
): Diagnostic | undefined {
  const mayReplace = desired.exclusive === true || desired.replace_existing_options === true;
  if (typeof desired.options !== "string" || mayReplace || desired.state === "absent") return undefined;
  const managedKeys = new Set(
    prior === undefined || prior.state === "absent" ? [] : parseDeclaredKeys(prior).map(({ key }) => key),
  );
  const existing = findDeclaredEntries(
    [...facts.lines, ...listPerUserFiles(facts).flatMap(getFileLines)],
    desired,
  ).find((entry) => !managedKeys.has(entry.key) && formatKeyOptions(entry) !== desired.options);
  if (existing === undefined) return undefined;
  const detail = `The key ${getKeyFingerprint(existing)} is already authorized for ${desired.user} with other options, and this step did not add the key. Replacing the options could lock out the person who uses the key. Check where the value of "key" comes from. If the step should manage that key, set replace_existing_options = true.`;
  // Fail before the apply makes any changes. If the SSH key is being moved here from another step, a failure partway
  // through would leave the key authorized but unmanaged.
  return markBlocking(
    errorAt(
      "key",
      "key-authorized-with-other-options",
      "Key is already authorized with other options",
      detail,
    ),
  );
}
