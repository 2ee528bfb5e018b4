/**
 * @module What is known of a user: its entries in passwd(5) and shadow(5), and before some changes whether it has processes.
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
import { needsNoProcesses } from "./differences.ts";
import type { UserSettings } from "./schema.ts";
import shadowLibrary from "./shadow.sh";

export interface Shadow {
  /** Without the mark of a lock; empty where there is none, `x` for one that the step does not manage. */
  readonly hash: string;
  readonly isLocked: boolean;
  /** Days since 1970-01-01; null: never. */
  readonly expiry: number | null;
}

export interface UserFacts {
  readonly database: AccountDatabase;
  readonly user: User | undefined;
  /** Undefined where no setting needs it. */
  readonly shadow: Shadow | undefined;
  /** Whether the wanted shell is no program on the host. */
  readonly lacksShell: boolean;
  /** The shells of shells(5), if it lacks the wanted one. */
  readonly shells: readonly string[];
  /** One of the user's processes, `812 (nginx)`, where it would stop the change. */
  readonly process?: string;
  /** Whether sshd runs without PAM, and so refuses the keys of a locked account. It is only set in a plan that locks it. */
  readonly sshdLacksPam?: boolean;
}

export type UserSubject = {
  readonly name: string;
  readonly groups: readonly string[];
  readonly shell: string | null;
  /** How much of its entry in shadow leaves the host. */
  readonly shadow: "nothing" | "status" | "hash";
};

function shadowNeeded({
  password_hash,
  password_intact,
  locked,
  expires,
}: Planned<UserSettings>): UserSubject["shadow"] {
  if (password_hash !== null || password_intact !== null) return "hash";
  return locked !== null || expires !== null ? "status" : "nothing";
}

export const userFacts: FactQuery<UserFacts, UserSubject, Planned<UserSettings>> = {
  hidesResponse: true,
  subject: (settings) => ({
    name: settings.name,
    groups: knownStrings([settings.group, ...knownStrings(settings.groups)]),
    shell: definiteValue(settings.shell) ?? null,
    shadow: shadowNeeded(settings),
  }),
  buildScript(subjects) {
    const names = (some: readonly UserSubject[]) => some.map(({ name }) => name);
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

function parseShadow(line: string): readonly [string, Shadow] {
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

/** Like usermod(8), it passes over processes with another root: a container's user 1000 is not the host's. */
const userProcesses: FollowUpHooks<UserSettings, UserFacts> = {
  buildProbe({ facts, settings, purpose }) {
    // Before an operation it is not known whether that is the removal.
    const mayBeRemoved = purpose === "act" && settings.on_remove === "delete";
    if (facts.user === undefined || purpose === "refresh" || purpose === "verify") return undefined;
    if (!mayBeRemoved && !needsNoProcesses(settings, facts)) return undefined;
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

const noPam = "no PAM\n";

/** An sshd that was built without PAM does not list `UsePAM`. */
const askPam = script`if settings=$(sshd -T 2>/dev/null </dev/null); then
  case $settings in *'usepam yes'*) ;; *) printf %s ${noPam} ;; esac
fi`;

/** Queries the user's processes, and before the password is locked also whether sshd uses PAM. */
export const userDetails: FollowUpHooks<UserSettings, UserFacts> = {
  buildProbe(request) {
    const { facts, settings, purpose } = request;
    const locks = isPlanRead(purpose) && settings.locked === true && facts.shadow?.isLocked === false;
    // A change that needs the processes fails anyway for the run's user, which always has some.
    return userProcesses.buildProbe(request) ?? (locks ? { type: "script", script: askPam } : undefined);
  },
  parse: ({ response, facts }) =>
    response.stdout.toString("utf8") === noPam
      ? { ...facts, sshdLacksPam: true }
      : userProcesses.parse({ response, facts }),
};
