/**
 * @module Refuses a home directory that another user may have prepared. Files such as `.profile` and `.ssh/authorized_keys` in
 * it decide who can act as the account.
 */
import { type Script, script } from "../../script/script.ts";
import { walk } from "../../script/walk/go.ts";
import { simplePath } from "../paths/settings.ts";

const reason =
  "is not accepted as a home: other users can create or replace it, or add files such as .profile to it. Choose a path in a directory that only root can write to. If you trust those users, create the home in an earlier step and set allow_shared_home = true.";

/**
 * Returns a script that fails unless only root and the account decide which directory is at `home`. The home need not exist.
 * It may belong to a third user if root placed it, but must not be world-writable.
 *
 * @param uid of the account, if it is known
 */
export const requirePrivateHome = (home: string, uid: number | undefined): Script => script`( set +e
${walk}
c3x_refuse() { printf '%s %s\n' ${home} "$1" >&2; exit 1; }
c3x_is_private() { [ -z "$c3x_hands" ] || [ "$c3x_hands" = ${String(uid ?? "")} ]; }
c3x_go ${simplePath(home)}
case $? in
  0) c3x_is_private || { [ $((0x$(c3x_stat "$c3x_hex" .) & 2)) -eq 0 ] && c3x_chain "\${PWD%/*}" .. && c3x_is_private; } ;;
  2) c3x_enter "$c3x_reached" && c3x_is_private ;;
  *) c3x_refuse "$c3x_why" ;;
esac || c3x_refuse ${reason}
) || exit`;
