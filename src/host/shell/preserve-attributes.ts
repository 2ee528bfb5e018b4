/**
 * @module Copies the ACL and extended attributes of a file to its replacement or backup, and verifies the result.
 *
 * Exit statuses are not enough. uutils' `cp --attributes-only` changes `/proc/self/fd/N` itself instead of the open file, and the
 * `ls` of uutils and BusyBox does not mark files that have an ACL.
 */
import type { PutRequest } from "./put-request.ts";
import { lines, raw, type Script, script } from "./script.ts";

/**
 * `c3x_copy_acl FILE [closed]` gives FILE the ACL of `$name`. If `$name` has none, it removes the ACL that FILE inherited from its
 * directory. With `closed` the mask stays empty until the caller sets the mode.
 *
 * GNU cp treats an ACL as part of the mode. It is the fallback for hosts without getfacl(1), and for NFSv4 ACLs.
 */
const copyAcl = raw(`c3x_print_acl() { getfacl -cpnEs -- "$@" 2>/dev/null; }
c3x_has_acl() { case $(LC_ALL=C exec ls -ldL -- "$@") in ??????????+* | *'
'??????????+*) ;; *) return 1 ;; esac; }
c3x_require_trusted_acl() {
  [ -z "$c3x_shared" ] || ! c3x_is_trusted "\${old_owner%:*}" ||
    refuse 'it has an access control list, and may be another file that somebody moved to there: others can write to its directory. Remove the list with setfacl -b'
}
c3x_copy_acl() {
  acl=unknown
  if command -v getfacl >/dev/null 2>&1 && acl=$(c3x_print_acl "$name" "$1") && [ -n "$acl" ]; then
    acl=$(c3x_print_acl "$name") || return
    if [ -z "$acl" ]; then setfacl -b -- "$1"; else
      c3x_require_trusted_acl
      [ $# = 1 ] || acl="\${acl%mask::*}mask::---
other::---"
      printf '%s\\n' "$acl" | setfacl --set-file=- -- "$1"
    fi && [ "$(c3x_print_acl "$1")" = "$acl" ]
  elif ! c3x_has_acl "$name" "$1"; then :
  elif c3x_has_acl "$name"; then
    c3x_require_trusted_acl
    cp --attributes-only --preserve=mode -- "$name" "$1" 2>/dev/null && { [ -z "$acl" ] || c3x_has_acl "$1"; }
  else
    acl=$(mktemp) && cp --attributes-only --preserve=mode -- "$acl" "$1"
    rm -f -- "$acl"
    ! c3x_has_acl "$1"
  fi
}`);

/** `c3x_print_xattrs FILE [PATTERN]` prints extended attributes without the file's name. It prints none without getfattr(1). */
const listXattrs = raw(`c3x_print_xattrs() {
  x=$(getfattr -d -m "\${2:-^(user|trusted)[.]|^security[.]capability}" -e hex -- "$1" 2>/dev/null) || :
  printf '%s\\n' "\${x#*
}"
}`);

/**
 * `c3x_copy_xattrs` copies the extended attributes of `$name` to `$temp`. It uses names, so the directory must not be shared.
 * Attributes that the system maintains, such as SELinux labels and IMA hashes, are not compared. Without getfattr(1), only the
 * error messages of cp can show a loss.
 */
const copyXattrs = raw(`${listXattrs.text}
c3x_same_xattrs() { [ "$(c3x_print_xattrs "$name")" = "$(c3x_print_xattrs "$temp")" ]; }
c3x_copy_xattrs() {
  failure=$(LC_ALL=C exec cp --attributes-only --preserve=xattr -- "$name" "$temp" 2>&1)
  if command -v getfattr >/dev/null 2>&1; then
    [ -z "$failure" ] && c3x_same_xattrs && return
    { echo "# file: $held"; c3x_print_xattrs "$name" -; } | setfattr --restore=- 2>/dev/null
    c3x_same_xattrs
  else
    case $failure in *'not supported'*) ;; *"attribute '"[ut]* | *"'security.capability'"* | *'(os error'*) return 1 ;; esac
  fi
}`);

/** The definitions that the other exports need. They use `refuse` and the variables of `put-script.ts`. */
export const preserveFunctions: Script = lines([
  raw(`c3x_refuse_loss() { refuse "its $1 cannot be preserved, so it was not changed. $2"; }`),
  copyAcl,
  copyXattrs,
]);

/**
 * Defines `c3x_clone_file FROM TO`: `cp -p`, which also copies the ACL and extended attributes, and fails if the attributes of the copy
 * differ. It needs no other definitions and uses names, so it is only for directories of the system.
 */
export const cloneFile: Script = raw(`${listXattrs.text}
c3x_list_attributes() { stat -Lc '%a %u %g' -- "$1" || :; getfacl -cpnE -- "$1" || :; c3x_print_xattrs "$1"; } 2>/dev/null
c3x_clone_file() {
  cp -p -- "$1" "$2" || return
  cp --attributes-only --preserve=xattr -- "$1" "$2" 2>/dev/null ||
    { echo "# file: $2"; c3x_print_xattrs "$1" -; } | setfattr --restore=- 2>/dev/null || :
  getfacl -cpnE -- "$1" 2>/dev/null | setfacl --set-file=- -- "$2" 2>/dev/null || :
  [ "$(c3x_list_attributes "$1")" = "$(c3x_list_attributes "$2")" ] ||
    { echo "$1 was not changed, because its mode, owner, ACL or extended attributes cannot be preserved" >&2; return 1; }
}`);

const aclLost = raw("c3x_refuse_loss 'access control list' 'Install the package acl, or remove the list'");

/**
 * Copies the attributes to the temporary file. Run it after chown, which clears capabilities, and before chmod, so that the mode
 * limits the ACL. Extended attributes are not copied in a shared directory, where another user may have chosen them.
 * Elsewhere the file is addressed by its name, because the `ls` of uutils cannot see an ACL through `/proc/self/fd`.
 */
export const copyAttributes: Script = script`[ -z "$old" ] || [ -n "$c3x_shared" ] || c3x_copy_xattrs ||
  c3x_refuse_loss 'extended attributes' 'Set become = true, or remove them with setfattr -x'
if [ -n "$c3x_shared" ]; then new=$held; else new=$temp; fi
[ -z "$like_owner" ] || c3x_copy_acl "$new" closed || ${aclLost}`;

/**
 * Removes the ACL that a new file has inherited in a user's directory, unless the file is for that user. The user chooses the default
 * ACL, and the group bits of a mode such as 0640 would unmask its entries. Run it after chown and before chmod.
 */
export function dropInheritedAcl({ mode, owner }: PutRequest): Script {
  if (owner === undefined || mode === undefined || (mode & 0o070) === 0 || (mode & 0o004) !== 0)
    return raw("");
  return script`if c3x_is_trusted "$c3x_owner"; then user=\${c3x_writer_uid#'*'}; else user=$c3x_owner; fi
[ -n "$like_owner" ] || [ -z "$user" ] || [ "$(c3x_exec_stat %u -L "$held")" = "$user" ] ||
  (name=/dev/null; c3x_copy_acl "$held") || refuse "the default ACL of another user's directory cannot be removed from it"`;
}

/**
 * Gives a backup the ACL of the original. Without it, the mask would become the permissions of the owning group.
 *
 * @param args the arguments of `c3x_copy_acl`
 */
export const copyAclToBackup = (args: Script): Script =>
  script`( c3x_copy_acl ${args} || ${aclLost} ) || { status=$?; rm -f -- "$kept"; exit $status; }`;

/** Fails unless the temporary file has the expected mode, and the old owner and group where the request sets none. */
export function verifyModeAndOwner({ mode, owner, group }: PutRequest): Script {
  const expectSame = (what: string, actual: string, expected: string) =>
    raw(
      `[ "${actual}" = "${expected}" ] || c3x_refuse_loss ${what} "The new file got ${actual} instead of ${expected}"`,
    );
  return script`if [ -n "$like_owner" ]; then
  set -- $(c3x_exec_stat "%u %g $c3x_f_perms" -L "$held") ${mode === undefined ? raw('"$like_mode"') : mode.toString(8)}
  [ $# = 4 ] && [ $((0$3)) = $((0$4)) ] || c3x_refuse_loss mode "The new file got $3 instead of $4"
  ${owner === undefined ? expectSame("owner", "$1", "${like_owner%:*}") : raw("")}
  ${group === undefined ? expectSame("group", "$2", "${like_owner#*:}") : raw("")}
fi`;
}
