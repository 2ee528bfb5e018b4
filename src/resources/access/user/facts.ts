/**
 * @module Reads a user's passwd(5) and shadow(5) entries. Before some changes, it also checks whether the user has
 * running processes.
 */

import {
  type AccountDatabase,
  buildAccountsScript,
  buildSectionsScript,
  conventionalHome,
  definiteValue,
  type FactQuery,
  type FollowUpHooks,
  findUsersByPrimaryGroup,
  isDesiredAbsent,
  isPlanRead,
  knownStrings,
  lines,
  type Planned,
  parseAccounts,
  parseSections,
  raw,
  type Script,
  type Sections,
  script,
  tidy,
  type User,
} from "../../framework/index.ts";
import { ownsHome } from "../shared/accounts/account-files.ts";
import { type GroupAccess, groupAccessQuery, parseGroupAccess } from "../shared/accounts/group-access.ts";
import { type AgeingLimits, ageingFields } from "../shared/accounts/password-ageing.ts";
import {
  type AccountReferences,
  buildReferencesQuery,
  parseReferences,
} from "../shared/accounts/references.ts";
import { keyPatternFunctions } from "../shared/openssh/key-patterns.ts";
import sshdSettingsLibrary from "../shared/openssh/sshd-settings.sh";
import credentialsLibrary from "./credentials.sh";
import { isBlockedByProcesses } from "./differences.ts";
import processesLibrary from "./processes.sh";
import { isDisabledDay, type UserSettings } from "./schema.ts";
import shadowLibrary from "./shadow.sh";

export interface ShadowEntry {
  /**
   * The password hash without the `!` lock prefix, or an empty string if no password is set. If the step does not
   * manage the password, this is the placeholder `x`, so that the real hash never leaves the host.
   */
  readonly hash: string;
  readonly isLocked: boolean;
  /** The account's expiry date in days since 1970-01-01, or null if it never expires. */
  readonly expiry: number | null;
  /** The day of the last password change. With 0, the user must change the password. With null, it never expires. */
  readonly lastChange: number | null;
  /** The limits that the entry has, in days. */
  readonly ageing: AgeingLimits;
}

export interface UserFacts {
  readonly database: AccountDatabase;
  readonly user: User | undefined;
  /**
   * The user's /etc/shadow entry. It is only set if the account is disabled, or if the step manages the password, its
   * ageing, the lock status or the expiry date.
   */
  readonly shadow: ShadowEntry | undefined;
  /** Whether the desired login shell is missing or not executable on the host. */
  readonly lacksShell: boolean;
  /** Whether the home directory of a local account is missing. It is only checked with `create_home = true`. */
  readonly lacksHome?: boolean;
  /**
   * The shells in /etc/shells, which are used for "did you mean" suggestions. They are only fetched if the desired
   * shell is missing.
   */
  readonly shells: readonly string[];
  /**
   * The PID and name of one of the user's running processes, such as `812 (nginx)`. It is only looked up if running
   * processes would block the change.
   */
  readonly process?: string;
  /** Set unless the home is a directory that the user owns. It is only checked together with {@link process}. */
  readonly homeStatus?: "missing" | "foreign";
  /** Whether the user also owns `/home/NAME`, although its home is elsewhere. It is only checked with {@link process}. */
  readonly hasFormerHome?: boolean;
  /**
   * Whether sshd runs without PAM, in which case it rejects SSH keys for locked accounts. This is only checked when a
   * plan locks the account.
   */
  readonly sshdLacksPam?: boolean;
  /** Whether the removal of a step has expired and locked the account. */
  readonly isDisabled?: boolean;
  /** The means by which the user can log in. Like {@link access}, they are only read for a removal that keeps the account. */
  readonly credentials?: Pick<ShadowEntry, "isLocked" | "expiry"> & {
    readonly hasPassword: boolean;
    /** The number of keys in each file that has any. It is NaN if the file could not be searched. */
    readonly keyCounts: Readonly<Record<string, number>>;
  };
  readonly access?: GroupAccess;
  /** The files that refer to the user or its private group. They are only read before a deletion. */
  readonly references?: AccountReferences;
}

export type UserQueryKey = {
  readonly name: string;
  readonly groups: readonly string[];
  readonly shell: string | null;
  readonly needsHome: boolean;
  /** Whether the read is for a removal that keeps the account. */
  readonly needsAccess: boolean;
  /**
   * How much of the user's /etc/shadow entry the step needs: nothing, the lock status and dates, or the password hash
   * as well.
   */
  readonly shadow: "nothing" | "status" | "hash";
};

function getShadowDetail(settings: Planned<UserSettings>): UserQueryKey["shadow"] {
  const { password_hash, password_intact, locked, expires } = settings;
  const hasAgeing = ageingFields.some((field) => settings[`password_${field}_days`] !== null);
  if (password_hash !== null || password_intact !== null) return "hash";
  return locked !== null || expires !== null || hasAgeing ? "status" : "nothing";
}

export const userFacts: FactQuery<UserFacts, UserQueryKey, Planned<UserSettings>> = {
  hidesResponse: true,
  subject: (settings, isRemoval = false) => ({
    name: settings.name,
    groups: knownStrings([settings.group, ...knownStrings(settings.groups)]),
    shell: definiteValue(settings.shell) ?? null,
    needsHome: settings.create_home === true,
    needsAccess: isRemoval && settings.on_remove !== "delete",
    shadow: getShadowDetail(settings),
  }),
  buildScript(subjects) {
    const names = (some: readonly UserQueryKey[]) => some.map(({ name }) => name);
    const withHash = names(subjects.filter(({ shadow }) => shadow === "hash"));
    const shells = [...new Set(subjects.flatMap(({ shell }) => shell ?? []))];
    const withHome = names(subjects.filter(({ needsHome }) => needsHome));
    const withAccess = names(subjects.filter(({ needsAccess }) => needsAccess));
    return tidy(
      buildSectionsScript(
        buildAccountsScript(
          names(subjects),
          subjects.flatMap(({ groups }) => groups),
        ),
        raw(shadowLibrary),
        script`c3x_shadow ${` ${names(subjects).join(" ")} `} ${` ${withHash.join(" ")} `}`,
        script`for shell in ${shells}; do [ -x "$shell" ] || { c3x_section lacking "$shell"; c3x_show_as shell /etc/shells; }; done`,
        ...(withHome.length === 0 ? [] : [buildMissingHomesQuery(withHome)]),
        ...(withAccess.length === 0 ? [] : [buildAccessQuery(withAccess)]),
      ),
    );
  },
  parse(stdout, subjects) {
    const sections = parseSections(stdout);
    const database = parseAccounts(sections);
    const shadows = new Map(sections.lines("shadow").map(parseShadow));
    const [lacking, shells] = [sections.lines("lacking"), sections.lines("shell")];
    const homeless = new Set(sections.lines("homeless"));
    const access = parseGroupAccess(sections);
    return subjects.map(({ name, shell, shadow, needsAccess }) => {
      if (shadow !== "nothing" && sections.has("unreadable"))
        return {
          state: "unreadable",
          why: "has settings in /etc/shadow, which only root can read. Set become = true",
        };
      const lacksShell = shell !== null && lacking.includes(shell);
      const user = database.users.get(name);
      const isDisabled = user !== undefined && isDisabledDay(shadows.get(name)?.expiry);
      const entry = shadow === "nothing" && !isDisabled ? undefined : shadows.get(name);
      return {
        state: "present",
        facts: {
          database,
          user,
          shadow: entry,
          isDisabled,
          lacksShell,
          shells,
          lacksHome: homeless.has(name),
          ...(needsAccess && user && { access, credentials: parseCredentials(sections, name) }),
        },
      };
    });
  },
};

/** Returns a script that names the users whose home is missing. Many accounts share `/nonexistent`, which must stay missing. */
const buildMissingHomesQuery = (names: readonly string[]): Script =>
  script`while IFS=: read -r name _ _ _ _ home _; do
  # shellcheck disable=SC2194 # The word is the list of names.
  case ${` ${names.join(" ")} `} in *" $name "*) ;; *) continue ;; esac
  case $home in /nonexistent) ;; /*) [ -e "$home" ] || [ -L "$home" ] || c3x_section homeless "$name" ;; esac
done </etc/passwd`;

function parseShadow(line: string): readonly [string, ShadowEntry] {
  const [name = "", field = "", ...days] = line.split(":");
  const [expiry, lastChange, min, max, warn, inactive] = days.map((day) =>
    /^\d+$/.test(day) ? Number(day) : undefined,
  );
  return [
    name,
    {
      hash: field.replace(/^!+/, ""),
      isLocked: field.startsWith("!"),
      expiry: expiry ?? null,
      lastChange: lastChange ?? null,
      ageing: { min, max, warn, inactive },
    },
  ];
}

function buildHomeQuery(user: User): Script {
  const { name, home, uid } = user;
  const usual = conventionalHome(name);
  return script`if [ ! -e ${home} ]; then c3x_section missing; else ${ownsHome(user)} || c3x_section foreign; fi
# shellcheck disable=SC3013 # dash, bash and BusyBox have -ef, and POSIX has had it since 2024.
[ ${usual} -ef ${home} ] || [ "$(stat -c %u ${usual} 2>/dev/null)" != ${uid} ] || c3x_section former`;
}

/** Defines the shell functions that find and end the processes of a user. */
export const processFunctions = raw(processesLibrary);

/** Returns a script that prints the section `process` if the user has a running process that blocks the change. */
const buildProcessQuery = ({ name, uid }: User, isDeleted: boolean, endsAll: boolean): Script =>
  script`${processFunctions}
for process in $(c3x_list_processes ${uid} ${endsAll ? "all" : ""}); do
  ${
    isDeleted
      ? script`# shellcheck disable=SC2105 # The enclosing template has the loop.
[ ! -e /var/lib/systemd/linger/${name} ] || ! c3x_is_manager_process "$process" || continue`
      : []
  }
  if read -r name <"/proc/$process/comm"; then c3x_section process "$process ($name)"; break; fi
done`;

/** Returns a script that finds the references to a user, and to its private group if that is deleted with it. */
function buildUserReferencesQuery({ name, uid }: User, database: AccountDatabase): Script {
  const group = database.groups.get(name);
  const users = group && [
    ...group.members,
    ...findUsersByPrimaryGroup(database, group.gid).map((one) => one.name),
  ];
  const isUidShared = [...database.users.values()].some((one) => one.uid === uid && one.name !== name);
  return buildReferencesQuery({
    user: name,
    uid: isUidShared ? undefined : uid,
    group: users?.every((one) => one === name) ? name : undefined,
  });
}

/**
 * A script that prints the section `no-pam` if sshd does not use PAM. It tests for `usepam yes`, because `sshd -T` omits the
 * option entirely if sshd was built without PAM.
 */
const pamQuery = script`${raw(sshdSettingsLibrary)}
case $(c3x_print_sshd_settings) in '' | *'usepam yes'*) ;; *) c3x_section no-pam ;; esac`;

/** Returns a script that reads the facts for the removal of steps that keep their accounts. No hash leaves the host. */
const buildAccessQuery = (names: readonly string[]): Script =>
  lines([
    groupAccessQuery,
    keyPatternFunctions,
    raw(credentialsLibrary),
    script`c3x_print_credentials ${names}`,
  ]);

function parseCredentials(sections: Sections, name: string): NonNullable<UserFacts["credentials"]> {
  const expiry = sections.get(`expiry ${name}`) ?? "";
  const keyCounts = sections
    .all(`keys ${name}`)
    .map((text) => [text.slice(text.indexOf(" ") + 1), Number.parseInt(text, 10)]);
  return {
    hasPassword: sections.has(`password ${name}`),
    keyCounts: Object.fromEntries(keyCounts),
    isLocked: sections.has(`locked ${name}`),
    expiry: /^\d+$/.test(expiry) ? Number(expiry) : null,
  };
}

/** Queries what blocks or refers to a changed account, or whether sshd uses PAM if the plan locks the password. */
export const userFollowUp: FollowUpHooks<UserSettings, UserFacts> = {
  buildProbe({ facts, settings, purpose, isRemoval = false }) {
    const { user, database, shadow } = facts;
    if (user === undefined || purpose === "refresh" || purpose === "verify") return undefined;
    if (isRemoval && settings.on_remove !== "delete") return undefined;
    // The plan checks a deletion with the settings of an absent user.
    if (purpose === "plan_removal") return undefined;
    const isDeleted = isRemoval || isDesiredAbsent(settings);
    const endsAll = isDesiredAbsent(settings) && settings.end_processes === true;
    const parts = [
      ...(isDeleted || isBlockedByProcesses(settings, facts)
        ? [buildHomeQuery(user), buildProcessQuery(user, isDeleted, endsAll)]
        : []),
      ...(isDeleted ? [buildUserReferencesQuery(user, database)] : []),
      ...(isPlanRead(purpose) && settings.locked === true && shadow?.isLocked === false ? [pamQuery] : []),
    ];
    return parts.length === 0 ? undefined : { type: "script", script: buildSectionsScript(...parts) };
  },
  parse({ response, facts }) {
    const sections = parseSections(response.stdout);
    const homeStatus = (["missing", "foreign"] as const).find((word) => sections.has(word));
    const process = sections.get("process")?.replace(/\p{Cc}/gu, "?");
    return {
      ...facts,
      ...(homeStatus && { homeStatus }),
      ...(process && { process }),
      hasFormerHome: sections.has("former"),
      sshdLacksPam: sections.has("no-pam"),
      references: parseReferences(sections),
    };
  },
};
