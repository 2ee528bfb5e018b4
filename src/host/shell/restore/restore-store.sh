# Keeps the old versions of the files that notify a handler, until that handler succeeds (rule C24).
# Needs private-directories.sh and snapshot.sh.
#
# Each handler has a directory. For each file, it contains an entry with these parts:
#   ENTRY, ENTRY.saved  The copy, as written by c3x_save_entry.
#   ENTRY.before        The fingerprint of the old version.
#   ENTRY.after         The fingerprint of the new version. It is missing while a step is changing the file.
#   ENTRY.path          The path. It is written last, so an entry without it is incomplete.
# A restore leaves only ENTRY.restored, which holds the path, and ENTRY.before.
# Each step has a marker named STATE.STEP.FROM.TO, which lists its entries. restore-markers.ts describes the name.
# The file "started" exists if the handler's action may have run since the service was last known to be healthy.

# A user may have moved a directory of root to a saved path, so nothing is deleted recursively.
c3x_discard() { rm -f -- "$1"; }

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

# c3x_print_fingerprint PATH
# Prints the type, metadata, size and modification time of a file or link, "missing", or "other". It never opens the file.
c3x_print_fingerprint() (
  c3x_cd_parent "$1" n
  case $? in 0) ;; 2) echo missing; exit ;; *) echo other; exit ;; esac
  if [ -L "./$c3x_name" ] || [ -f "./$c3x_name" ]; then stat -c '%f %u %g %s %y' "./$c3x_name"
  elif [ -e "./$c3x_name" ]; then echo other
  else echo missing; fi
)

# c3x_is_fingerprint FILE
# Succeeds if FILE contains $c3x_now.
c3x_is_fingerprint() { [ -f "$1" ] && read -r c3x_x <"$1" && [ "$c3x_x" = "$c3x_now" ]; }

# c3x_read_entry FILE
# Sets $c3x_path to the path in FILE, and $c3x_now to the current fingerprint of that path. Fails if FILE is missing.
c3x_read_entry() { [ -s "$1" ] && IFS= read -r c3x_path <"$1" && c3x_now=$(c3x_print_fingerprint "$c3x_path"); }

# c3x_find_marker STEP
# Sets $c3x_marker to the path of a step's marker, and $c3x_from to its FROM. Fails if the step has none.
c3x_find_marker() {
  for c3x_marker in "$c3x_store"/*."$1".*.*; do
    c3x_from=${c3x_marker%.*}
    c3x_from=${c3x_from##*.}
    [ -f "$c3x_marker" ]
    return
  done
}

# c3x_save_files STEP FROM EDITS [ENTRY PATH]...
# Saves the files that a step is about to change, unless an older version is saved already. EDITS is "y" if the step keeps
# the rest of a file, which may then include someone else's change.
c3x_save_files() {
  if c3x_find_marker "$1"; then c3x_own=$c3x_store/saved.${c3x_marker#"$c3x_store"/*.}
    [ "$c3x_own" = "$c3x_marker" ] || mv -f "$c3x_marker" "$c3x_own" || return
  else c3x_own=$c3x_store/saved.$1.$2.none; fi
  c3x_edits=$3
  shift 3
  while [ $# -gt 0 ]; do
    c3x_entry=$c3x_store/$1 c3x_now=$(c3x_print_fingerprint "$2")
    echo "$1" >>"$c3x_own" || return
    if [ -s "$c3x_entry.path" ]; then
      if [ "$c3x_edits" != y ] || c3x_is_fingerprint "$c3x_entry.after" || c3x_is_fingerprint "$c3x_entry.before"; then
        rm -f "$c3x_entry.after"
      fi
    elif [ "$c3x_now" != other ]; then
      [ ! -e "$c3x_entry.before" ] || rm -f "$c3x_entry" "$c3x_entry".*
      echo "$c3x_now" >"$c3x_entry.before" && c3x_save_entry "$c3x_entry" "$2" && printf '%s\n' "$2" >"$c3x_entry.path" || return
    fi
    shift 2
  done
  find "$c3x_store" ! -type l -exec sync {} + 2>/dev/null || :
}

# c3x_finish_step STEP [STATE FROM TO]
# Records the new versions of a step's files, and the revision that the step gets. The state "reverted" applies only if
# the files are as the restore left them, and is then printed. FROM completes a marker that a delivering step has written.
# Without STATE, the step has failed, and its marker stays as it is.
c3x_finish_step() {
  c3x_find_marker "$1" || return 0
  while read -r c3x_entry; do
    c3x_entry=$c3x_store/$c3x_entry
    if c3x_read_entry "$c3x_entry.restored"; then
      [ "${2-}" != reverted ] || c3x_is_fingerprint "$c3x_entry.before" || set -- "$1" saved "$3" "$4"
    elif [ ! -e "$c3x_entry.after" ] && c3x_read_entry "$c3x_entry.path"; then
      # The copy of an unchanged file would be out of date if someone else edited the file before the next attempt.
      if c3x_is_fingerprint "$c3x_entry.before"; then rm -f "$c3x_entry.path" "$c3x_entry" "$c3x_entry".*
      else echo "$c3x_now" >"$c3x_entry.after" || return; fi
    fi
  done <"$c3x_marker"
  [ $# -gt 1 ] || return 0
  case $2:${c3x_marker##*/} in reverted:saved.*) set -- "$1" saved "$3" "$4" ;; reverted:*) echo reverted ;; esac
  case $c3x_marker in *.none.none) c3x_from=$3 ;; esac
  c3x_own=$c3x_store/$2.$1.$c3x_from.$4
  [ "$c3x_own" = "$c3x_marker" ] || mv -f "$c3x_marker" "$c3x_own"
}

# c3x_restore_files
# Restores the saved files. For each one that differs from its old version, it prints "restored", "deleted", "foreign"
# (someone else has changed it), "moved" (its directory has been replaced) or "failed", a space and the path. It prints
# "private" if an old version is not world-readable, and "started" if the action may have run.
c3x_restore_files() {
  for c3x_entry in "$c3x_store"/*.path; do
    c3x_read_entry "$c3x_entry" || continue
    c3x_entry=${c3x_entry%.path}
    if c3x_is_fingerprint "$c3x_entry.before"; then :
    elif [ -e "$c3x_entry.after" ] && ! c3x_is_fingerprint "$c3x_entry.after"; then printf 'foreign %s\n' "$c3x_path"; continue
    elif [ "$c3x_now" = other ]; then :
    # The markers come first, so that a kill cannot hide a restored change.
    elif [ -e "$c3x_entry.saved" ] && c3x_mark_restored "${c3x_entry##*/}" && c3x_restore_entry "$c3x_entry" "$c3x_path"; then
      read -r c3x_old_mode c3x_x <"$c3x_entry.before"
      if [ "$c3x_old_mode" = missing ]; then printf 'deleted %s\n' "$c3x_path"; else
        printf 'restored %s\n' "$c3x_path"
        [ $((0x$c3x_old_mode & 4)) -ne 0 ] || echo private
      fi
    elif [ $? -eq 3 ]; then printf 'moved %s\n' "$c3x_path"; continue
    else printf 'failed %s\n' "$c3x_path"; continue; fi
    # systemd detects only unit files that are newer than those it has loaded.
    case $c3x_path in /etc/systemd/system/*) [ ! -d /run/systemd/system ] || systemctl daemon-reload ;; esac
    mv -f "$c3x_entry.path" "$c3x_entry.restored" && c3x_print_fingerprint "$c3x_path" >"$c3x_entry.before"
    rm -f "$c3x_entry" "$c3x_entry.saved" "$c3x_entry.after" "$c3x_entry.parent"
  done
  [ ! -e "$c3x_store/started" ] || echo started
}

# c3x_print_edited STEP
# Prints "edited" for each file of a step that has changed since its restore.
c3x_print_edited() {
  c3x_find_marker "$1" || return 0
  while read -r c3x_entry; do
    ! c3x_read_entry "$c3x_store/$c3x_entry.restored" || c3x_is_fingerprint "$c3x_store/$c3x_entry.before" || echo edited
  done <"$c3x_marker"
}

# c3x_mark_restored ENTRY
# Changes the state of each step that has changed the file of an entry.
c3x_mark_restored() {
  for c3x_marker in "$c3x_store"/saved.*; do
    ! grep -qsx "$1" "$c3x_marker" || mv -f "$c3x_marker" "$c3x_store/restored.${c3x_marker#"$c3x_store"/saved.}" || return
  done
}
