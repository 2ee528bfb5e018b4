/** @module Detects problems that prevent a change to a user, and produces the plan's warnings and side effects. */

import {
  allAccounts,
  type CheckRequest,
  conventionalHome,
  type Diagnostic,
  definiteValue,
  dependingOn,
  didYouMean,
  downgradePersistentErrors,
  errorAt,
  findUserById,
  isDesiredAbsent,
  knownStrings,
  lockoutWarning,
  markBlocking,
  markPersistent,
  type PlanContext,
  type Planned,
  type Problems,
  warningAt,
} from "../../framework/index.ts";
import { isDeletedByRun } from "../shared/accounts/hooks.ts";
import { checkOverrides, describeReferences } from "../shared/accounts/references.ts";
import {
  diffUserFields,
  diffUserGroups,
  findHomeToCreate,
  hasAnyField,
  isBlockedByProcesses,
} from "./differences.ts";
import type { UserFacts } from "./facts.ts";
import {
  describePasswordEffects,
  diffPassword,
  findNewPasswordExpiry,
  type UserHistory,
} from "./password-change.ts";
import { refusesLogins } from "./revocation.ts";
import { formatExpiryDay, hasPassed, parseExpiryDay, type UserSettings } from "./schema.ts";

/**
 * Returns an error if the user is not a local account, the UID is in use, or dpkg or running processes block the change.
 *
 * @param context set during a plan, when the UID may still belong to an account that the run deletes
 */
export function findUserProblem(
  planned: Planned<UserSettings>,
  facts: UserFacts,
  context?: PlanContext,
): Diagnostic | undefined {
  const { database, user, process } = facts;
  const fields = diffUserFields(planned, facts);
  if (user?.isLocal === false && (isDesiredAbsent(planned) || hasAnyField(fields))) {
    const detail = `The user ${user.name} comes from a directory service and must be changed there. Conn3x can only manage its membership in local groups.`;
    return errorAt("name", "user-not-local", "User is not a local account", detail);
  }
  const holder =
    fields.uid === undefined || isDesiredAbsent(planned) ? undefined : findUserById(database, fields.uid);
  if (holder !== undefined && !isDeletedByRun(holder.name, context))
    return dependingOn(
      allAccounts,
      errorAt(
        "uid",
        "uid-in-use",
        "UID is already in use",
        `The user ${holder.name} already has the UID ${holder.uid} on the host. Choose a different UID, or change the UID of ${holder.name} in an earlier step.`,
      ),
    );
  const needed = isDesiredAbsent(planned) ? checkOverrides(planned.name, facts.references) : undefined;
  if (needed !== undefined) return needed;
  if (process === undefined || !isBlockedByProcesses(planned, facts)) return undefined;
  if (isDesiredAbsent(planned) && planned.end_processes) return undefined;
  const attribute = isDesiredAbsent(planned) ? "name" : fields.uid === undefined ? "home" : "uid";
  const change = { name: "delete", home: "change the home directory of", uid: "change the UID of" }[
    attribute
  ];
  const advice =
    isDesiredAbsent(planned) && planned.on_remove === "delete"
      ? "Unless this run stops them first, for example by removing their service, stop them before you apply."
      : `Stop them in an earlier step${isDesiredAbsent(planned) ? ", or set end_processes = true" : ""}.`;
  const detail = `Conn3x cannot ${change} the user ${planned.name} while it has running processes, such as ${process}. ${advice}`;
  return errorAt(attribute, "user-in-use", "User has running processes", detail);
}

export function findMissingGroup(
  planned: Planned<UserSettings>,
  { database }: UserFacts,
): Diagnostic | undefined {
  const missing = knownStrings([planned.group, ...knownStrings(planned.groups)]).find(
    (name) => !database.groups.has(name),
  );
  if (missing === undefined || isDesiredAbsent(planned)) return undefined;
  const advice = didYouMean(missing, database.groups.keys()) || " Create it in an earlier step.";
  return errorAt(
    "groups",
    "unknown-group",
    "Group not found",
    `The group ${missing} does not exist on the host.${advice}`,
  );
}

export function checkUserPlan({ planned, facts, context }: CheckRequest<UserSettings, UserFacts>): Problems {
  // Running processes do not necessarily prevent a user from being destroyed, because the service that runs them may be
  // destroyed first.
  const isRemoval = isDesiredAbsent(planned) && planned.on_remove === "delete";
  if (context?.login?.user === planned.name && isDesiredAbsent(planned) && planned.end_processes)
    return [markBlocking(ownSessionError(planned.name))];
  const problem = findUserProblem(planned, facts, context);
  const problems = problem ? [markPersistent(problem)] : [];
  return [
    ...(isRemoval ? downgradePersistentErrors(problems, true) : problems),
    ...warnAboutMissingShell(planned, facts, context),
    ...(facts.references?.sharedCronFiles ?? []).map((file) => sharedCronWarning(planned.name, file)),
    ...(context && context.login?.user === planned.name
      ? warnAboutLoginLockout(planned, facts, context)
      : []),
    ...(context?.login && deletesSshdUser(planned, facts) ? [sshdUserWarning] : []),
  ];
}

const sharedCronWarning = (name: string, file: string): Diagnostic =>
  warningAt(
    "name",
    "cron-file-needs-user",
    "Deleted user has a job in a shared cron file",
    `${file} has a job of ${name}. Without that user, cron ignores the whole file after its next restart, including the jobs of other users. Remove the job from the file, unless this run already does.`,
  );

const ownSessionError = (name: string): Diagnostic =>
  errorAt(
    "name",
    "user-in-use",
    "User has running processes",
    `Conn3x logs in as ${name}, so it cannot end the processes of that user. Log in as another user to delete the account.`,
  );

/** Checks whether a step deletes the account that sshd uses for privilege separation. See sshd(8). */
export const deletesSshdUser = (planned: Planned<UserSettings>, { user }: UserFacts): boolean =>
  isDesiredAbsent(planned) && user?.name === "sshd";

const sshdUserWarning = lockoutWarning(
  "name",
  "This step deletes the user sshd, without which OpenSSH's server refuses all logins.",
);

function warnAboutMissingShell(
  planned: Planned<UserSettings>,
  facts: UserFacts,
  context?: PlanContext,
): readonly Diagnostic[] {
  const { shell } = diffUserFields(planned, facts);
  if (!facts.lacksShell || shell === undefined || isDesiredAbsent(planned) || context?.hasOtherChanges)
    return [];
  const detail = `The shell ${shell} is missing or not executable on the host, so ${planned.name} will not be able to log in.${didYouMean(shell, facts.shells)}`;
  return [warningAt("shell", "login-shell-not-found", "Login shell not found", detail)];
}

function warnAboutLoginLockout(
  planned: Planned<UserSettings>,
  facts: UserFacts,
  { login, prior, changes }: PlanContext,
): readonly Diagnostic[] {
  const { shell } = diffUserFields(planned, facts);
  const { leaving } = diffUserGroups(planned, facts, changes);
  const hash = definiteValue(planned.password_hash);
  const password = diffPassword(planned, facts.shadow, { prior, changes });
  const expiry = findNewPasswordExpiry(planned, facts.shadow, password);
  const effect = "An expired password blocks sudo and, if sshd uses PAM, also logins with a key";
  const usesPassword = login?.key === null || login?.sudo?.hasPassword === true;
  const losses: readonly (readonly [attribute: string, applies: boolean, text: string])[] = [
    [
      "groups",
      leaving.length > 0,
      `and this step removes that user from ${leaving.join(", ")}. The user will lose any sudo or SSH access that is granted through those groups. To keep the groups that the step does not list, set append = true`,
    ],
    [
      "shell",
      shell !== undefined && (facts.lacksShell || refusesLogins(shell)),
      `but the new shell ${shell} is missing on the host or does not allow logins`,
    ],
    [
      "expires",
      hasPassed(parseExpiryDay(definiteValue(planned.expires) ?? "never")),
      "and this step expires that account",
    ],
    ["locked", usesPassword && planned.locked === true, "and this step locks the password that Conn3x uses"],
    [
      "locked",
      !usesPassword && facts.sshdLacksPam === true,
      "and this step locks that account. Because sshd does not use PAM, it also rejects the keys of a locked account",
    ],
    [
      "password_hash",
      usesPassword && hash !== undefined && password.setsHash,
      "and this step replaces the password that Conn3x uses",
    ],
    [
      "force_password_change",
      password.mustChange === true,
      `and this step expires that user's password. ${effect}`,
    ],
    [
      "password_max_days",
      expiry !== null,
      `whose password expires on ${formatExpiryDay(expiry)} with this limit. ${effect}`,
    ],
  ];
  return losses
    .filter(([, applies]) => applies)
    .map(([attribute, , text]) => lockoutWarning(attribute, `Conn3x logs in as ${planned.name}, ${text}.`));
}

export function describeSideEffects(
  planned: Planned<UserSettings>,
  facts: UserFacts,
  history: UserHistory,
): readonly string[] {
  const { user } = facts;
  if (user === undefined) return [];
  if (isDesiredAbsent(planned)) {
    const others = [
      ...describeReferences(user.name, facts.references),
      ...(facts.hasFormerHome ? [`keeps ${conventionalHome(user.name)}`] : []),
      ...(planned.end_processes && facts.process
        ? [`ends the user's processes, such as ${facts.process}`]
        : []),
    ];
    if (facts.homeStatus === "missing") return others;
    if (planned.remove_home !== true) return [`keeps ${user.home}`, ...others];
    return facts.homeStatus === "foreign"
      ? [`keeps ${user.home}, which is not a directory that the user owns`, ...others]
      : [`removes ${user.home} and all of its contents`, ...others];
  }
  const { uid, gid, home } = diffUserFields(planned, facts);
  const group = definiteValue(planned.group);
  const hasNewGroup = gid !== undefined || (group !== undefined && !facts.database.groups.has(group));
  // List the groups that the user will leave, because the plan diff does not show them if `groups` was previously
  // unset.
  const { leaving } = diffUserGroups(planned, facts, history.changes);
  const newHome = findHomeToCreate(planned, facts);
  const directory = home === undefined ? `the home directory ${user.home}` : "the home directory";
  return [
    ...(facts.isDisabled ? ["enables the account that the removal of a step has disabled"] : []),
    ...(leaving.length === 0 ? [] : [`removes the user from ${leaving.join(", ")}`]),
    ...describePasswordEffects(planned, facts, history),
    ...(uid === undefined
      ? []
      : [
          `changes the owner of the files in ${directory} to the new UID, but files elsewhere keep the UID ${user.uid}`,
        ]),
    // usermod(8) does this for -g. The scripts for hosts without shadow-utils change only /etc/passwd.
    ...(hasNewGroup && facts.database.hasShadowUtils
      ? [`changes the group of the files in ${directory} that have the GID ${user.gid}`]
      : []),
    ...(home === undefined
      ? []
      : [planned.move_home === true ? `moves ${user.home}` : `does not move ${user.home} (see move_home)`]),
    ...(newHome === undefined ? [] : [`creates ${newHome} from /etc/skel if it is missing`]),
  ];
}
