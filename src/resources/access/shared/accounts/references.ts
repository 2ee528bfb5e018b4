/** @module Reads and reports the files that refer to a user or group that a step deletes. */

import {
  type Diagnostic,
  errorAt,
  lines,
  raw,
  type Script,
  type Sections,
  script,
} from "../../../framework/index.ts";
import referencesLibrary from "./references.sh";

/** The paths that refer to an account by its name. */
export interface AccountReferences {
  /** The paths with an entry in dpkg-statoverride(1). dpkg aborts on an entry whose account is missing. */
  readonly overrides: readonly string[];
  /** The user's crontab and at jobs, which a later account with the same name or UID would run. */
  readonly jobs: readonly string[];
  /** The cron files that also have jobs of other users. */
  readonly sharedCronFiles: readonly string[];
  /** The other cron files, sudo rules, units and logrotate files. */
  readonly others: readonly string[];
}

/** The accounts that a step deletes. `uid` must be unset if another user shares it. */
interface DeletedAccounts {
  readonly user?: string;
  readonly uid?: number | undefined;
  readonly group?: string | undefined;
}

export const buildReferencesQuery = ({ user, uid, group }: DeletedAccounts): Script =>
  lines([raw(referencesLibrary), script`c3x_print_references ${user ?? ""} ${uid ?? ""} ${group ?? ""}`]);

export function parseReferences(sections: Sections): AccountReferences {
  const list = (name: string) => sections.lines(name).filter((path) => /^\/\P{Cc}*$/u.test(path));
  return {
    overrides: list("override"),
    jobs: list("jobs"),
    sharedCronFiles: list("shared"),
    others: list("other"),
  };
}

/** Returns an error if the deletion of an account would break the package manager. */
export function checkOverrides(
  name: string,
  references: AccountReferences | undefined,
): Diagnostic | undefined {
  if (!references?.overrides.length) return undefined;
  const detail = `dpkg has a statoverride for ${name} on ${references.overrides.join(", ")}, so every package installation would fail without that account. Purge the package that needs the account, or run "dpkg-statoverride --remove PATH" for each path first.`;
  return errorAt("name", "account-needed-by-dpkg", "Package manager needs the account", detail);
}

/** Returns the plan lines for the files that a deletion removes or leaves with a missing account. */
export const describeReferences = (
  name: string,
  references: AccountReferences | undefined,
): readonly string[] => [
  ...(references?.jobs.length ? [`deletes the user's scheduled jobs in ${references.jobs.join(", ")}`] : []),
  ...(references?.others.length
    ? [`leaves references to ${name} in ${references.others.join(", ")}, unless this run removes them`]
    : []),
];
