# Keeps the old versions of the files that notify a handler, until that handler succeeds (rule C24).
# Needs open-store.sh, snapshot.sh and replay-journal.sh.
#
# Each handler has a directory with an append-only journal. A save only adds a record, so its cost does not depend on
# earlier saves. replay-journal.sh describes the records, and derives the status of each file from them.
#   journal               The IDs of the records, in order.
#   ID.record             One record.
#   ID/N/NAME             The copies that a save has made of the files in one directory.
#   ID/N.directories      The identity, owner, mode and path of each directory that leads to them.
#   ID/N.parent           The identity of the only directory to which they may return, if it has kept a user from them.
#   STATE.STEP.FROM.TO    The marker of a step, which lists its records. restore-markers.ts describes the name.
#   STEP.paths            The paths that the step has saved.
#   STEP.removal          The removal of an edit, from which Conn3x can repeat it.
# These files describe the whole directory:
#   started  The actions that may have run since the service was last known to be healthy: "restart" or "reload".
#   kept     Exists if the old versions may no longer suit the host.
#   restored The paths to which a restore has written an old version that may hold a secret. Reads treat them as private.
#   hold     The directory of a timer, which restores network or firewall files if the run ends before the handler.
#   created  The directories that a restore has created again, each with its identity.
#   undo     A store of its own, with the new versions that the last restore has replaced.
#
# Two configurations can have handlers with the same name. $c3x_owned lists the steps and revisions of the current one.
# $c3x_request is a random prefix for the IDs of new records.
# shellcheck disable=SC2030,SC2031 # c3x_hand_over runs in a subshell, so that its caller keeps $c3x_store.

# The type and mode, the owner, the group, the size and the modification time of a file, followed by its name.
c3x_f_fingerprint='%f %u %g %s %y %n'
c3x_nl='
'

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

# c3x_is_own MARKER
# Succeeds if a marker exists and belongs to the current configuration, or has no revision that could identify it. Sets
# $c3x_step to its STEP.
c3x_is_own() {
  [ -f "$1" ] || return
  set -- "${1#"$c3x_store"/*.}"
  c3x_step=${1%%.*}
  set -- "${1#*.}"
  case " $c3x_owned passed " in *" $c3x_step "* | *" ${1%.*} "* | *" ${1#*.} "*) ;; *) [ "$1" = none.gone ] ;; esac
}

# c3x_find_own_markers
# Sets $c3x_markers to the paths of the current configuration's markers, and $c3x_foreign to those of the others.
c3x_find_own_markers() {
  c3x_markers="" c3x_foreign=
  for c3x_x in "$c3x_store"/*.*.*.*; do
    if c3x_is_own "$c3x_x"; then c3x_markers=$c3x_markers$c3x_x$c3x_nl
    elif [ -f "$c3x_x" ]; then c3x_foreign=$c3x_foreign$c3x_x$c3x_nl; fi
  done
}

# c3x_mark_saved STEP FROM MODE
# Gives a step's marker the state "saved", and sets $c3x_own to its path. MODE is that of c3x_add_step.
c3x_mark_saved() {
  c3x_own=$c3x_store/saved.$1.$2.none
  if c3x_find_marker "$1"; then c3x_own=$c3x_store/saved.${c3x_marker#"$c3x_store"/*.}; else c3x_marker=; fi
  [ "${3%-edit}" != remove ] || c3x_own=${c3x_own%.*}.gone
  [ "${c3x_marker:-$c3x_own}" = "$c3x_own" ] || mv -f "$c3x_marker" "$c3x_own"
}

# c3x_begin_record TYPE
# Starts a record, and sets $c3x_record to its path without the extension.
c3x_begin_record() {
  c3x_record=$c3x_store/$c3x_request
  while [ -e "$c3x_record.record" ]; do c3x_record=${c3x_record}0; done
  echo "$1" >"$c3x_record.record" && c3x_link_record "$c3x_store/journal"
}

# c3x_link_record FILE
# Adds the current record to the journal or a marker. The first newline ends a line that a full disk has cut short.
c3x_link_record() { printf '\n%s\n' "${c3x_record##*/}" >>"$1"; }

# c3x_end_record LIST...
# Completes the current record with the paths in some files, and their current fingerprints.
c3x_end_record() {
  {
    echo files
    # A single path needs only one process.
    if [ $# = 1 ] && { IFS= read -r c3x_path && ! read -r c3x_x; } <"$1"; then
      printf '%s\n' "$c3x_path"
      [ ! -e "$c3x_path" ] && [ ! -L "$c3x_path" ] || stat -c "$c3x_f_fingerprint" -- "$c3x_path"
    else
      cat "$@" && cat "$@" | c3x_print_fingerprints
    fi && echo end
  } >>"$c3x_record.record"
}

# c3x_print_fingerprints
# Prints the fingerprint of each path on standard input that exists. It opens no file, so it needs no safe walk.
c3x_print_fingerprints() {
  tr '\n' '\0' | xargs -0r stat -c "$c3x_f_fingerprint" -- 2>/dev/null
  # 123 means that a path is missing.
  [ $? -le 123 ]
}

# c3x_for_each_directory FUNCTION
# Reads lines of the form [KEY][=FINGERPRINT]PATH, in which KEY has no slash. For adjacent lines with the same key and
# directory, it calls FUNCTION KEY DIRECTORY ./NAME..., with their fingerprints in $c3x_expected. It stops at a failure.
# Descriptor 8 must be the request's standard output, on which it reports its progress (see slow-command-signal.ts).
c3x_for_each_directory() {
  c3x_group="" c3x_names="" c3x_expected="" c3x_count=0
  while IFS= read -r c3x_line; do
    c3x_prefix=${c3x_line%%/*}
    c3x_path=${c3x_line#"$c3x_prefix"}
    c3x_next=${c3x_prefix%%=*}${c3x_path%/*}
    # The limit keeps the arguments of one command below 128 KiB (execve(2)).
    [ "$c3x_next" = "$c3x_group" ] && [ "$c3x_count" -lt 500 ] || c3x_call_for_group "$1" || return
    c3x_path=./${c3x_line##*/}$c3x_nl
    c3x_group=$c3x_next c3x_names=$c3x_names$c3x_path c3x_count=$((c3x_count + 1))
    case $c3x_prefix in *=*) c3x_expected="$c3x_expected${c3x_prefix#*=} $c3x_path" ;; esac
  done
  c3x_call_for_group "$1"
}

# c3x_call_for_group FUNCTION
# Passes the lines that c3x_for_each_directory has collected to FUNCTION.
c3x_call_for_group() {
  [ "$c3x_count" -gt 0 ] || return 0
  set -- "$1" "${c3x_group%%/*}"
  c3x_with_lines "$c3x_names" "$1" "$2" "${c3x_group#"$2"}" </dev/null || return
  ! command -v conn3x_slow >/dev/null || conn3x_slow >&8
  c3x_names="" c3x_expected="" c3x_count=0
}

# c3x_with_lines TEXT COMMAND...
# Runs COMMAND with the lines of TEXT as further arguments.
c3x_with_lines() {
  c3x_lines=$1 IFS=$c3x_nl
  shift
  set -f
  # shellcheck disable=SC2086 # Word splitting is intended.
  set -- "$@" $c3x_lines
  set +f
  unset IFS
  "$@"
}

# c3x_begin_save
# Starts to save files. c3x_add_step names them, and c3x_end_save copies them.
c3x_begin_save() {
  c3x_written="" c3x_total=0
  c3x_begin_record save && true >"$c3x_record.paths"
}

# c3x_add_step STEP FROM MODE SECRECY [PATH]...
# Adds the files that a step is about to change to the current save.
#   MODE     "write" or "remove". It is "edit" or "remove-edit" if the step keeps the rest of a file, which may then include
#            someone else's change.
#   SECRECY  "public" if the step has put no secret into the old versions, and otherwise "secret".
c3x_add_step() {
  c3x_mark_saved "$1" "$2" "$3" && c3x_link_record "$c3x_own" || return
  echo "step $1 ${3#remove-} $4" >>"$c3x_record.record" || return
  c3x_written="$c3x_written $c3x_own" c3x_step=$1
  shift 4
  [ $# -gt 0 ] || return 0
  c3x_total=$((c3x_total + $#))
  for c3x_x in "$c3x_record.record" "$c3x_record.paths" "$c3x_store/$c3x_step.paths"; do printf '%s\n' "$@" >>"$c3x_x" || return; done
}

# c3x_end_save
# Copies the files of the current save, and flushes what it has written to disk.
c3x_end_save() {
  c3x_copies=0 c3x_cp_version=
  if [ "$c3x_total" -le 1 ]; then (c3x_for_each_directory c3x_copy_files) <"$c3x_record.paths"
  else LC_ALL=C sort -u "$c3x_record.paths" | c3x_for_each_directory c3x_copy_files
  fi 8>&1 && c3x_end_record "$c3x_record.paths" || return
  if [ "$c3x_total" -gt 100 ]; then sync -f "$c3x_store" || sync
  else
    # shellcheck disable=SC2086 # Word splitting is intended.
    find "$c3x_record" "$c3x_record.record" "$c3x_store/journal" $c3x_written ! -type l -exec sync "$c3x_store" {} +
  fi 2>/dev/null || :
}

# c3x_copy_files KEY DIRECTORY ./NAME...
# Copies those of the names that are files or links. An unsafe directory is skipped, because the step refuses it too.
c3x_copy_files() {
  c3x_directory=$2 c3x_names=
  shift 2
  for c3x_x; do
    [ ! -f "$c3x_directory/$c3x_x" ] && [ ! -L "$c3x_directory/$c3x_x" ] || c3x_names=$c3x_names$c3x_x$c3x_nl
  done
  [ -n "$c3x_names" ] && c3x_cd "$c3x_directory" "${1#./}" || return 0
  c3x_copies=$((c3x_copies + 1))
  set -- "$c3x_record/$c3x_copies"
  mkdir -p "$1" && c3x_print_ancestors "$c3x_directory" >"$1.directories" && c3x_save_parent "$1" || return
  printf 'copies %s %s/\n%s' "$c3x_copies" "$c3x_directory" "$c3x_names" >>"$c3x_record.record" || return
  c3x_with_lines "$c3x_names" c3x_copy_names "$1"
}

# c3x_copy_names DESTINATION ./NAME...
# Copies files and links from the working directory. A user who can modify it could swap in a link to any file. GNU cp
# opens a file with O_NOFOLLOW and compares its inode, whereas the others need c3x_copy_entry for each file.
c3x_copy_names() {
  c3x_destination=$1
  shift
  [ -z "$c3x_shared" ] || [ $# = 1 ] || c3x_cp_version=${c3x_cp_version:-$(exec cp --version 2>&1)}
  case $c3x_shared:$#:$c3x_cp_version in
    y:1:*) ;;
    :* | *GNU*) cp -a -- "$@" "$c3x_destination/"; return ;;
  esac
  for c3x_name; do
    c3x_name=${c3x_name#./}
    c3x_copy_entry "$c3x_destination/$c3x_name" || c3x_report_unsafe "$c3x_directory/$c3x_name" || return
  done
}

# c3x_print_ancestors DIRECTORY
# Prints the identity, owner, mode and path of a directory and its ancestors, from the top. A slash ends each path.
c3x_print_ancestors() {
  set -- "$1/"
  while [ "$1" != / ]; do set -- "${1%/*/}/" "$@"; done
  stat -c '%i:%W:%u %u:%g %a %n' -- "$@"
}

# c3x_abort_save
# Reports the directory of a failed save, deletes its copies, and fails. The shell's own commands report a full disk as an
# I/O error, so a program writes once more to show the cause.
c3x_abort_save() {
  if [ -n "$c3x_record" ]; then
    dd if=/dev/zero of="$c3x_record.record" bs=64k count=1 2>&1 | sed '/^[0-9]/d' >&2
    rm -rf "$c3x_record" "$c3x_record".*
  fi
  c3x_remove_unused_store
  c3x_x=${c3x_store%/*}
  echo "The old versions could not be saved in ${c3x_x:-/var/tmp}." >&2
  return 1
}

# c3x_finish_steps [STEP STATE FROM TO]...
# Records the new versions of the files of some steps, and the revisions that the steps get. The state "reverted" applies
# only if the files are as the restore left them, and is then printed with STEP. FROM completes a marker that a
# delivering step has written.
c3x_finish_steps() {
  c3x_lists=
  while [ $# -gt 0 ]; do
    if c3x_find_marker "$1"; then
      c3x_add_to_finish "$1" || return
      c3x_new_state=$2
      if [ "$2" = reverted ]; then c3x_is_as_restored "$c3x_marker" && echo "reverted $1" || c3x_new_state=saved; fi
      case $c3x_marker in *.none.none) c3x_from=$3 ;; esac
      c3x_own=$c3x_store/$c3x_new_state.$1.$c3x_from.$4
      [ "$c3x_own" = "$c3x_marker" ] || mv -f "$c3x_marker" "$c3x_own" || return
    fi
    shift 4
  done
  c3x_end_finish
}

# c3x_leave_step STEP
# Records the versions that a step has left because it has failed or is removed. Its marker stays, unless no file has changed.
c3x_leave_step() {
  c3x_find_marker "$1" || return 0
  c3x_lists=
  # The marker of a step that could not save is deleted even if the disk is still full.
  c3x_add_to_finish "$1" && c3x_end_finish
  c3x_x=$(c3x_replay paths "$c3x_marker") || return
  [ -n "$c3x_x" ] || { rm -f "$c3x_marker" "$c3x_store/$1".* && c3x_remove_unused_store; }
}

# c3x_add_to_finish STEP
# Adds the files of the step with $c3x_marker to a "finish" record. $c3x_lists must be empty before the first step.
c3x_add_to_finish() {
  [ -s "$c3x_store/$1.paths" ] || return 0
  [ -n "$c3x_lists" ] || c3x_begin_record finish || return
  c3x_lists="$c3x_lists $c3x_store/$1.paths"
  c3x_link_record "$c3x_marker"
}

# c3x_end_finish
# Completes the record of c3x_add_to_finish, if there is one.
# shellcheck disable=SC2086 # Word splitting is intended.
c3x_end_finish() { [ -z "$c3x_lists" ] || c3x_end_record $c3x_lists; }

# c3x_is_as_restored MARKER
# Succeeds if the files of a step have been restored, and have not changed since.
c3x_is_as_restored() { case ${1##*/} in saved.*) false ;; *) ! c3x_list_files "$1" | grep -qv '^restored ' ;; esac; }

# c3x_delete_records LIST...
# Deletes the records that the journal or some markers list, with their copies.
c3x_delete_records() { sed -n "s|^..*|$c3x_store/& $c3x_store/&.record $c3x_store/&.paths $c3x_store/&.path|p" "$@" | xargs rm -rf; }

# c3x_remove_unused_store
# Deletes the journal if no marker is left, and then the directory if it is empty. Always succeeds.
c3x_remove_unused_store() {
  for c3x_x in "$c3x_store"/*.*.*.*; do [ ! -e "$c3x_x" ] || return 0; done
  [ ! -e "$c3x_store/journal" ] || { c3x_delete_records "$c3x_store/journal" && rm -f "$c3x_store/journal"; }
  rmdir "$c3x_store" "${c3x_store%/*}" 2>/dev/null || :
}

# c3x_end_hold
# Cancels the timer that would restore the files.
c3x_end_hold() { [ ! -d "$c3x_store/hold" ] || rm -rf "$c3x_store/hold"; }

# c3x_print_changed
# Prints "changed" and the path of each saved file.
c3x_print_changed() {
  c3x_find_own_markers
  c3x_replay saved "$c3x_markers" | sed 's/^/changed /'
}

# c3x_hand_over HANDLER
# Appends the journal to that of another handler, and moves the records there. Their markers get the FROM "passed".
c3x_hand_over() (
  c3x_source=$c3x_store
  for c3x_old in "$c3x_source"/saved.*; do
    c3x_store=$c3x_source
    c3x_is_own "$c3x_old" || continue
    case $c3x_old in *.gone) c3x_x="remove" ;; *) c3x_x="write" ;; esac
    c3x_open_store "$1" y && c3x_mark_saved "$c3x_step" passed "$c3x_x" && cat "$c3x_old" >>"$c3x_own" || exit
    [ ! -e "$c3x_source/$c3x_step.paths" ] || cat "$c3x_source/$c3x_step.paths" >>"$c3x_store/$c3x_step.paths" || exit
    [ ! -e "$c3x_source/$c3x_step.removal" ] || mv -f "$c3x_source/$c3x_step.removal" "$c3x_store" || exit
    while read -r c3x_id; do
      # Several steps can share a record, and both handlers can have an entry of the same name.
      if [ -z "$c3x_id" ] || [ -e "$c3x_store/$c3x_id.record" ] || [ -e "$c3x_store/$c3x_id.path" ]; then continue; fi
      for c3x_x in "$c3x_source/$c3x_id" "$c3x_source/$c3x_id".*; do
        [ ! -e "$c3x_x" ] && [ ! -L "$c3x_x" ] || mv -f "$c3x_x" "$c3x_store" || exit
      done
    done <"$c3x_old"
    c3x_successor=$c3x_store
  done
  for c3x_x in ${c3x_successor:+journal started}; do
    [ ! -e "$c3x_source/$c3x_x" ] || cat "$c3x_source/$c3x_x" >>"$c3x_successor/$c3x_x" || exit
  done
)

# c3x_discard_store
# Deletes the directory, apart from the old versions and the removals of other configurations. The lists of records go
# first, so that a kill cannot leave a record without its copies.
c3x_discard_store() {
  c3x_find_own_markers
  case $c3x_foreign in
    '') c3x_x= ;;
    *.gone"$c3x_nl"*) c3x_x=y ;;
    *) c3x_x=$(c3x_replay saved "$c3x_foreign") || return ;;
  esac
  if [ -z "$c3x_x" ]; then
    rm -f "$c3x_store/journal" "$c3x_store"/*.path && rm -rf "$c3x_store" && { rmdir "${c3x_store%/*}" 2>/dev/null || :; }
    return
  fi
  for c3x_marker in $c3x_markers; do
    c3x_is_own "$c3x_marker" && mv -f "$c3x_marker" "$c3x_store/discarded" && c3x_delete_records "$c3x_store/discarded" || return
    rm -rf "$c3x_store/discarded" "$c3x_store/undo" "$c3x_store/$c3x_step".*
  done
}
