/**
 * @module `conn3x_user`: a user account.
 *
 * Faults of its peers that it avoids:
 * - usermod fails for a user with processes although only its shell or groups change, and a change of uid or home fails only in
 *   the middle of a run (ansible/ansible#11324, #7475);
 * - new groups of the login user do not reach later steps;
 * - a list of groups takes the login user out of `sudo` without a word;
 * - a password in plain text is written as if it were a hash; hashes show in the process list; a new hash unlocks the account;
 * - a new account counts as locked, so that sshd without PAM refuses its keys; unlocking it leaves an empty password;
 * - an expiry date moves by a day with the time zone;
 * - creating a user fails where a group of its name exists.
 */

import { createHash } from "node:crypto";
import type { PlainObject } from "../../../values/plain.ts";
import { groupWithId } from "../../framework/accounts/database.ts";
import { asAbsent, mayWantAbsent, needsNamed, wantsAbsent } from "../../framework/accounts/settings.ts";
import type { StepKind } from "../../framework/kind.ts";
import { importName, nameId } from "../../framework/name-id.ts";
import { setting, simplePath } from "../../framework/paths/settings.ts";
import { stringsOf } from "../../framework/plain-settings.ts";
import type { Found } from "../../framework/reading.ts";
import type { DecidedStep, ReadStep } from "../../framework/series.ts";
import { without } from "../../framework/string-sets.ts";
import { planPicked } from "../shared/accounts/plan-presence.ts";
import { accountsLock } from "../shared/accounts/tools.ts";
import { besidesUser, checkUserPlan } from "./check.ts";
import { changedGroups } from "./differences.ts";
import { expiryText } from "./expiry.ts";
import { type UserFacts, type UserSubject, userDetails, userFacts } from "./facts.ts";
import { operateUser } from "./operate.ts";
import { userSchema } from "./schema.ts";

export const userKind: StepKind<UserFacts, UserSubject> = {
  role: "step",
  name: "user",
  type: "conn3x_user",
  example: `step "alice" {
  user {
    name   = "alice"
    shell  = "/bin/bash"
    groups = ["adm"]
  }
}`,
  schema: userSchema,
  id: nameId,
  imported: importName,
  plan: planPicked("uid", "home"),
  facts: userFacts,
  closer: userDetails,
  isOurs: ({ user }, object) => user !== undefined || wantsAbsent(object),
  observe: observeUser,
  fingerprint: ({ shadow }) => shadow && createHash("sha256").update(shadow.hash).digest("hex"),
  needs: (object) => [...needsNamed(object, "group", "group"), ...needsNamed(object, "groups", "group")],
  provides: (object) => (wantsAbsent(object) ? [] : [nameId.of(object)]),
  planCheck: checkUserPlan,
  besides: besidesUser,
  dataLoss: {
    location: "the home directory",
    onRemoval: (prior) => prior.remove_home === true && !wantsAbsent(prior),
    onApply: (want, facts) =>
      Boolean(want.remove_home) && mayWantAbsent(want) && (facts === undefined || facts.user !== undefined),
  },
  gone: asAbsent,
  keepsUnlessAsked: true,
  asFound: ["state"],
  exclusive: accountsLock,
  series: { family: (object) => (wantsAbsent(object) ? undefined : "users"), predict },
  operate: operateUser,
  remove: (prior, found) => (wantsAbsent(prior) ? [] : operateUser(asAbsent(prior), found)),
};

/** Without useradd(8) new ids are picked here, from those that were free when the host was read. */
function predict(
  { want, found }: ReadStep<UserFacts>,
  earlier: readonly DecidedStep[],
): Found<UserFacts> | undefined {
  const picksIds = found.state === "present" && found.facts.database.hasShadowUtils;
  return earlier.every((one) => picksIds && one.want.name !== want.name) ? found : undefined;
}

function observeUser(facts: UserFacts, object: PlainObject): PlainObject {
  const { database, user, shadow } = facts;
  if (user === undefined) return object;
  if (wantsAbsent(object)) return { ...object, state: "present" };
  const [home, group, hash] = ["home", "group", "password_hash"].map((name) => setting(object, name));
  const { joining, leaving } = changedGroups(object, facts);
  const found: PlainObject = {
    group:
      group === undefined || database.groups.get(group)?.gid === user.gid
        ? object.group!
        : (groupWithId(database, user.gid)?.name ?? String(user.gid)),
    groups:
      joining.length + leaving.length === 0
        ? object.groups!
        : [...without(stringsOf(object.groups), joining), ...leaving],
    comment: user.comment,
    shell: user.shell,
    locked: shadow?.isLocked ?? false,
    expires: expiryText(shadow?.expiry ?? null),
  };
  return {
    ...object,
    ...Object.fromEntries(Object.entries(found).filter(([name]) => object[name] !== null)),
    uid: user.uid,
    home: home !== undefined && simplePath(home) === simplePath(user.home) ? home : user.home,
    ...(hash !== undefined && { password_intact: hash === shadow?.hash }),
  };
}
