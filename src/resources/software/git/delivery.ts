/** @module Lets later steps edit the tracked files of a checkout. */
import { type DeliveryHooks, type EditStatus, raw, type Script, script } from "../../framework/index.ts";
import { getEditStatus, isAtOrBelow, unchangedHash } from "../shared/edited-files.ts";
import type { GitCheckoutStatus, GitFacts } from "./facts.ts";
import restoreLibrary from "./restore.sh";

/**
 * Returns the modified files whose later edits have the given status.
 *
 * @param status undefined selects the files that were edited on the host rather than by later steps
 */
export const listEditedFiles = (
  { editedFiles, statuses }: GitCheckoutStatus,
  status: EditStatus | undefined,
): readonly string[] => editedFiles.filter((file) => getEditStatus(statuses, file) === status);

/** Returns the modified files that contain only the edits of later steps, so that restoring them loses nothing. */
export const listRestorableFiles = (checkout: GitCheckoutStatus): readonly string[] => [
  ...listEditedFiles(checkout, "current"),
  ...listEditedFiles(checkout, "outdated"),
];

/** Returns a script that undoes all later edits. It must run inside the checkout, as its owner. */
export function restoreEditedFiles(checkout: GitCheckoutStatus): Script {
  const files = listRestorableFiles(checkout);
  return files.length === 0
    ? raw("")
    : script`${raw(restoreLibrary)}
c3x_require_trusted_checkout . && c3x_restore ${files} || exit`;
}

/** Returns a script that undoes the outdated later edits, and those in files that differ in the target `$commit`. */
export function restoreBeforeSwitch(checkout: GitCheckoutStatus | undefined): Script {
  if (checkout === undefined || listRestorableFiles(checkout).length === 0) return raw("");
  return script`${raw(restoreLibrary)}
c3x_restore ${listEditedFiles(checkout, "outdated")} && c3x_restore_changing "$commit" ${listEditedFiles(checkout, "current")} || exit`;
}

export const gitDelivery: DeliveryHooks<unknown, GitFacts> = {
  // With local_changes = "keep", a file can have other changes. Restoring it would lose them, so it is left alone.
  getDesiredHash: ({ facts: { checkout }, name }) =>
    checkout?.hashes.has(name) &&
    !listEditedFiles(checkout, undefined).some((file) => isAtOrBelow(name, file))
      ? unchangedHash
      : undefined,
  getHash({ facts: { checkout }, name }) {
    const hash = checkout?.hashes.get(name);
    return hash && (checkout!.editedFiles.some((file) => isAtOrBelow(name, file)) ? hash : unchangedHash);
  },
  withHash({ facts, name, status }) {
    if (status === undefined) return facts;
    const checkout = facts.checkout!;
    return { ...facts, checkout: { ...checkout, statuses: new Map(checkout.statuses).set(name, status) } };
  },
};
