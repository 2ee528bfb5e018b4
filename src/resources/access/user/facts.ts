/**
 * @module What is known of a user: its entries in passwd(5) and shadow(5), and before some changes whether it has processes.
 */

import { lines, script, tidy } from "../../../host/shell/script.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { askDatabase, type Database, parseDatabase, type User } from "../../framework/accounts/database.ts";
import { setting } from "../../framework/paths/settings.ts";
import { stringsOf } from "../../framework/plain-settings.ts";
import { type FactQuery, type FollowUpQuery, isOfPlan } from "../../framework/reading.ts";
import { askSections, parseSections } from "../../framework/sections.ts";
import { needsNoProcesses } from "./differences.ts";

export interface Shadow {
  /** Without the mark of a lock; empty where there is none, `x` for one that the step does not manage. */
  readonly hash: string;
  readonly isLocked: boolean;
  /** Days since 1970-01-01; null: never. */
  readonly expiry: number | null;
}

export interface UserFacts {
  readonly database: Database;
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

function shadowNeeded(object: PlainObject): UserSubject["shadow"] {
  const isSet = (name: string): boolean => (object[name] ?? null) !== null;
  if (isSet("password_hash") || isSet("password_intact")) return "hash";
  return isSet("locked") || isSet("expires") ? "status" : "nothing";
}

/** `c3x_shadow ' NAME … ' ' NAME … '` prints the entries of the first names; hashes only of the second. */
const shadowFunction = script`c3x_shadow() {
  [ -r /etc/shadow ] || { c3x_section unreadable; return; }
  c3x_section shadow
  while IFS=: read -r name hash x x x x x expiry x || [ -n "$name" ]; do
    case $1 in *" $name "*) ;; *) continue ;; esac
    case $2 in *" $name "*) ;; *) case $hash in '!'*[!!]*) hash='!x' ;; *[!!]*) hash=x ;; esac ;; esac
    printf '%s:%s:%s\n' "$name" "$hash" "$expiry"
  done </etc/shadow
}`;

export const userFacts: FactQuery<UserFacts, UserSubject> = {
  hidesAnswer: true,
  subject: (object) => ({
    name: String(object.name),
    groups: stringsOf([object.group ?? null, ...stringsOf(object.groups)]),
    shell: setting(object, "shell") ?? null,
    shadow: shadowNeeded(object),
  }),
  ask(subjects) {
    const names = (some: readonly UserSubject[]) => some.map(({ name }) => name);
    const withStatus = names(subjects.filter(({ shadow }) => shadow !== "nothing"));
    const withHash = names(subjects.filter(({ shadow }) => shadow === "hash"));
    const shells = [...new Set(subjects.flatMap(({ shell }) => shell ?? []))];
    return tidy(
      askSections(
        askDatabase(
          names(subjects),
          subjects.flatMap(({ groups }) => groups),
        ),
        lines(
          withStatus.length === 0
            ? []
            : [
                shadowFunction,
                script`c3x_shadow ${` ${withStatus.join(" ")} `} ${` ${withHash.join(" ")} `}`,
              ],
        ),
        script`for shell in ${shells}; do [ -x "$shell" ] || { c3x_section lacking "$shell"; c3x_show_as shell /etc/shells; }; done`,
      ),
    );
  },
  parse(stdout, subjects) {
    const sections = parseSections(stdout);
    const database = parseDatabase(sections);
    const shadows = new Map(sections.lines("shadow").map(parseShadow));
    const [lacking, shells] = [sections.lines("lacking"), sections.lines("shell")];
    return subjects.map(({ name, shell, shadow }) => {
      if (shadow !== "nothing" && sections.has("unreadable"))
        return {
          state: "unreadable",
          why: "has settings in /etc/shadow, which only root may read: set become = true",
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
const userProcesses: FollowUpQuery<UserFacts> = {
  ask(facts, object, look) {
    // Before an operation it is not known whether that is the removal.
    const mayBeRemoved = look === "act" && object.on_remove === "delete";
    if (facts.user === undefined || look === "refresh" || look === "verify") return undefined;
    if (!mayBeRemoved && !needsNoProcesses(object, facts)) return undefined;
    return {
      ask: "script",
      script: script`# shellcheck disable=SC2013 # Paths in /proc contain no white space.
for file in $(grep -ls ${`^Uid:[[:space:]]${facts.user.uid}[[:space:]]`} /proc/[0-9]*/status); do
  process=\${file%/status}
  # shellcheck disable=SC3013 # dash, bash and BusyBox have -ef, and POSIX has had it since 2024.
  if [ "$process/root" -ef / ] && read -r name <"$process/comm"; then printf '%s (%s)' "\${process#/proc/}" "$name"; break; fi
done`,
    };
  },
  parse: ({ stdout }, facts) =>
    stdout.length === 0 ? facts : { ...facts, process: stdout.toString("utf8").replace(/\p{Cc}/gu, "?") },
};

const noPam = "no PAM\n";

/** An sshd that was built without PAM does not list `UsePAM`. */
const askPam = script`if settings=$(sshd -T 2>/dev/null </dev/null); then
  case $settings in *'usepam yes'*) ;; *) printf %s ${noPam} ;; esac
fi`;

/** Queries the user's processes, and before the password is locked also whether sshd uses PAM. */
export const userDetails: FollowUpQuery<UserFacts> = {
  ask(facts, object, look) {
    const locks = isOfPlan(look) && object.locked === true && facts.shadow?.isLocked === false;
    // A change that needs the processes fails anyway for the run's user, which always has some.
    return userProcesses.ask(facts, object, look) ?? (locks ? { ask: "script", script: askPam } : undefined);
  },
  parse: (answer, facts) =>
    answer.stdout.toString("utf8") === noPam
      ? { ...facts, sshdLacksPam: true }
      : userProcesses.parse(answer, facts),
};
