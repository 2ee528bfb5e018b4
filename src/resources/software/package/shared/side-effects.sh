# Checks the package manager's dry-run result in $c3x_list for unwanted side effects. The caller must define
# "c3x_may_go NAME", which succeeds if that package may be removed, and "c3x_may_come NAME" for an installation.

# c3x_list_affected EFFECT [IS_ALLOWED]
# Prints ", NAME" for each package that the dry run lists with EFFECT, such as "remove". It omits the packages for
# which the function IS_ALLOWED succeeds.
c3x_list_affected() {
  printf '%s\n' "$c3x_list" | while IFS='	' read -r c3x_does c3x_name c3x_rest; do
    [ "$c3x_does" = "$1" ] || continue
    ! "${2:-false}" "$c3x_name" || continue
    printf ', %s' "$c3x_name"
  done
}

# c3x_check_side_effects
# Prints an error and returns 86 if the dry run would remove or install a package without permission or change a held package.
# Also stores the names of the packages that it would remove in $c3x_removes.
c3x_check_side_effects() {
  c3x_removes=$(c3x_list_affected remove)
  c3x_more=$(c3x_list_affected remove c3x_may_go)
  c3x_new=$(c3x_list_affected install c3x_may_come)
  c3x_held=$(c3x_list_affected held)
  if [ -n "$c3x_more" ]; then
    echo "nothing was changed: this would also remove ${c3x_more#, }, which the plan did not show or the configuration does not allow" >&2
    return 86
  fi
  if [ -n "$c3x_new" ]; then
    echo "nothing was changed: this would also install ${c3x_new#, }, which the plan did not show, to satisfy a dependency of another package. Remove that package first, or plan again to review the installation" >&2
    return 86
  fi
  if [ -n "$c3x_held" ]; then
    echo "nothing was changed: this would also change ${c3x_held#, }, which is held on the host" >&2
    return 86
  fi
}
