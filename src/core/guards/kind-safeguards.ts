/**
 * @module States how guards treat particular built-in kinds. The lists are not properties of the kinds, because a plug-in
 * must not be able to switch the guards off or to run its scripts during a plan.
 */
import type { Session } from "../../host/ssh/index.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { AnyStepImplementation } from "../read/step-facts.ts";

/** @param names the names of kinds, separated by spaces */
function isOneOf(names: string): (kind: AnyStepImplementation) => boolean {
  const set = new Set(names.split(" "));
  return ({ name, program }) => program === undefined && set.has(name);
}

const isAuthorizedKey = isOneOf("authorized_key");
const isSudoers = isOneOf("sudoers");
const isGroup = isOneOf("group");
const isUser = isOneOf("user");
const predictsLockouts = isOneOf("sshd sudoers user group firewall_rule firewall_rules swap command");

/**
 * Checks whether the kind predicts lockouts itself, or is not declarative. Its steps are guarded only if they request a
 * new login. `authorized_key` predicts by user name, which does not identify the users of a file that `path` selects.
 */
export const hasOwnPrediction = (kind: AnyStepImplementation, object: PlainObject): boolean =>
  isAuthorizedKey(kind) ? typeof object.path !== "string" : predictsLockouts(kind);

/** Checks whether the kind verifies `/etc/fstab` itself, and hides the files below its path instead of changing them. */
export const isMount = isOneOf("mount");

/** Checks whether the kind's scripts only change files. Other scripts may use the network or run the user's commands. */
export const changesOnlyFiles = isOneOf(
  "file line block replace ini json_value yaml_value toml_value fragments tree directory link absent permissions acl limits authorized_key",
);

/** Checks whether the kind writes a unit file, and runs scripts only to reload systemd and to control the unit. */
export const writesUnitFile = isOneOf("systemd_unit");

/** Checks whether a step of a kind that predicts lockouts itself can change the access of the session's login. */
export function mayChangeOwnLogin(
  kind: AnyStepImplementation,
  object: PlainObject,
  { access }: Session,
): boolean {
  if (isSudoers(kind)) return true;
  // Whether the login is a member of a group can only be determined on the host.
  const isAbsent = object.state === "absent";
  if (isGroup(kind)) return isAbsent || typeof object.gid === "number" || Array.isArray(object.members);
  if (isUser(kind) && object.name === "sshd") return true;
  const users = isUser(kind) || isAuthorizedKey(kind) ? [object.name, object.user] : [];
  return users.some((user) => typeof user === "string" && access.actsAs(user));
}
