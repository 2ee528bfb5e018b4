# Checks the side effects of a simulated change, which $c3x_list holds. The caller defines c3x_may_go NAME, which succeeds if
# the package may be removed.

# c3x_list_affected EFFECT all|other
# Prints ", NAME" for each package to which the dry run applies EFFECT, such as "remove". With "other", packages whose
# removal is allowed are skipped.
c3x_list_affected() {
  printf '%s\n' "$c3x_list" | while IFS='	' read -r c3x_does c3x_name c3x_rest; do
    [ "$c3x_does" = "$1" ] || continue
    [ "$2" = all ] || ! c3x_may_go "$c3x_name" || continue
    printf ', %s' "$c3x_name"
  done
}

# c3x_check_side_effects
# Returns 86 with a message if the change would remove a package that must stay, or change a held one. Sets $c3x_removes, which
# is empty unless the change removes other packages.
c3x_check_side_effects() {
  c3x_removes=$(c3x_list_affected remove all)
  c3x_more=$(c3x_list_affected remove other)
  c3x_held=$(c3x_list_affected held all)
  if [ -n "$c3x_more" ]; then
    echo "nothing was changed: this would also remove ${c3x_more#, }, which the plan did not show or the configuration does not allow" >&2
    return 86
  fi
  if [ -n "$c3x_held" ]; then
    echo "nothing was changed: this would also change ${c3x_held#, }, which is held on the host" >&2
    return 86
  fi
}
