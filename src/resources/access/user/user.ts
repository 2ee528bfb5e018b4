/**
 * @module The `conn3x_user` kind, which manages a user account.
 *
 * It avoids these bugs of similar tools:
 * - usermod fails for a user with running processes although only the shell or groups change, and a change of UID or
 *   home directory only fails in the middle of a run (ansible/ansible#11324, #7475).
 * - New groups of the login user do not take effect for later steps.
 * - A list of groups removes the login user from `sudo` without a warning.
 * - A plain-text password is stored as if it were a hash, hashes appear in the process list, or a new hash unlocks the
 *   account.
 * - A new account counts as locked, so sshd without PAM rejects its keys. Unlocking the account leaves an empty
 *   password.
 * - An expiry date shifts by a day depending on the time zone.
 * - A forced password change is repeated in every run, or the temporary password replaces the one that the user chose.
 * - Creating a user fails if a group with the same name exists.
 */

import { hash } from "node:crypto";
import type { Claim, Ownership, Planned } from "../../framework/index.ts";
import {
  asAbsent,
  claimIfMissing,
  claimParts,
  type Desired,
  defineStep,
  definiteValue,
  findGroupById,
  hasUnknown,
  isCreated,
  isDesiredAbsent,
  listPathsWithin,
  mayBeDesiredAbsent,
  nameImport,
  normalizeSlashes,
  ownObject,
  type PartialValues,
  pathKey,
  propertyKey,
  type ReadRequest,
  reachAccount,
  requireAccounts,
  subtractStrings,
} from "../../framework/index.ts";
import { accountsLock } from "../shared/accounts/account-script-builder.ts";
import { claimAccount } from "../shared/accounts/claims.ts";
import {
  planHostAssignedValues,
  predictAccountFacts,
  refuseUnreadableAccount,
} from "../shared/accounts/hooks.ts";
import { applyUser, deleteFormerGroup, takeOverHome } from "./apply.ts";
import { checkUserPlan, describeSideEffects } from "./check.ts";
import { diffUserGroups, restoreCreateHome } from "./differences.ts";
import { type UserFacts, userFacts, userFollowUp } from "./facts.ts";
import { checkForcedChange, hasEmptyPassword } from "./password-change.ts";
import { describeRemainingAccess, describeRevocation, listDeclaredGroups, revokeUser } from "./revocation.ts";
import { formatExpiryDay, type UserSettings, userSettings } from "./schema.ts";

/** Returns the key of the group that is created with a user who has no `group`. */
const getPrivateGroupKey = (name: string) => [`private group:${name}`];

export const userKind = defineStep({
  name: "user",
  description:
    "Manages a user account. It supports shadow-utils and BusyBox. Settings that you omit keep their current values on the host. For a user that comes from a directory service, only `groups` can be changed. If the step changes the user that Conn3x logs in as, Conn3x logs in again for the later steps.",
  example: `step "alice" {
  user {
    name   = "alice"
    shell  = "/bin/bash"
    groups = ["adm"]
  }
}`,
  settings: userSettings,
  validate: ({ config }) => checkForcedChange(config),
  occupies: {
    id: { from: ["name"], format: ({ settings }) => settings.name },
    lock: accountsLock,
    reach: reachAccount,
    claims: ({ settings, facts }) => [
      ...claimAccount("user", {
        ...settings,
        number: settings.uid,
        listed: settings.groups,
        isComplete: settings.append === false,
        existing: facts?.database.groupsOf(settings.name),
      }),
      ...claimBelongings(settings, facts),
      ...requireAccounts(settings, "group", "group"),
      ...requireAccounts(settings, "groups", "group"),
      // A known hash is claimed like any other setting. A scan also plans without the values of secrets.
      ...(hasUnknown(settings.password_intact)
        ? [
            {
              key: propertyKey([`user:${settings.name}`], "password_intact"),
              role: "sets",
              setting: "password_hash",
            } as const,
          ]
        : []),
      // A new home directory lacks the files that other steps have put into the old one, unless they are moved.
      {
        key: propertyKey([`user:${settings.name}`], "home files"),
        role: "sets",
        value: definiteValue(settings.home),
        accepts: settings.move_home === true ? () => true : undefined,
        isInitialOnly: true,
        setting: "name",
      },
    ],
  },
  read: {
    query: userFacts,
    followUp: userFollowUp,
    // The step that enables a disabled account counts as its creator, so that its removal disables the account again.
    exists: ({ settings, facts }) =>
      (facts.user !== undefined && !facts.isDisabled) || isDesiredAbsent(settings),
    values: readValues,
    differences: {
      create_home: ({ found }) =>
        found.create_home === false
          ? [{ text: "The home directory is missing.", remedy: "It will be created." }]
          : undefined,
    },
    // The user is meant to replace a temporary password, so all non-empty passwords then have the same fingerprint.
    secret: ({ settings, facts: { shadow } }) => ({
      fingerprint:
        shadow &&
        hash("sha256", settings.force_password_change && !hasEmptyPassword(shadow) ? "any" : shadow.hash),
    }),
    onFailure: refuseUnreadableAccount("user"),
  },
  plan: {
    modify: ({ diff }) => planHostAssignedValues(diff, ["uid", "home"]),
    check: checkUserPlan,
    sideEffects: ({ planned, facts, prior, changes }) => ({
      text: describeSideEffects(planned, facts, { prior, changes }),
    }),
  },
  publicSettings: { names: ["comment"], place: "/etc/passwd" },
  apply({ desired: requested, facts, prior, changing, ownership, isImplicitDirectory }) {
    const desired = restoreCreateHome(keepSharedHome(requested, ownership), prior);
    const history = { ...changing, prior };
    return [
      ...applyUser(desired, facts, history, ownership),
      ...(isImplicitDirectory ? takeOverHome(desired, facts, history, isImplicitDirectory) : []),
    ];
  },
  delete({ prior, facts, ownership }) {
    if (isDesiredAbsent(prior)) return [];
    if (prior.on_remove !== "delete") return revokeUser({ prior, facts, ownership });
    const cleanup = isCreated(ownership, getPrivateGroupKey(prior.name)) ? deleteFormerGroup(facts) : [];
    return [...applyUser(keepSharedHome(asAbsent(prior), ownership), facts), ...cleanup];
  },
  removal: {
    asSettings: ({ prior }) =>
      prior.on_remove === "delete" ? { state: "absent" as const } : { groups: null },
    revokes: (removal) => isCreated(removal.ownership, ownObject) || listDeclaredGroups(removal).length > 0,
    forecast: true,
    describe: describeRevocation,
    leavesAccess: describeRemainingAccess,
    dataLoss: {
      location: "the home directory",
      onDelete: ({ prior }) => prior.remove_home === true && !isDesiredAbsent(prior),
      // If `remove_home` is unknown until apply, assume that the home directory will be deleted.
      onApply: ({ config, facts }) =>
        Boolean(config.remove_home) &&
        mayBeDesiredAbsent(config) &&
        (facts === undefined || (facts.user !== undefined && facts.homeStatus !== "foreign")),
    },
  },
  import: nameImport,
  execution: {
    batch: {
      group: ({ config }) => (isDesiredAbsent(config) ? undefined : "users"),
      predict: predictAccountFacts,
    },
  },
});

/** Returns the claims on the memberships, the private group and the home directory, which go with the account. */
function claimBelongings(settings: Planned<UserSettings>, facts: UserFacts | undefined): readonly Claim[] {
  const { name, group, home } = settings;
  if (isDesiredAbsent(settings)) return [];
  const needsNoGroup =
    facts && (facts.user !== undefined || group !== null || facts.database.groups.has(name));
  return [
    claimParts([`user:${name}`], "name"),
    claimIfMissing(getPrivateGroupKey(name), needsNoGroup, "name"),
    ...(typeof home === "string" && home.startsWith("/")
      ? [{ ...claimIfMissing(pathKey(home), undefined, "home"), owns: "data" as const }]
      : []),
  ];
}

/** Turns `remove_home` off if another step declares a path in the home directory. The account is still deleted. */
const keepSharedHome = (desired: Desired<UserSettings>, ownership: Ownership): Desired<UserSettings> =>
  desired.remove_home && listPathsWithin(ownership.kept, "/").length > 0
    ? { ...desired, remove_home: false }
    : desired;

function readValues({ settings, facts }: ReadRequest<UserSettings, UserFacts>): PartialValues<UserSettings> {
  const { database, user, shadow } = facts;
  if (user === undefined) return {};
  if (isDesiredAbsent(settings)) return { state: "present" };
  const { home, group, groups, password_hash } = settings;
  const { joining, leaving } = diffUserGroups(settings, facts);
  const ifManaged = <T>(wanted: T | null, actual: T) => (wanted === null ? undefined : actual);
  return {
    uid: user.uid,
    home: home !== null && normalizeSlashes(home) === normalizeSlashes(user.home) ? home : user.home,
    group:
      group === null || database.groups.get(group)?.gid === user.gid
        ? group
        : (findGroupById(database, user.gid)?.name ?? String(user.gid)),
    groups:
      groups === null || joining.length + leaving.length === 0
        ? groups
        : [...subtractStrings(groups, joining), ...leaving],
    create_home: settings.create_home === true ? !facts.lacksHome : undefined,
    comment: ifManaged(settings.comment, user.comment),
    shell: ifManaged(settings.shell, user.shell),
    locked: ifManaged(settings.locked, shadow?.isLocked ?? false),
    expires: ifManaged(settings.expires, formatExpiryDay(shadow?.expiry ?? null)),
    password_min_days: ifManaged(settings.password_min_days, shadow?.ageing.min ?? -1),
    password_max_days: ifManaged(settings.password_max_days, shadow?.ageing.max ?? -1),
    password_warn_days: ifManaged(settings.password_warn_days, shadow?.ageing.warn ?? -1),
    password_inactive_days: ifManaged(settings.password_inactive_days, shadow?.ageing.inactive ?? -1),
    password_intact:
      password_hash === null
        ? undefined
        : (settings.force_password_change === true && !hasEmptyPassword(shadow)) ||
          password_hash === shadow?.hash,
  };
}
