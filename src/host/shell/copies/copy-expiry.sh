# Deletes copies. Needs copy-store.sh, and the maximum age in $c3x_copy_minutes.

# c3x_delete_copy FILE
# Deletes the copy FILE, which is STORE/ID. A directory outside the store is deleted with its last copy.
c3x_delete_copy() {
  [ ! -L "$1" ] || (c3x_enter_copy "$1" && rm -f "./${1##*/}" && c3x_copy_left=${PWD##*/} && cd -P .. && rmdir "./$c3x_copy_left")
  rm -f "$1.info" "$1"
}

# c3x_expire_copies
# Deletes the copies that are too old, including those that a killed script has left incomplete.
c3x_expire_copies() {
  c3x_find_copy_stores
  for c3x_copy_expiring in $c3x_private_dirs; do
    [ -d "$c3x_copy_expiring" ] || continue
    # shellcheck disable=SC2044 # The paths contain no spaces.
    for c3x_copy_old in $(find "$c3x_copy_expiring/" -name '????????T??????Z-*' -mmin +"$c3x_copy_minutes"); do
      c3x_delete_copy "${c3x_copy_old%.info}"
    done
  done
}
