/**
 * @module What stops the change of a user, and what a plan says about it.
 */

import {
  type CheckRequest,
  type Diagnostic,
  definite,
  didYouMean,
  lasting,
  lastingAsWarnings,
  lockoutWarning,
  obstacle,
  type PlanContext,
  type Planned,
  type Problems,
  type Stored,
  stringsOf,
  userWithId,
  wantsAbsent,
  warningAt,
} from "../../framework/index.ts";
import { changedFields, changedGroups, hasAny, needsNoProcesses } from "./differences.ts";
import type { UserFacts } from "./facts.ts";
import { expiryDay, hasPassed, type UserSettings } from "./schema.ts";

export function findUserProblem(planned: Planned<UserSettings>, facts: UserFacts): Diagnostic | undefined {
  const { database, user, process } = facts;
  const fields = changedFields(planned, facts);
  if (user?.isLocal === false && (wantsAbsent(planned) || hasAny(fields))) {
    const detail = `${user.name} comes from a directory service, and is changed there. Only its local groups can be set here.`;
    return obstacle("name", "user-not-local", "The user is not local", detail);
  }
  const holder =
    fields.uid === undefined || wantsAbsent(planned) ? undefined : userWithId(database, fields.uid);
  if (holder !== undefined)
    return obstacle(
      "uid",
      "uid-in-use",
      "The uid is taken",
      `On the host the user ${holder.name} has the uid ${holder.uid}. Choose another.`,
    );
  if (process === undefined || !needsNoProcesses(planned, facts)) return undefined;
  const attribute = wantsAbsent(planned) ? "name" : fields.uid === undefined ? "home" : "uid";
  const change = wantsAbsent(planned) ? "be deleted" : `get another ${attribute}`;
  const detail = `${planned.name} cannot ${change} while it has processes, such as ${process}. Stop them in an earlier step.`;
  return obstacle(attribute, "user-in-use", "The user is in use", detail);
}

export function findMissingGroup(
  planned: Planned<UserSettings>,
  { database }: UserFacts,
): Diagnostic | undefined {
  const missing = stringsOf([planned.group, ...stringsOf(planned.groups)]).find(
    (name) => !database.groups.has(name),
  );
  if (missing === undefined || wantsAbsent(planned)) return undefined;
  const advice = didYouMean(missing, database.groups.keys()) || " Let an earlier step make it.";
  return obstacle("groups", "unknown-group", "No such group", `The host has no group ${missing}.${advice}`);
}

export function checkUserPlan({
  planned,
  facts,
  prior,
  context,
}: CheckRequest<UserSettings, UserFacts>): Problems {
  // When the step is removed, so may be that of the service which runs as the user, and that goes first.
  const isRemoval = wantsAbsent(planned) && planned.on_remove === "delete";
  const problem = findUserProblem(planned, facts);
  return [
    ...(problem ? lastingAsWarnings([lasting(problem)], isRemoval || context?.others === true) : []),
    ...missingShell(planned, facts, context),
    ...(context && context.login?.user === planned.name
      ? ownLoginWarnings(planned, facts, context, prior)
      : []),
  ];
}

function missingShell(
  planned: Planned<UserSettings>,
  facts: UserFacts,
  context?: PlanContext,
): readonly Diagnostic[] {
  const { shell } = changedFields(planned, facts);
  if (!facts.lacksShell || shell === undefined || wantsAbsent(planned) || context?.others) return [];
  const detail = `The host has no program ${shell}, so nobody can log in as ${planned.name}.${didYouMean(shell, facts.shells)}`;
  return [warningAt("shell", "login-shell-not-found", "No such shell", detail)];
}

function ownLoginWarnings(
  planned: Planned<UserSettings>,
  facts: UserFacts,
  { login }: PlanContext,
  prior: Stored<UserSettings> | undefined,
): readonly Diagnostic[] {
  const { shell } = changedFields(planned, facts);
  const { leaving } = changedGroups(planned, facts, prior);
  const hash = definite(planned.password_hash);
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
    ["expires", hasPassed(expiryDay(definite(planned.expires) ?? "never")), "whose account expires"],
    ["locked", usesPassword && planned.locked === true, "and uses the password that is locked"],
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
    .map(([attribute, , text]) => lockoutWarning(attribute, `This run logs in as ${planned.name}, ${text}.`));
}

export function describeSideEffects(planned: Planned<UserSettings>, facts: UserFacts): readonly string[] {
  const { user } = facts;
  if (user === undefined) return [];
  if (wantsAbsent(planned))
    return [
      planned.remove_home === true ? `removes ${user.home} with all that is in it` : `leaves ${user.home}`,
    ];
  const { uid, home } = changedFields(planned, facts);
  // A plan shows only the new list where the step had none before.
  const { leaving } = changedGroups(planned, facts);
  return [
    ...(leaving.length === 0 ? [] : [`takes the user out of ${leaving.join(", ")}`]),
    ...(uid === undefined
      ? []
      : [`gives the files in its home to the new uid; those elsewhere keep ${user.uid}`]),
    ...(home === undefined
      ? []
      : [
          planned.move_home === true
            ? `moves ${user.home}`
            : `leaves ${user.home} where it is (see move_home)`,
        ]),
  ];
}
