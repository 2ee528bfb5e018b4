# Removes an ACL entry from the entries of a tree. Needs edit.sh, safety-checks.sh and one-by-one-held.sh.

# c3x_revoke_acl ENTRY EXTENT FILE...
# Removes ENTRY as c3x_edit_acl does. Removing an entry that grants read access cannot expose a file, so that is always safe. An entry
# that denies it stays on a private object that another user may have moved here. That object is reported, and status 3 is returned
# for a directory or stored in $c3x_status for a file.
c3x_revoke_acl() {
  c3x_revoked=$1 c3x_extent=$2
  shift 2
  [ -z "$c3x_writer_uid" ] || ! c3x_denies_read "$@" || for c3x_file do
    shift
    if ! c3x_denies_read "$c3x_file"; then :
    elif [ "$c3x_file" = . ]; then c3x_is_cwd_safe_to give || { c3x_report_skipped "$PWD"; return 3; }
    elif ! c3x_is_linked_safe_to give "$(c3x_stat "$c3x_f_mode:%u:$c3x_f_links:%g" "$c3x_file")"; then
      c3x_report_skipped "$c3x_here/${c3x_file#./}"
      c3x_status=3
      continue
    fi
    set -- "$@" "$c3x_file"
  done
  c3x_edit_acl "$c3x_revoked" '' "$c3x_extent" "$@"
}

# c3x_denies_read FILE...
# Succeeds if one of the files has the entry $c3x_revoked without read access.
c3x_denies_read() { [ $# -gt 0 ] && getfacl -cpnE -- "$@" | grep -q "^$c3x_revoked:-"; }
