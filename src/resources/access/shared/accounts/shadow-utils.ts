/** @module Manages users and groups with useradd(8) and the other shadow-utils programs. */

import { posix } from "node:path";
import { lines, printMountsFunction, raw, type Script, script } from "../../../framework/index.ts";
import {
  chooseIdsIfKept,
  createHome,
  lastChangeDay,
  ownsHome,
  removeHome,
  requirePrivateHome,
} from "./account-files.ts";
import type { AccountScriptBuilder, NewUser, PasswdFields } from "./account-script-builder.ts";

const flag = (name: string, isSet: boolean): readonly string[] => (isSet ? [name] : []);

const option = (name: string, value: string | number | undefined): readonly string[] =>
  value === undefined ? [] : [name, String(value)];

const toUserOptions = ({ uid, gid, comment, home, shell }: PasswdFields): readonly string[] => [
  ...option("-u", uid),
  ...option("-g", gid),
  ...option("-c", comment),
  ...option("-d", home),
  ...option("-s", shell),
];

/**
 * Returns a condition that holds if useradd and userdel may handle a home directory. They follow symbolic links in its
 * path, so guarded primitives do their work in a directory that another user can modify.
 */
const isPrivate = (home: string): Script => script`( ${requirePrivateHome(home)} ) 2>/dev/null`;

/**
 * Returns a script that fails if a home directory contains a mount point. `userdel -r`, and `usermod -m` across file
 * systems, would delete the contents of the mounted file system.
 */
const requireNoMounts = (
  home: string,
): Script => script`( cd -P -- ${home} 2>/dev/null && [ -r /proc/self/mountinfo ] || exit 0
${printMountsFunction}
found=$(c3x_print_mounts "$PWD")
[ -n "$found" ] || exit 0
printf '%s\n' ${`The home directory ${home} cannot be moved or deleted, because it contains these mount points:`} "$found" 'Unmount them first.' >&2
exit 1
) || exit`;

/**
 * The exit status of usermod(8) if it fails to move the home directory. By then, it has already updated /etc/passwd.
 */
const homeMoveFailedStatus = 12;

/**
 * Returns a script that moves a home directory with `usermod -m`, after creating the new parent directory if necessary.
 * The new location is checked again, because the parent may inherit a permissive default ACL. If the move fails, the
 * old path is restored in /etc/passwd so that the next apply retries the move.
 */
const moveHome = (name: string, from: string, to: string, usermod: Script): Script =>
  script`[ ! -d ${from} ] || (umask 022 && mkdir -p -- ${posix.dirname(to)}) || exit
${requirePrivateHome(to)}
${usermod} || {
  status=$?
  [ $status != ${homeMoveFailedStatus} ] || usermod -d ${from} -- ${name}
  exit $status
}`;

const ageingOptions = { min: "-m", max: "-M", warn: "-W", inactive: "-I" };

const requireMinimumAge = script`chage --help | grep -q mindays ||
  { echo 'This version of shadow-utils has no minimum password age. Remove password_min_days.' >&2; exit 1; }`;

/**
 * Returns a script that deletes a new account whose home directory could not be created. The next apply would otherwise
 * find the account up to date. userdel(8) also deletes an existing primary group that has the user's name.
 */
const undoAddUser = (name: string, gid: number | undefined): Script =>
  gid === undefined
    ? script`userdel -- ${name} || :`
    : script`{ userdel -- ${name} && { getent group ${gid} >/dev/null || groupadd -g ${gid} -- ${name}; }; } || :`;

function addUser(user: NewUser): Script {
  const { name, isSystem, createsHome, groups, ...fields } = user;
  const flags = [
    ...flag("-r", isSystem),
    ...flag("-U", fields.gid === undefined),
    ...option("-G", groups.join(",") || undefined),
    ...toUserOptions(fields),
  ];
  // useradd has no option for the GID of the group that it creates, so the range is narrowed to one GID.
  const range = raw(isSystem ? "SYS_GID" : "GID");
  const uid = fields.uid === undefined ? script` -u "$c3x_uid"` : script``;
  const gid =
    fields.gid === undefined ? script` -K ${range}_MIN="$c3x_gid" -K ${range}_MAX="$c3x_gid"` : script``;
  const add = (homeFlag: string) =>
    script`useradd ${homeFlag} ${flags} \${c3x_has_kept:+${uid}${gid}} -p '*' -- ${name}`;
  if (!createsHome) return add("-M");
  const undo = undoAddUser(name, fields.gid);
  // useradd(8) exits with 12 if it cannot create the home directory.
  const addWithHome = script`${add("-m")} || { c3x_status=$?; [ "$c3x_status" != 12 ] || ${undo}; exit "$c3x_status"; }`;
  if (fields.home === undefined) return addWithHome;
  return script`if [ ! -e ${fields.home} ] && ${isPrivate(fields.home)}; then ${addWithHome}; else
${add("-M")}
${createHome(fields.home, script`"$(id -u -- ${name}):$(id -g -- ${name})"`)} || { ${undo}; exit 1; }
fi`;
}

export const shadowUtils: AccountScriptBuilder = {
  prologue: script``,
  homeBase: script`"$(useradd -D | sed -n 's/^HOME=//p')"`,
  addUser: (user) => lines([chooseIdsIfKept(user.isSystem, user), addUser(user)]),
  changeUser({ name, home }, fields, movesHome) {
    const changesOwner = fields.uid !== undefined || fields.gid !== undefined;
    const usermod = script`usermod ${[...toUserOptions(fields), ...flag("-m", movesHome)]} -- ${name}`;
    return lines([
      ...(movesHome ? [requirePrivateHome(home), requireNoMounts(home)] : []),
      ...(movesHome || changesOwner ? [requirePrivateHome(fields.home ?? home)] : []),
      movesHome ? moveHome(name, home, fields.home ?? home, usermod) : usermod,
    ]);
  },
  deleteUser(user, removesHome) {
    const { name, home } = user;
    if (!removesHome) return script`userdel -- ${name}`;
    // userdel runs first, because it refuses to delete a user who still has processes.
    // With -r, it fails after deleting the account if the home directory belongs to someone else.
    return script`if ${ownsHome(user)}; then ${requireNoMounts(home)}; fi
if { [ ! -e ${home} ] || ${ownsHome(user)}; } && ${isPrivate(home)}; then userdel -r -- ${name}; else
userdel -- ${name}
${removeHome(user)}
fi`;
  },
  // printf is a builtin in dash, ash and bash, so the hash does not appear in the process list.
  setPassword: (name, field) => script`printf '%s:%s\n' ${name} ${field} | chpasswd -e`,
  setLocked: (name, isLocked) => script`usermod ${isLocked ? "-L" : "-U"} -- ${name}`,
  // The expiry is passed as a number of days, because chage would interpret a date in the host's time zone.
  setExpiry: (name, day) => script`chage -E ${day ?? -1} -- ${name}`,
  setAgeing: (name, field, days) =>
    lines([
      ...(field === "min" ? [requireMinimumAge] : []),
      script`chage ${ageingOptions[field]} ${days} -- ${name}`,
    ]),
  setMustChange: (name, mustChange) => script`chage -d ${lastChangeDay(mustChange)} -- ${name}`,
  // Unlike usermod -G, gpasswd also works for users from a directory service.
  setMember: (group, user, isMember) => script`gpasswd ${isMember ? "-a" : "-d"} ${user} ${group} >/dev/null`,
  addGroup: (name, gid, isSystem) =>
    gid === undefined
      ? script`${chooseIdsIfKept(isSystem)}
groupadd \${c3x_has_kept:+-g "$c3x_gid"} ${[...flag("-r", isSystem), "--", name]}`
      : script`groupadd ${[...flag("-r", isSystem), ...option("-g", gid), "--", name]}`,
  changeGroupId: ({ name }, gid) => script`groupmod -g ${gid} -- ${name}`,
  deleteGroup: (name) => script`groupdel -- ${name}`,
};
