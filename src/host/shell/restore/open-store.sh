# Finds the directory that restore-store.sh describes. Needs private-directories.sh.

# c3x_open_store HANDLER [y]
# Sets $c3x_store to the directory of a handler. With "y", it creates the directory. Fails if there is none.
c3x_open_store() {
  umask 077
  c3x_find_private_dirs restore
  c3x_store=
  # Concurrent steps of a user other than root may each have created a parent directory.
  for c3x_store in $c3x_private_dirs; do
    c3x_store=$c3x_store/$1
    [ ! -d "$c3x_store" ] || return 0
  done
  [ -n "${2-}" ] || return
  [ -n "$c3x_store" ] || c3x_store=$(mktemp -d /var/tmp/conn3x-restore.XXXXXX)/$1 || return
  mkdir -p "$c3x_store"
}
