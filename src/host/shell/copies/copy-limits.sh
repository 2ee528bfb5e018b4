# Keeps the store $c3x_copy_store within its size limit. Needs copy-expiry.sh and these variables:
#   c3x_copy_bytes  The maximum total size.
#   c3x_copy_run    The identifier of the run.
#
# The file .used has the identifier of a run and the total size, so that a run which makes many copies lists the store only once.

# c3x_reserve_copy SIZE
# Makes room for SIZE bytes, and fails if that is impossible.
c3x_reserve_copy() {
  c3x_copy_counted=
  read -r c3x_copy_counted c3x_copy_used <"$c3x_copy_store/.used"
  if [ "$c3x_copy_counted" != "$c3x_copy_run" ] || ! [ $((c3x_copy_used + $1)) -le "$c3x_copy_bytes" ]; then
    c3x_evict_copies "$1" || return
  fi
  echo "$c3x_copy_run $((c3x_copy_used + $1))" >"$c3x_copy_store/.used" || :
}

# c3x_read_copy_info INFO
# Sets $c3x_copy_kind and $c3x_copy_length to the reason and the size of a copy.
c3x_read_copy_info() { [ -s "$1" ] && { read -r c3x_x c3x_copy_kind && read -r c3x_x c3x_copy_length; } <"$1"; }

# c3x_evict_copies SIZE
# Deletes the oldest copies until SIZE bytes fit, and sets $c3x_copy_used to the size of the rest. Copies from adoptions stay.
# If they leave too little room, it deletes nothing and fails.
c3x_evict_copies() {
  c3x_copy_used=0 c3x_copy_adopted=0
  for c3x_copy_old in "$c3x_copy_store"/*.info; do
    c3x_read_copy_info "$c3x_copy_old" || continue
    c3x_copy_used=$((c3x_copy_used + c3x_copy_length))
    [ "$c3x_copy_kind" != adoption ] || c3x_copy_adopted=$((c3x_copy_adopted + c3x_copy_length))
  done
  [ $((c3x_copy_adopted + $1)) -le "$c3x_copy_bytes" ] || return
  for c3x_copy_old in "$c3x_copy_store"/*.info; do
    [ $((c3x_copy_used + $1)) -gt "$c3x_copy_bytes" ] || break
    c3x_read_copy_info "$c3x_copy_old" || continue
    [ "$c3x_copy_kind" != adoption ] || continue
    c3x_delete_copy "${c3x_copy_old%.info}"
    c3x_copy_used=$((c3x_copy_used - c3x_copy_length))
  done
}
