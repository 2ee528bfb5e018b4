/**
 * @module Reads a user's passwd(5) and shadow(5) entries. Before some changes, it also checks whether the user has
 * running processes.
 */

import {
  type AccountDatabase,
  buildAccountsScript,
  buildSectionsScript,
  definiteValue,
  type FactQuery,
  type FollowUpHooks,
  isPlanRead,
  knownStrings,
  lines,
  type Planned,
  parseAccounts,
  parseSections,
  raw,
  script,
  tidy,
  type User,
} from "../../framework/index.ts";
import { isBlockedByProcesses } from "./differences.ts";
import type { UserSettings } from "./schema.ts";
import shadowLibrary from "./shadow.sh";

export interface ShadowEntry {
  /**
   * The password hash without the `!` lock prefix, or an empty string if the user has none. If the step does not manage
   * the password, the placeholder `x` is returned so that the hash stays on the host.
   */
  readonly hash: string;
  readonly isLocked: boolean;
  /** The account's expiry date in days since 1970-01-01, or null if it never expires. */
  readonly expiry: number | null;
}

export interface UserFacts {
  readonly database: AccountDatabase;
  readonly user: User | undefined;
  /** The user's shadow(5) entry. It is only read if a setting depends on it. */
  readonly shadow: ShadowEntry | undefined;
  /** Whether the desired login shell is missing or not executable on the host. */
  readonly lacksShell: boolean;
  /** The shells that /etc/shells lists. They are only read if the desired shell is missing. */
  readonly shells: readonly string[];
  /**
   * One of the user's running processes, such as `812 (nginx)`. It is only read if a process would block the change.
   */
  readonly process?: string;
  /**
   * Whether sshd runs without PAM, in which case it rejects the keys of a locked account. It is only set in a plan that
   * locks the account.
   */
  readonly sshdLacksPam?: boolean;
}

export type UserQueryKey = {
  readonly name: string;
  readonly groups: readonly string[];
  readonly shell: string | null;
  /** The parts of the user's shadow(5) entry that the query returns from the host. */
  readonly shadow: "nothing" | "status" | "hash";
};

function getShadowDetail({
  password_hash,
  password_intact,
  locked,
  expires,
}: Planned<UserSettings>): UserQueryKey["shadow"] {
  if (password_hash !== null || password_intact !== null) return "hash";
  return locked !== null || expires !== null ? "status" : "nothing";
}

export const userFacts: FactQuery<UserFacts, UserQueryKey, Planned<UserSettings>> = {
  hidesResponse: true,
  subject: (settings) => ({
    name: settings.name,
    groups: knownStrings([settings.group, ...knownStrings(settings.groups)]),
    shell: definiteValue(settings.shell) ?? null,
    shadow: getShadowDetail(settings),
  }),
  buildScript(subjects) {
    const names = (some: readonly UserQueryKey[]) => some.map(({ name }) => name);
    const withStatus = names(subjects.filter(({ shadow }) => shadow !== "nothing"));
    const withHash = names(subjects.filter(({ shadow }) => shadow === "hash"));
    const shells = [...new Set(subjects.flatMap(({ shell }) => shell ?? []))];
    return tidy(
      buildSectionsScript(
        buildAccountsScript(
          names(subjects),
          subjects.flatMap(({ groups }) => groups),
        ),
        lines(
          withStatus.length === 0
            ? []
            : [
                raw(shadowLibrary),
                script`c3x_shadow ${` ${withStatus.join(" ")} `} ${` ${withHash.join(" ")} `}`,
              ],
        ),
        script`for shell in ${shells}; do [ -x "$shell" ] || { c3x_section lacking "$shell"; c3x_show_as shell /etc/shells; }; done`,
      ),
    );
  },
  parse(stdout, subjects) {
    const sections = parseSections(stdout);
    const database = parseAccounts(sections);
    const shadows = new Map(sections.lines("shadow").map(parseShadow));
    const [lacking, shells] = [sections.lines("lacking"), sections.lines("shell")];
    return subjects.map(({ name, shell, shadow }) => {
      if (shadow !== "nothing" && sections.has("unreadable"))
        return {
          state: "unreadable",
          why: "has settings in /etc/shadow, which only root can read. Set become = true",
        };
      const lacksShell = shell !== null && lacking.includes(shell);
      return {
        state: "present",
        facts: { database, user: database.users.get(name), shadow: shadows.get(name), lacksShell, shells },
      };
    });
  },
};

function parseShadow(line: string): readonly [string, ShadowEntry] {
  const [name = "", field = "", expiry = ""] = line.split(":");
  return [
    name,
    {
      hash: field.replace(/^!+/, ""),
      isLocked: field.startsWith("!"),
      expiry: /^\d+$/.test(expiry) ? Number(expiry) : null,
    },
  ];
}

/**
 * Finds a running process of the user. Like usermod(8), it skips processes with a different root directory, because a
 * UID in a container does not refer to the host's user.
 */
const processFollowUp: FollowUpHooks<UserSettings, UserFacts> = {
  buildProbe({ facts, settings, purpose }) {
    // At this point it is not known whether the user will be updated or deleted, so assume that it may be deleted.
    const mayBeRemoved = purpose === "act" && settings.on_remove === "delete";
    if (facts.user === undefined || purpose === "refresh" || purpose === "verify") return undefined;
    if (!mayBeRemoved && !isBlockedByProcesses(settings, facts)) return undefined;
    return {
      type: "script",
      script: script`# shellcheck disable=SC2013 # Paths in /proc contain no white space.
for file in $(grep -ls ${`^Uid:[[:space:]]${facts.user.uid}[[:space:]]`} /proc/[0-9]*/status); do
  process=\${file%/status}
  # shellcheck disable=SC3013 # dash, bash and BusyBox have -ef, and POSIX has had it since 2024.
  if [ "$process/root" -ef / ] && read -r name <"$process/comm"; then printf '%s (%s)' "\${process#/proc/}" "$name"; break; fi
done`,
    };
  },
  parse: ({ response: { stdout }, facts }) =>
    stdout.length === 0 ? facts : { ...facts, process: stdout.toString("utf8").replace(/\p{Cc}/gu, "?") },
};

const noPamMarker = "no PAM\n";

/**
 * A script that prints a marker if sshd does not use PAM. An sshd that was built without PAM omits `UsePAM` from its
 * settings.
 */
const pamQuery = script`if settings=$(sshd -T 2>/dev/null </dev/null); then
  case $settings in *'usepam yes'*) ;; *) printf %s ${noPamMarker} ;; esac
fi`;

/** Queries the user's running processes or, if the plan locks the password, whether sshd uses PAM. */
export const userFollowUp: FollowUpHooks<UserSettings, UserFacts> = {
  buildProbe(request) {
    const { facts, settings, purpose } = request;
    const locks = isPlanRead(purpose) && settings.locked === true && facts.shadow?.isLocked === false;
    // The PAM check can be skipped if processes are queried. It only matters for the user that Conn3x logs in as, and
    // that user's running processes would block the change anyway.
    return processFollowUp.buildProbe(request) ?? (locks ? { type: "script", script: pamQuery } : undefined);
  },
  parse: ({ response, facts }) =>
    response.stdout.toString("utf8") === noPamMarker
      ? { ...facts, sshdLacksPam: true }
      : processFollowUp.parse({ response, facts }),
};
