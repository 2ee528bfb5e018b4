/** @module Guards the configuration of sudo and doas. */
import { listSensitivePaths, raw, type Sections } from "../../framework/index.ts";
import { findGrant } from "../sudoers/shell-access.ts";
import {
  findNewErrors,
  type Guard,
  type GuardFinding,
  type InspectedChange,
  listChangedLines,
} from "./guard.ts";
import inspectRules from "./sudoers.sh";

/** The guard of the rules for privilege escalation. */
export const sudoersGuard: Guard = {
  subject: "the rules for privilege escalation",
  paths: listSensitivePaths("escalation"),
  discover: raw("c3x_list_includes '[#@]include(dir)?' /etc 3 /etc/sudoers | c3x_guard"),
  protects: "login",
  hasValidator: true,
  inspect: raw(inspectRules),
  compare: (change) => [
    ...findNewErrors(change, "visudo rejects the sudoers files after this step.", listSudoErrors),
    ...findNewErrors(change, "doas rejects /etc/doas.conf after this step.", (one) =>
      one.lines("doas-errors"),
    ),
    ...findSudoLoss(change),
    ...findDoasChange(change),
  ],
};

/**
 * Returns only the messages that have a line number. visudo also echoes the rule, which may be sensitive, and objects to
 * modes such as 0644, which sudo accepts.
 */
const listSudoErrors = (sections: Sections): readonly string[] =>
  sections.lines("sudo-errors").filter((line) => /^\S*\/\S+:\d+:|near line \d+/.test(line));

/** Converts the output of `sudo -l`, in which sudo has resolved aliases, groups and host lists, to sudoers syntax. */
const toSudoersText = (sections: Sections): string =>
  (sections.get("sudo-rules") ?? "")
    .replace(/,\n\s+/g, ", ")
    .split("\n")
    .flatMap((line) => (/^\s+\(/.test(line) ? `ALL ALL=${line}` : /^\s/.test(line) ? `Defaults ${line}` : []))
    .join("\n");

function findSudoLoss({ before, after, login }: InspectedChange): readonly GuardFinding[] {
  const sudo = login?.sudo;
  if (login === undefined || sudo === undefined) return [];
  const [old, now] = [before, after].map((one) => findGrant(toSudoersText(one), [], sudo.user));
  if (now === old || now === "without password" || (now === "with password" && sudo.hasPassword)) return [];
  const loss =
    now === "with password" ? "requires a password, which is not configured" : "refuses to run a shell";
  return [
    {
      type: "lockout",
      text: `Conn3x logs in as ${login.user} and uses sudo. After this step, sudo ${loss}.`,
    },
  ];
}

/** doas can list the rules only for the user who runs it, so this reports any change that can withdraw a permission. */
function findDoasChange(change: InspectedChange): readonly GuardFinding[] {
  const { after, login } = change;
  if (login === undefined || login.user === "root" || login.sudo !== undefined) return [];
  const isHarmless = (line: string) =>
    /^\s*permit\s+nopass\s/.test(line) && after.lines("doas-rules").includes(line);
  return listChangedLines(change, "doas-rules").every(isHarmless)
    ? []
    : [
        {
          type: "unverified",
          text: `This step changes /etc/doas.conf, which can deny access to ${login.user}.`,
        },
      ];
}
