# Keeps the old versions of the files that notify a handler, until that handler succeeds (rule C24).
# Needs private-directories.sh and snapshot.sh.
#
# Each handler has a directory. For each file, it contains an entry with these parts:
#   ENTRY, ENTRY.saved  The copy, as written by c3x_save_entry.
#   ENTRY.before        The fingerprint of the old version.
#   ENTRY.after         The fingerprint of the new version. It is missing while a step is changing the file.
#   ENTRY.directories   The identity, owner, mode and path of each ancestor.
#   ENTRY.secret        Exists if the old version may hold a secret.
#   ENTRY.path          The path. It is written last, so an entry without it is incomplete.
# A restore leaves only ENTRY.restored, which holds the path, and ENTRY.before.
# Each step has a marker named STATE.STEP.FROM.TO, which lists its entries. restore-markers.ts describes the name.
# The removal of an edit also has the file STEP.removal, from which Conn3x can repeat it.
# These files describe the whole directory:
#   started  The actions that may have run since the service was last known to be healthy: "restart" or "reload".
#   kept     Exists if the old versions may no longer suit the host.
#   restored The paths to which a restore has written an old version that may hold a secret. Reads treat them as private.
#   hold     The directory of a timer, which restores network or firewall files if the run ends before the handler.
#   created  The directories that a restore has created again, each with its identity.
#
# Two configurations can have handlers with the same name. $c3x_owned lists the steps and revisions of the current one.
# shellcheck disable=SC2030,SC2031 # c3x_hand_over runs in a subshell, so that its caller keeps $c3x_store.

# A user may have moved a directory of root to a saved path, so only a file with the fingerprint $c3x_now is deleted.
c3x_discard() { [ "$(c3x_stat_fingerprint "$1")" = "$c3x_now" ] && rm -f -- "$1"; }

# Prints the type and mode, the owner, the group, the size and the modification time of a file.
c3x_stat_fingerprint() { stat -c '%f %u %g %s %y' "$1"; }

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
  if [ -L "./$c3x_name" ] || [ -f "./$c3x_name" ]; then c3x_stat_fingerprint "./$c3x_name"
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

# c3x_find_removal MARKER
# Sets $c3x_removal to the path of a marker's STEP.removal. Fails if there is none.
c3x_find_removal() {
  c3x_removal=${1%.*.*}
  c3x_removal=${1%/*}/${c3x_removal##*.}.removal
  [ -e "$c3x_removal" ]
}

# c3x_is_own MARKER
# Succeeds if a marker belongs to the current configuration, or has no revision that could identify it.
c3x_is_own() {
  set -- "${1#"$c3x_store"/*.}"
  set -- "${1%%.*}" "${1#*.}"
  case " $c3x_owned passed " in *" $1 "* | *" ${2%.*} "* | *" ${2#*.} "*) ;; *) [ "$2" = none.gone ] ;; esac
}

# c3x_list_own_entries
# Prints the entries of the current configuration's markers.
c3x_list_own_entries() {
  for c3x_marker in "$c3x_store"/*.*.*.*; do [ ! -f "$c3x_marker" ] || ! c3x_is_own "$c3x_marker" || cat "$c3x_marker"; done
}

# c3x_has_entry MARKER SUFFIX
# Succeeds if one of a marker's entries has a part.
c3x_has_entry() {
  while read -r c3x_entry; do [ ! -e "$c3x_store/$c3x_entry.$2" ] || return 0; done <"$1"
  return 1
}

# c3x_save_files STEP FROM MODE [ENTRY PATH]...
# Saves the files that a step is about to change, unless an older version is saved already. MODE is "write", "remove", or
# "edit" or "remove-edit" if the step keeps the rest of a file, which may then include someone else's change.
# $c3x_is_public is "y" if the step has put no secret into the old versions.
c3x_save_files() {
  c3x_own=$c3x_store/saved.$1.$2.none c3x_save_mode=${3#remove-}
  if c3x_find_marker "$1"; then c3x_own=$c3x_store/saved.${c3x_marker#"$c3x_store"/*.}; else c3x_marker=; fi
  [ "${3%-edit}" != remove ] || c3x_own=${c3x_own%.*}.gone
  [ "${c3x_marker:-$c3x_own}" = "$c3x_own" ] || mv -f "$c3x_marker" "$c3x_own" || return
  shift 3
  while [ $# -gt 0 ]; do
    c3x_entry=$c3x_store/$1 c3x_now=$(c3x_print_fingerprint "$2")
    echo "$1" >>"$c3x_own" || return
    # A version that someone has written since, such as a hot-fix, is more likely to work than the saved one.
    if [ "$c3x_save_mode" != edit ] && [ -s "$c3x_entry.after" ] && read -r c3x_x <"$c3x_entry.after"; then
      case $c3x_now in missing | other | *" ${c3x_x#* * * }") ;; *) c3x_is_fingerprint "$c3x_entry.before" || rm -f "$c3x_entry.path" ;; esac
    fi
    if [ -s "$c3x_entry.path" ]; then
      if [ "$c3x_save_mode" != edit ] || c3x_is_fingerprint "$c3x_entry.after" || c3x_is_fingerprint "$c3x_entry.before"; then
        rm -f "$c3x_entry.after"
      fi
    elif [ "$c3x_now" != other ]; then
      [ ! -e "$c3x_entry.before" ] || rm -f "$c3x_entry" "$c3x_entry".*
      [ "$c3x_now" = missing ] || c3x_print_ancestors "$2" >"$c3x_entry.directories" || return
      echo "$c3x_now" >"$c3x_entry.before" && c3x_save_entry "$c3x_entry" "$2" && printf '%s\n' "$2" >"$c3x_entry.path" || return
    fi
    [ "${c3x_is_public-}" = y ] || [ ! -s "$c3x_entry.path" ] || : >"$c3x_entry.secret" || return
    shift 2
  done
  find "$c3x_store" ! -type l -exec sync {} + 2>/dev/null || :
}

# c3x_print_ancestors PATH
# Prints the identity, owner, mode and path of each directory that leads to PATH, from the top. A slash ends each path.
c3x_print_ancestors() {
  set -- "${1%/*}/"
  while [ "$1" != / ]; do set -- "${1%/*/}/" "$@"; done
  stat -c '%i:%W:%u %u:%g %a %n' -- "$@"
}

# c3x_is_same_directory OLD NEW
# Compares two identities. If they have a time of birth, a step may have changed the owner.
c3x_is_same_directory() { case $1 in *:[1-9]*:*) [ "${1%:*}" = "${2%:*}" ] ;; *) [ "$1" = "$2" ] ;; esac; }

# c3x_restore_ancestors ENTRY
# Creates the missing directories of an entry as they were, and makes c3x_restore_entry accept only the last of them. The
# status is 3 if a user may have replaced one. A directory that has kept a user from the file is never created again.
c3x_restore_ancestors() (
  [ -e "$1.directories" ] && [ ! -s "$1.parent" ] || exit 0
  while read -r c3x_old_id c3x_old_owner c3x_old_mode c3x_directory; do
    c3x_directory=${c3x_directory%/} c3x_created=0
    if c3x_cd "$c3x_directory"; then
      c3x_id=$(c3x_print_directory)
      [ -z "$c3x_shared" ] || c3x_is_same_directory "$c3x_old_id" "$c3x_id" ||
        grep -qsxF "$c3x_id $c3x_directory" "$c3x_store/created" || exit 3
    else
      c3x_cd_create "$c3x_directory" && [ "$c3x_created" = 1 ] && [ "$(cd -P .. && c3x_print_directory)" = "$c3x_id" ] || exit 3
      chown -- "$c3x_old_owner" . && chmod -- "$c3x_old_mode" . && c3x_id=$(c3x_print_directory) || exit
      printf '%s %s\n' "$c3x_id" "$c3x_directory" >>"$c3x_store/created"
    fi
  done <"$1.directories"
  echo "$c3x_id" >"$1.parent"
)

# c3x_finish_step STEP [STATE FROM TO]
# Records the new versions of a step's files, and the revision that the step gets. The state "reverted" applies only if
# the files are as the restore left them, and is then printed. FROM completes a marker that a delivering step has written.
# Without STATE, the step has failed or is removed, and its marker stays as it is unless no file has changed.
c3x_finish_step() {
  c3x_find_marker "$1" || return 0
  while read -r c3x_entry; do
    c3x_entry=$c3x_store/$c3x_entry
    if c3x_read_entry "$c3x_entry.restored"; then
      [ "${2-}" != reverted ] || c3x_is_fingerprint "$c3x_entry.before" || set -- "$1" saved "$3" "$4"
    elif [ -e "$c3x_entry.after" ]; then
      [ "${2-}" != reverted ] || set -- "$1" saved "$3" "$4"
    elif c3x_read_entry "$c3x_entry.path"; then
      # The copy of an unchanged file would be out of date if someone else edited the file before the next attempt.
      if c3x_is_fingerprint "$c3x_entry.before"; then rm -f "$c3x_entry.path" "$c3x_entry" "$c3x_entry".*
      else echo "$c3x_now" >"$c3x_entry.after" || return; fi
    fi
  done <"$c3x_marker"
  if [ $# = 1 ]; then
    c3x_has_entry "$c3x_marker" before || { rm -f "$c3x_marker" "$c3x_store/$1.removal" && rmdir "$c3x_store" "${c3x_store%/*}" 2>/dev/null; }
    return 0
  fi
  case $2:${c3x_marker##*/} in reverted:saved.*) set -- "$1" saved "$3" "$4" ;; reverted:*) echo reverted ;; esac
  case $c3x_marker in *.none.none) c3x_from=$3 ;; esac
  c3x_own=$c3x_store/$2.$1.$c3x_from.$4
  [ "$c3x_own" = "$c3x_marker" ] || mv -f "$c3x_marker" "$c3x_own"
}

# c3x_has_copy ENTRY
# Succeeds if the old version of an entry is complete. Without its copy, a restore would delete the file.
c3x_has_copy() { [ -e "$1.saved" ] && { [ -e "$1" ] || [ -L "$1" ] || [ ! -e "$1.directories" ]; }; }

# c3x_end_hold
# Cancels the timer that would restore the files.
c3x_end_hold() { [ ! -d "$c3x_store/hold" ] || rm -rf "$c3x_store/hold"; }

# c3x_restore_files
# Restores the saved files. For each one that differs from its old version, it prints "restored", "returned" (a removal had
# deleted it), "deleted", "foreign" (someone else has changed it), "moved" (its directory has been replaced) or "failed", a
# space and the path. It prints "private" if an old version may hold a secret, and "started" with each started action.
c3x_restore_files() {
  for c3x_entry in $(c3x_list_own_entries); do
    c3x_entry=$c3x_store/$c3x_entry c3x_outcome=restored
    c3x_read_entry "$c3x_entry.path" || continue
    if c3x_is_fingerprint "$c3x_entry.before"; then
      # Either the step never changed the file, or another handler has restored it.
      [ -e "$c3x_entry.after" ] || { rm -f "$c3x_entry.path" "$c3x_entry" "$c3x_entry".*; continue; }
      c3x_mark_restored "${c3x_entry##*/}"
    elif [ -e "$c3x_entry.after" ] && ! c3x_is_fingerprint "$c3x_entry.after"; then printf 'foreign %s\n' "$c3x_path"; continue
    elif [ "$c3x_now" = other ]; then :
    # The markers come first, so that a kill cannot hide a restored change.
    elif c3x_has_copy "$c3x_entry" && c3x_mark_restored "${c3x_entry##*/}" && c3x_restore_ancestors "$c3x_entry" &&
      c3x_restore_entry "$c3x_entry" "$c3x_path"; then
      read -r c3x_old_mode c3x_x <"$c3x_entry.before"
      if [ "$c3x_old_mode" = missing ]; then c3x_outcome=deleted
      elif [ $((0x$c3x_old_mode & 4)) -eq 0 ] || grep -qsxF -- "$c3x_path" "$c3x_store/restored"; then echo private; fi
      printf '%s %s\n' "$c3x_outcome" "$c3x_path"
    # The refusal is final, so that a user cannot try another directory.
    elif [ $? -eq 3 ]; then printf 'moved %s\n' "$c3x_path"; rm -f "$c3x_entry.path" "$c3x_entry" "$c3x_entry".*; continue
    else printf 'failed %s\n' "$c3x_path"; continue; fi
    c3x_reload_units
    mv -f "$c3x_entry.path" "$c3x_entry.restored" && c3x_print_fingerprint "$c3x_path" >"$c3x_entry.before"
    rm -f "$c3x_entry" "$c3x_entry.saved" "$c3x_entry.after" "$c3x_entry.parent" "$c3x_entry.directories"
  done
  c3x_end_hold
  [ ! -e "$c3x_store/started" ] || sed 's/^/started /' "$c3x_store/started"
}

# c3x_print_changed
# Prints "changed" and the path of each saved file.
c3x_print_changed() {
  for c3x_entry in $(c3x_list_own_entries); do
    ! c3x_read_entry "$c3x_store/$c3x_entry.path" || printf 'changed %s\n' "$c3x_path"
  done
}

# c3x_reload_units
# Makes systemd load a change of $c3x_path. It detects only unit files that are newer than those it has loaded.
c3x_reload_units() {
  case $c3x_path in /etc/systemd/system/*) [ ! -d /run/systemd/system ] || systemctl daemon-reload ;; esac
}

# c3x_print_returned
# Prints "returned" or "changed" and the path of each file that a restore has brought back after its removal, and
# "directory" and the path of each directory that was created for such a file. It prints "edit" and the record of each
# edit that has returned.
c3x_print_returned() {
  for c3x_marker in "$c3x_store"/*.*.*.gone; do
    { [ -f "$c3x_marker" ] && c3x_is_own "$c3x_marker"; } || continue
    if c3x_find_removal "$c3x_marker"; then
      case ${c3x_marker##*/} in restored.*) sed 's/^/edit /' "$c3x_removal" ;; esac
      continue
    fi
    while read -r c3x_entry; do
      c3x_entry=$c3x_store/$c3x_entry c3x_now=missing
      { ! c3x_is_fingerprint "$c3x_entry.before" && c3x_read_entry "$c3x_entry.restored" && [ "$c3x_now" != missing ]; } || continue
      if c3x_is_fingerprint "$c3x_entry.before"; then c3x_outcome=returned; else c3x_outcome=changed; fi
      printf '%s %s\n' "$c3x_outcome" "$c3x_path"
    done <"$c3x_marker"
  done
  [ ! -e "$c3x_store/created" ] || sed 's/^[^ ]*/directory/' "$c3x_store/created"
}

# c3x_repeat_removals [ENTRY]...
# Saves and deletes returned files, unless they have changed.
c3x_repeat_removals() {
  for c3x_returned; do
    { c3x_read_entry "$c3x_store/$c3x_returned.restored" && c3x_is_fingerprint "$c3x_store/$c3x_returned.before"; } || continue
    c3x_step=$(cd "$c3x_store" && grep -lx "$c3x_returned" -- *.gone) || continue
    c3x_step=${c3x_step#*.}
    c3x_checked=$c3x_now
    c3x_save_files "${c3x_step%%.*}" none remove "$c3x_returned" "$c3x_path" && [ "$c3x_now" = "$c3x_checked" ] || return
    (c3x_cd_parent "$c3x_path" n && c3x_discard "./$c3x_name") && c3x_reload_units && c3x_finish_step "${c3x_step%%.*}" || return
  done
}

# c3x_save_returned_edits [ENTRY PATH]...
# Saves those of the files to which a removed edit has returned, and prints "saved" for each such edit.
c3x_save_returned_edits() {
  while [ $# -gt 0 ]; do
    for c3x_returned in "$c3x_store"/restored.*.gone; do
      { c3x_find_removal "$c3x_returned" && grep -qsx "$1" "$c3x_returned"; } || continue
      c3x_step=${c3x_removal##*/}
      c3x_save_files "${c3x_step%.*}" none remove-edit "$1" "$2" && echo saved || return
    done
    shift 2
  done
}

# c3x_remove_directories [PATH]...
# Removes the directories that are empty, in the given order.
c3x_remove_directories() {
  for c3x_path; do (c3x_cd_parent "$c3x_path" n && rmdir -- "./$c3x_name") 2>/dev/null || :; done
}

# c3x_hand_over HANDLER
# Moves the old versions to the directory of another handler, unless it has older ones. Their markers get the FROM "passed".
c3x_hand_over() (
  c3x_source=$c3x_store
  for c3x_old in "$c3x_source"/saved.*; do
    c3x_store=$c3x_source c3x_step=${c3x_old#"$c3x_source"/saved.}
    { [ -f "$c3x_old" ] && c3x_is_own "$c3x_old"; } || continue
    case $c3x_old in *.gone) c3x_x="remove" ;; *) c3x_x="write" ;; esac
    c3x_open_store "$1" y && c3x_save_files "${c3x_step%%.*}" passed "$c3x_x" && cat "$c3x_old" >>"$c3x_own" || exit
    ! c3x_find_removal "$c3x_old" || mv -f "$c3x_removal" "$c3x_store" || exit
    while read -r c3x_entry; do
      if [ ! -e "$c3x_source/$c3x_entry.after" ]; then :
      elif [ -e "$c3x_store/$c3x_entry.path" ]; then mv -f "$c3x_source/$c3x_entry.after" "$c3x_store"
      else rm -f "$c3x_store/$c3x_entry"* && mv -f "$c3x_source/$c3x_entry"* "$c3x_store"; fi || exit
    done <"$c3x_old"
    [ ! -e "$c3x_source/started" ] || cat "$c3x_source/started" >>"$c3x_store/started"
  done
)

# c3x_discard_store
# Deletes the directory, apart from the old versions and the removals of other configurations. The paths go first, so that
# a kill cannot leave an entry without its copy.
c3x_discard_store() {
  for c3x_marker in "$c3x_store"/*.*.*.*; do
    { [ -f "$c3x_marker" ] && ! c3x_is_own "$c3x_marker"; } || continue
    case $c3x_marker in *.gone) ;; *) c3x_has_entry "$c3x_marker" path || continue ;; esac
    for c3x_entry in $(c3x_list_own_entries); do rm -f "$c3x_store/$c3x_entry.path" "$c3x_store/$c3x_entry"*; done
    for c3x_x in "$c3x_store"/*.*.*.*; do ! c3x_is_own "$c3x_x" || { c3x_find_removal "$c3x_x"; rm -f "$c3x_x" "$c3x_removal"; }; done
    return 0
  done
  rm -f "$c3x_store"/*.path && rm -rf "$c3x_store" && { rmdir "${c3x_store%/*}" 2>/dev/null || :; }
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
# Records $c3x_path if it may hold a secret, and changes the state of each step that has changed it. Sets $c3x_outcome to "returned" for a removal.
c3x_mark_restored() {
  [ ! -e "$c3x_store/$1.secret" ] || grep -qx missing "$c3x_store/$1.before" || printf '%s\n' "$c3x_path" >>"$c3x_store/restored" || return
  for c3x_marker in "$c3x_store"/*.*.*.*; do
    grep -qsx "$1" "$c3x_marker" || continue
    case $c3x_marker in *.gone) c3x_find_removal "$c3x_marker" || c3x_outcome=returned ;; esac
    case ${c3x_marker##*/} in saved.*) mv -f "$c3x_marker" "$c3x_store/restored.${c3x_marker#"$c3x_store"/saved.}" || return ;; esac
  done
}
