/** @module Lets later steps edit the tracked files of a checkout. */
import {
  type DeliveryHooks,
  type EditStatus,
  getNameBelow,
  raw,
  type Script,
  script,
} from "../../framework/index.ts";
import { type EditStatuses, unchangedHash } from "../shared/edited-files.ts";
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

/** Checks whether a file is the named one or is below it. Both are relative to the `path` of the step. */
const isAtOrBelow = (name: string, file: string): boolean =>
  name === "" || getNameBelow(name, file) !== undefined;

/** Returns the status of the later edits of a file, or undefined if they do not explain its changes. */
function getEditStatus(statuses: EditStatuses | undefined, file: string): EditStatus | undefined {
  const found = [...(statuses ?? [])].flatMap(([name, status]) => (isAtOrBelow(name, file) ? [status] : []));
  return found.includes("outdated") ? "outdated" : found[0];
}

/** Git reports a new mode as a change to the file, so the hashes cover it. A name may be the directory of a recursive edit. */
export const gitDelivery: DeliveryHooks<unknown, GitFacts> = {
  getHashes({ facts: { checkout }, name }) {
    if (!checkout?.hashes.has(name)) return {};
    const isAffected = (files: readonly string[]) => files.some((file) => isAtOrBelow(name, file));
    return {
      // With local_changes = "keep", a file can have other changes. Restoring it would lose them, so it is left alone.
      delivered: isAffected(listEditedFiles(checkout, undefined)) ? undefined : unchangedHash,
      actual: isAffected(checkout.editedFiles) ? checkout.hashes.get(name) : unchangedHash,
    };
  },
  conceal({ facts, files }) {
    const statuses = new Map([...files].flatMap(([name, { status }]) => (status ? [[name, status]] : [])));
    return statuses.size === 0 ? facts : { ...facts, checkout: { ...facts.checkout!, statuses } };
  },
};
