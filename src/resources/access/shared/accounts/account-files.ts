/**
 * @module Manages users and groups on hosts without shadow-utils, such as Alpine. BusyBox has no usermod or groupmod,
 * so the account files are edited directly. Edits follow BusyBox's locking protocol: create `FILE+` exclusively, write
 * it, and rename it to `FILE`.
 */

import {
  type AccountDatabase,
  cloneFile,
  enterEntryFunction,
  enterParentDirectory,
  findUsersByPrimaryGroup,
  forEachPinnedEntry,
  lines,
  normalizeSlashes,
  raw,
  removeWithContents,
  requirePrivate,
  type Script,
  script,
  temporaryNamePattern,
  type User,
} from "../../../framework/index.ts";
import accountFilesLibrary from "./account-files.sh";
import type { AccountScriptBuilder, NewUser, PasswdFields } from "./account-script-builder.ts";
import chooseIdsLibrary from "./choose-ids.sh";
import giveHomeLibrary from "./give-home.sh";
import { ageingFields } from "./password-ageing.ts";

const prologue = lines([cloneFile, raw(accountFilesLibrary)]);

const editAccountFile = (
  file: string,
  name: string,
  value: string | number | Script,
  program: string,
): Script => script`c3x_edit ${file} ${name} ${value} ${program}`;

/**
 * Returns a script that appends an entry to an account file. It replaces any entry with the same name that an
 * interrupted run left behind.
 */
const addEntry = (file: string, name: string, rest: string | Script): Script =>
  editAccountFile(file, name, script`${name}:${rest}`, "$1 != name { print } END { print value }");

const removeEntry = (file: string, name: string): Script => editAccountFile(file, name, "", "$1 != name");

/** Returns a script that sets one field of an entry in an account file. Fields are numbered from 1. */
const setField = (file: string, name: string, field: number, value: string | number | Script): Script =>
  editAccountFile(file, name, value, `$1 == name { $${field} = value } { print }`);

/** Returns a shell word for the day of the last password change in shadow(5): 0, or today on the host's clock. */
export const lastChangeDay = (mustChange: boolean): Script =>
  mustChange ? script`0` : script`"$(($(date +%s) / 86400))"`;

const setMustChange = (name: string, mustChange: boolean): Script =>
  setField("shadow", name, 3, lastChangeDay(mustChange));

const removeMemberProgram =
  'n = split($4, all, ","); $4 = ""; for (i = 1; i <= n; i++) if (all[i] != value) $4 = $4 ($4 == "" ? "" : ",") all[i]';
const addMemberProgram = `${removeMemberProgram}; $4 = $4 ($4 == "" ? "" : ",") value`;

const editGroupFiles = (change: (file: string) => Script): Script => lines(["gshadow", "group"].map(change));

const setMember: AccountScriptBuilder["setMember"] = (group, user, isMember) =>
  editGroupFiles((file) =>
    editAccountFile(
      file,
      group,
      user,
      `$1 == name { ${isMember ? addMemberProgram : removeMemberProgram} } { print }`,
    ),
  );

const deleteGroup = (name: string): Script => editGroupFiles((file) => removeEntry(file, name));

const addGroup = (name: string, gid: number | Script): Script =>
  lines([addEntry("gshadow", name, "!::"), addEntry("group", name, script`x:${gid}:`)]);

/** Returns a script that sets `$c3x_uid`, `$c3x_gid` and `$c3x_has_kept` for a new user or, without `user`, a new group. */
const chooseIds = (isSystem: boolean, user?: NewUser): Script => script`${raw(chooseIdsLibrary)}
c3x_choose_ids ${isSystem ? "SYS_" : ""} ${user?.homePath ?? ""} ${user?.uid ?? ""}`;

/** Like {@link chooseIds}, but leaves the choice to shadow-utils unless a deleted account has left its home behind. */
export const chooseIdsIfKept = (isSystem: boolean, user?: NewUser): Script =>
  script`${chooseIds(isSystem, user)} if-kept`;

/** Returns a script that lets {@link chooseIds} find the home directory of a user that is deleted. */
export const recordKeptHome = ({ uid, home }: User): Script => script`${raw(chooseIdsLibrary)}
c3x_record_home ${uid} ${normalizeSlashes(home)}`;

/**
 * Returns a script that creates a user. The passwd entry follows the home directory and the other entries, so that the
 * user only exists once they are in place.
 */
function addUser(user: NewUser): Script {
  const { name, comment = "", home = `/home/${name}`, shell = "/bin/sh" } = user;
  const owner = script`"$c3x_uid":${user.gid ?? script`"$c3x_gid"`}`;
  return lines([
    chooseIds(user.isSystem, user),
    script`c3x_new_owner=${owner}`,
    ...(user.createsHome ? [createHome(home, script`"$c3x_new_owner"`)] : []),
    ...(user.gid === undefined ? [addGroup(name, script`"$c3x_gid"`)] : []),
    addEntry("shadow", name, "*::0:99999:7:::"),
    setMustChange(name, false),
    addEntry("passwd", name, script`x:"$c3x_new_owner":${`${comment}:${home}:${shell}`}`),
    ...user.groups.map((group) => setMember(group, name, true)),
  ]);
}

/**
 * Returns a script that changes to the parent of a home directory and runs the script `work`, which can refer to the
 * home directory as `./$c3x_name`.
 */
const runInHomeParent = (home: string, parents: boolean, work: Script): Script => script`( set +e
${enterParentDirectory(home, false, parents)}
${enterEntryFunction}
${work}
)`;

/**
 * Returns a script that creates a home directory, and copies /etc/skel into it before changing its owner. Like useradd,
 * it leaves an existing directory unchanged.
 */
export const createHome = (home: string, owner: string | Script): Script =>
  script`[ -e ${home} ] || ${runInHomeParent(
    home,
    true,
    script`c3x_mkdir 077 "./$c3x_name" && c3x_cd_entry || exit
{ c3x_is_new_directory 077 && chmod 0700 . && c3x_is_empty; } || c3x_refuse "$c3x_reason"
[ ! -d /etc/skel ] || cp -RP /etc/skel/. . || exit
c3x_label_tree . "$PWD" || exit
find . -depth -exec chown -h ${owner} {} +`,
  )}`;

/** Returns a script that turns a directory of root into the home of a user, if the account's entry names it. */
export const giveHome = (home: string, name: string): Script =>
  script`if awk -F: -v name=${name} '$1 == name { sub("/+$", "", $6); print $6 }' /etc/passwd | grep -qxF -- ${home}; then
${runInHomeParent(
  home,
  false,
  script`${raw(giveHomeLibrary)}
c3x_cd_entry && c3x_give_home "$(id -u -- ${name}):$(id -g -- ${name})"`,
)}
fi`;

/** Returns a script that exits if an untrusted user could redirect a program that opens a home directory by name. */
export const requirePrivateHome = (home: string): Script =>
  script`${requirePrivate("location", [normalizeSlashes(home)])} || exit`;

/** Returns a script that deletes a home directory that the user owns. Other users may control its parents. */
export const removeHome = (user: User): Script =>
  runIfUserOwnsHome(user, script`( set +e; ${removeWithContents(user.home)} )`);

/** Returns a condition that holds if the user owns their home directory, unlike a shared one such as `/var/empty`. */
export const ownsHome = ({ home, uid }: User): Script =>
  script`{ [ -d ${home} ] && [ ! -L ${home} ] && [ "$(stat -c %u ${home})" = ${uid} ]; }`;

const runIfUserOwnsHome = (user: User, work: Script): Script =>
  script`if ${ownsHome(user)}; then
${work}
fi`;

/**
 * Returns a script that fails unless the home directory is on the same mount and Btrfs subvolume as the current
 * directory, so that it can be moved atomically. Otherwise `mv` would copy and delete each file, which would be
 * vulnerable to a symlink attack by the user.
 */
const requireSameFileSystem = (
  home: string,
): Script => script`c3x_file_system() { stat -c %d "$1" && { grep ^mnt_id: /proc/self/fdinfo/0 <"$1" 2>/dev/null || :; }; }
[ "$(c3x_file_system .)" = "$(c3x_file_system ${home})" ] ||
  c3x_refuse ${`is on a different file system than ${home}, and only usermod can copy a home directory safely. Install the package shadow in an earlier step, or move the directory manually while the user cannot log in`}`;

/**
 * Returns a script that changes the owner of the user's files in the home directory to a new UID. To avoid a race
 * condition in which the user swaps in another user's file, each file's owner is checked again right before chown.
 */
function changeFileOwners({ home, uid }: User, newUid: number): Script {
  const action = script`c3x_act() { find "$@" -prune -user ${uid} -exec chown -h ${newUid} {} +; }`;
  return script`${requirePrivateHome(home)}
c3x_cd_entry
find . -mindepth 1 -xdev -depth ! -path ${`*/${temporaryNamePattern}/*`} -user ${uid} -print0 | ${forEachPinnedEntry(home, action, "touch")} &&
chown ${newUid} .`;
}

function changeUser(
  user: User,
  { uid, gid, comment, home, shell }: PasswdFields,
  movesHome: boolean,
): Script {
  const moved = { ...user, home: home ?? user.home };
  const move = script`${requirePrivateHome(moved.home)}
[ ! -e "./$c3x_name" ] || c3x_refuse 'already exists'
${requireSameFileSystem(user.home)}
mv ${user.home} "./$c3x_name"`;
  return lines([
    ...(movesHome
      ? [
          runIfUserOwnsHome(
            user,
            lines([requirePrivateHome(user.home), runInHomeParent(moved.home, true, move)]),
          ),
        ]
      : []),
    ...(uid === undefined
      ? []
      : [runIfUserOwnsHome(moved, runInHomeParent(moved.home, false, changeFileOwners(moved, uid)))]),
    ...[uid, gid, comment, home, shell].flatMap((value, i) =>
      value === undefined ? [] : [setField("passwd", user.name, i + 3, value)],
    ),
  ]);
}

function deleteUser(user: User, removesHome: boolean, database: AccountDatabase): Script {
  const { name, gid } = user;
  const userGroup = database.groups.get(name);
  const isOnlyMember =
    userGroup?.gid === gid &&
    userGroup.members.every((member) => member === name) &&
    findUsersByPrimaryGroup(database, gid).length === 1;
  return lines([
    ...(removesHome ? [removeHome(user)] : []),
    ...database.groupsOf(name).map((group) => setMember(group, name, false)),
    removeEntry("shadow", name),
    removeEntry("passwd", name),
    ...(isOnlyMember ? [deleteGroup(name)] : []),
  ]);
}

export const accountFileTools: AccountScriptBuilder = {
  prologue,
  homeBase: script`/home`,
  addUser,
  changeUser,
  deleteUser,
  setPassword: (name, field) => lines([setField("shadow", name, 2, field), setMustChange(name, false)]),
  setLocked: (name, isLocked) =>
    editAccountFile(
      "shadow",
      name,
      isLocked ? "!" : "",
      '$1 == name { sub(/^!+/, "", $2); $2 = value $2 } { print }',
    ),
  setExpiry: (name, day) => setField("shadow", name, 8, day ?? ""),
  setAgeing: (name, field, days) =>
    setField("shadow", name, 4 + ageingFields.indexOf(field), days < 0 ? "" : days),
  setMustChange,
  setMember,
  addGroup: (name, gid, isSystem) =>
    gid === undefined
      ? lines([chooseIds(isSystem), addGroup(name, script`"$c3x_gid"`)])
      : addGroup(name, gid),
  changeGroupId: (group, gid, database) =>
    lines([
      ...findUsersByPrimaryGroup(database, group.gid).map(({ name }) => setField("passwd", name, 4, gid)),
      setField("group", group.name, 3, gid),
    ]),
  deleteGroup,
};
