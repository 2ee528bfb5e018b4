/**
 * @module Rejects a home directory that another user could have tampered with, because files such as `.profile` and
 * `.ssh/authorized_keys` control access to the account. It also refuses to move or delete a home directory that another
 * account uses.
 */
import { normalizeSlashes, type Script, script, type User, walkFunctions } from "../../framework/index.ts";

const reason =
  "is not safe as a home directory, because other users can create or replace it, or add files such as .profile to it. Choose a path in a directory that only root can write to. If you trust those users, create the directory in an earlier step and set allow_shared_home = true.";

/**
 * Returns a script that fails if an untrusted user could create or replace the home directory. The only trusted users
 * are root and the user being managed. An existing directory with a different owner is still accepted if it is not
 * world-writable and only trusted users can modify its parent directories.
 *
 * @param home a path, or a shell expression that expands to a path; the directory does not have to exist yet
 * @param uid the managed user's UID, if it is known
 */
export const requirePrivateHome = (home: string | Script, uid: number | undefined): Script => script`( set +e
${walkFunctions}
c3x_home=${typeof home === "string" ? normalizeSlashes(home) : home}
c3x_refuse() { c3x_print_error "$c3x_home" "$1"; exit 1; }
c3x_is_private() { [ -z "$c3x_writer_uid" ] || [ "$c3x_writer_uid" = ${String(uid ?? "")} ]; }
c3x_cd "$c3x_home"
case $? in
  0) c3x_is_private || { [ $((0x$(c3x_stat "$c3x_f_mode" .) & 2)) -eq 0 ] && c3x_check_ancestors "\${PWD%/*}" .. && c3x_is_private; } ;;
  2) c3x_cd_physical "$c3x_reached" && c3x_is_private ;;
  *) c3x_refuse "$c3x_reason" ;;
esac || c3x_refuse ${reason}
) || exit`;

/**
 * Returns a script that fails if another local account shares the user's home directory or has its home inside it.
 * Moving or deleting the directory would also affect that account's files and SSH keys (deric/puppet-accounts#84). The
 * script rereads /etc/passwd, because an earlier step may have just changed it.
 *
 * @param onlyIfOwned whether to skip the check if the user does not own the directory, in which case it is not moved or
 *   deleted anyway
 */
export const requireUnsharedHome = ({ name, home, uid }: User, onlyIfOwned: boolean): Script =>
  script`if [ -d ${home} ]${onlyIfOwned ? script` && [ "$(stat -c %u ${home})" = ${uid} ]` : script``}; then
  while IFS=: read -r c3x_other x x x x c3x_home x || [ -n "$c3x_other" ]; do
    [ "$c3x_other" != ${name} ] && [ -d "$c3x_home" ] || continue
    case $c3x_home in ${normalizeSlashes(home).replace(/\/$/, "")}/*) ;; *) [ "$c3x_home" -ef ${home} ] || continue ;; esac
    printf '%s %s. %s\n' ${`The home directory ${home} cannot be moved or deleted, because it is or contains the home directory of`} "$c3x_other" \
      'Change that account first, or unset move_home and remove_home.' >&2
    exit 1
  done </etc/passwd
fi`;
