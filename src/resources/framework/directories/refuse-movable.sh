# A callback for one-by-one.sh that blocks the deletion of directories that an attacker may have moved into the tree.

# c3x_act NAME...
# Each NAME is a non-empty subdirectory that belongs to a trusted user. Succeeds if the working directory also belongs to
# a trusted user and is not group- or world-writable (0x12). Otherwise, it prints an error for each NAME and returns 3.
# The error ends with $c3x_advice.
c3x_act() {
  set -- "$(c3x_stat "$c3x_f_uid_mode" .)" "$@"
  if c3x_is_trusted "${1%% *}" && [ $((0x${1#* } & 0x12)) -eq 0 ]; then return 0; fi
  shift
  for f do
    printf '%s is a non-empty directory of root or the effective user, and another user may have moved it here. Nothing was removed. %s\n' "$c3x_here/${f#./}" "$c3x_advice" >&2
  done
  return 3
}
