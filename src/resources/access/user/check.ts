/**
 * @module What stops the change of a user, and what a plan says about it.
 */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { didYouMean } from "../../../diagnostics/nearest.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { lockoutWarning } from "../../framework/accounts/connection.ts";
import { userWithId } from "../../framework/accounts/database.ts";
import { wantsAbsent } from "../../framework/accounts/settings.ts";
import type { PlanContext, SideEffects } from "../../framework/kind.ts";
import { lasting, lastingAsWarnings, obstacle, warningAt } from "../../framework/obstacles.ts";
import { setting } from "../../framework/paths/settings.ts";
import { stringsOf } from "../../framework/plain-settings.ts";
import type { Found } from "../../framework/reading.ts";
import { changedFields, changedGroups, hasAny, needsNoProcesses } from "./differences.ts";
import { expiryDay, hasPassed } from "./expiry.ts";
import type { UserFacts } from "./facts.ts";

export function userProblem(want: PlainObject, facts: UserFacts): Diagnostic | undefined {
  const { database, user, process } = facts;
  const fields = changedFields(want, facts);
  if (user?.isLocal === false && (wantsAbsent(want) || hasAny(fields))) {
    const detail = `${user.name} comes from a directory service, and is changed there. Only its local groups can be set here.`;
    return obstacle("name", "user-not-local", "The user is not local", detail);
  }
  const holder = fields.uid === undefined || wantsAbsent(want) ? undefined : userWithId(database, fields.uid);
  if (holder !== undefined)
    return obstacle(
      "uid",
      "uid-in-use",
      "The uid is taken",
      `On the host the user ${holder.name} has the uid ${holder.uid}. Choose another.`,
    );
  if (process === undefined || !needsNoProcesses(want, facts)) return undefined;
  const attribute = wantsAbsent(want) ? "name" : fields.uid === undefined ? "home" : "uid";
  const change = wantsAbsent(want) ? "be deleted" : `get another ${attribute}`;
  const detail = `${want.name} cannot ${change} while it has processes, such as ${process}. Stop them in an earlier step.`;
  return obstacle(attribute, "user-in-use", "The user is in use", detail);
}

export function missingGroup(want: PlainObject, { database }: UserFacts): Diagnostic | undefined {
  const missing = stringsOf([want.group ?? null, ...stringsOf(want.groups)]).find(
    (name) => !database.groups.has(name),
  );
  if (missing === undefined || wantsAbsent(want)) return undefined;
  const advice = didYouMean(missing, database.groups.keys()) || " Let an earlier step make it.";
  return obstacle("groups", "unknown-group", "No such group", `The host has no group ${missing}.${advice}`);
}

export function checkUserPlan(
  object: PlainObject,
  found: Found<UserFacts>,
  around?: PlanContext,
): readonly Diagnostic[] {
  if (found.state !== "present") return [];
  const { facts } = found;
  // When the step is removed, so may be that of the service which runs as the user, and that goes first.
  const isRemoval = wantsAbsent(object) && object.on_remove === "delete";
  const problem = userProblem(object, facts);
  return [
    ...(problem ? lastingAsWarnings([lasting(problem)], isRemoval || around?.others === true) : []),
    ...missingShell(object, facts, around),
    ...(around && around.login?.user === object.name ? ownLoginWarnings(object, facts, around) : []),
  ];
}

function missingShell(object: PlainObject, facts: UserFacts, around?: PlanContext): readonly Diagnostic[] {
  const { shell } = changedFields(object, facts);
  if (!facts.lacksShell || shell === undefined || wantsAbsent(object) || around?.others) return [];
  const detail = `The host has no program ${shell}, so nobody can log in as ${object.name}.${didYouMean(shell, facts.shells)}`;
  return [warningAt("shell", "login-shell-not-found", "No such shell", detail)];
}

function ownLoginWarnings(
  object: PlainObject,
  facts: UserFacts,
  { login, prior }: PlanContext,
): readonly Diagnostic[] {
  const { shell } = changedFields(object, facts);
  const { leaving } = changedGroups(object, facts, prior);
  const hash = setting(object, "password_hash");
  const usesPassword = login?.key === null || login?.sudo?.hasPassword === true;
  const losses: readonly (readonly [attribute: string, applies: boolean, text: string])[] = [
    [
      "groups",
      leaving.length > 0,
      `who leaves ${leaving.join(", ")}: what sudo or sshd allow these groups no longer applies to the user. With append = true it keeps the groups that the step does not name`,
    ],
    [
      "shell",
      shell !== undefined && (facts.lacksShell || /\/(nologin|false|true)$/.test(shell)),
      `and ${shell} runs no commands on the host as it is`,
    ],
    ["expires", hasPassed(expiryDay(setting(object, "expires") ?? "never")), "whose account expires"],
    ["locked", usesPassword && object.locked === true, "and uses the password that is locked"],
    [
      "locked",
      !usesPassword && facts.sshdLacksPam === true,
      "and sshd does not use PAM, so it also refuses the keys of a locked account",
    ],
    [
      "password_hash",
      usesPassword && hash !== undefined && hash !== facts.shadow?.hash,
      "and uses the password that is replaced",
    ],
  ];
  return losses
    .filter(([, applies]) => applies)
    .map(([attribute, , text]) => lockoutWarning(attribute, `This run logs in as ${object.name}, ${text}.`));
}

export function besidesUser(facts: UserFacts, object: PlainObject): SideEffects | undefined {
  const { user } = facts;
  if (user === undefined) return undefined;
  if (wantsAbsent(object))
    return {
      text: [
        object.remove_home === true ? `removes ${user.home} with all that is in it` : `leaves ${user.home}`,
      ],
      removes: [],
    };
  const { uid, home } = changedFields(object, facts);
  // A plan shows only the new list where the step had none before.
  const { leaving } = changedGroups(object, facts);
  const text = [
    ...(leaving.length === 0 ? [] : [`takes the user out of ${leaving.join(", ")}`]),
    ...(uid === undefined
      ? []
      : [`gives the files in its home to the new uid; those elsewhere keep ${user.uid}`]),
    ...(home === undefined
      ? []
      : [
          object.move_home === true
            ? `moves ${user.home}`
            : `leaves ${user.home} where it is (see move_home)`,
        ]),
  ];
  return text.length === 0 ? undefined : { text, removes: [] };
}
