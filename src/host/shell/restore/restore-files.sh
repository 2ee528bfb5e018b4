# Restores the files that restore-store.sh has saved, and repeats the removals that a restore has undone (rule C24).
# The functions need a few processes for each directory, and none for each file.
# shellcheck disable=SC2154,SC2030,SC2031 # restore-store.sh sets the variables, and subshells switch to the undo store.

# c3x_select PATTERN REPLACEMENT
# Prints the sorted, distinct results of a substitution at the start of the lines in $c3x_files. PATTERN is an extended
# regular expression.
c3x_select() { printf '%s\n' "$c3x_files" | LC_ALL=C sed -En "s#^$1#$2#p" | LC_ALL=C sort -u; }

# c3x_read_own_files
# Sets $c3x_markers to the markers of the current configuration, and $c3x_files to the output of c3x_list_files for them.
c3x_read_own_files() { c3x_find_own_markers && c3x_files=$(c3x_list_files "$c3x_markers"); }

# c3x_restore_files
# Restores the saved files. For each one that differs from its old version, it prints "restored", "returned" (a removal had
# deleted it), "deleted", "foreign" (someone else has changed it), "moved" (its directory has been replaced) or "failed", a
# space and the path. It prints "private" if an old version may hold a secret, and "started" with each started action.
c3x_restore_files() {
  c3x_read_own_files || return
  c3x_paths=$(c3x_select '(changed|removed|new) [^/]*' '')
  # A restore that has nothing to do keeps the new versions of the previous one.
  [ -z "$c3x_paths" ] || c3x_save_new_versions 2>/dev/null || rm -rf "$c3x_store/undo"
  c3x_write_old_versions || return
  [ -z "$c3x_paths" ] || (c3x_store=$c3x_store/undo && c3x_finish_steps new saved none none) || rm -rf "$c3x_store/undo"
  c3x_end_hold
  [ ! -e "$c3x_store/started" ] || sed 's/^/started /' "$c3x_store/started"
}

# c3x_save_new_versions
# Saves the files in $c3x_paths to the undo store.
c3x_save_new_versions() (
  c3x_store=$c3x_store/undo
  rm -rf "$c3x_store" && mkdir "$c3x_store" && c3x_begin_save &&
    c3x_with_lines "$c3x_paths" c3x_add_step new none write public && c3x_end_save
)

# c3x_undo_restore
# Brings back the new versions that the last restore has replaced, and saves the old ones again. It prints the same lines
# about files as c3x_restore_files.
c3x_undo_restore() {
  [ -d "$c3x_store/undo" ] || return 0
  c3x_read_own_files && c3x_save_again '(restored) restored\.' write || return
  (c3x_store=$c3x_store/undo c3x_owned=new && c3x_read_own_files && c3x_write_old_versions) || return
  c3x_leave_steps && rm -rf "$c3x_store/undo" || return
  [ ! -e "$c3x_store/created" ] || c3x_with_lines "$(sed 's/^[^ ]* //' "$c3x_store/created" | LC_ALL=C sort -r)" c3x_remove_directories
}

# c3x_save_again PATTERN MODE
# Saves the files in $c3x_files whose lines match PATTERN, which has one group and ends before the step's name. Sets $c3x_steps.
c3x_save_again() {
  c3x_steps=$(c3x_select "$1([^.]*).*" '\2')
  [ -n "$c3x_steps" ] || return 0
  c3x_begin_save || return
  for c3x_again in $c3x_steps; do
    c3x_with_lines "$(c3x_select "$1${c3x_again}[^/]*" '')" c3x_add_step "$c3x_again" none "$2" public || return
  done
  c3x_end_save
}

# c3x_leave_steps
# Records the current versions of the files that c3x_save_again has saved.
c3x_leave_steps() { for c3x_again in $c3x_steps; do c3x_leave_step "$c3x_again" || return; done; }

# c3x_write_old_versions
# Restores the files in $c3x_files, records the result, and prints it.
c3x_write_old_versions() {
  c3x_secrets=$(c3x_select '(changed|removed|undone) [^ ]* secret [^/]*' '')
  [ -z "$c3x_secrets" ] || printf '%s\n' "$c3x_secrets" >>"$c3x_store/restored" || return
  # The markers come first, so that a kill cannot hide a restored change.
  for c3x_x in $(c3x_select '(changed|removed|new|undone) saved\.([^ ]*).*' '\2'); do
    mv -f "$c3x_store/saved.$c3x_x" "$c3x_store/restored.$c3x_x" || return
  done
  { c3x_files=$c3x_files$c3x_nl$(
    c3x_select '(changed|removed) [^ ]* [^ ]* ([^=]*)[^/]*' '\1,\2' | c3x_for_each_directory c3x_restore_directory_files
    c3x_delete_selected new
  ); } 8>&1
  c3x_select '(restored|returned|deleted|moved|failed) /' '\1 /'
  c3x_select 'foreign [^/]*' 'foreign '
  c3x_select '(changed|removed) [^ ]* (secret|private) .*' private
  c3x_reload_units
  c3x_find_own_markers
  # The refusal for a replaced directory is final, so that a user cannot try another one.
  c3x_record_files restore '((restored|returned|deleted) |undone [^/]*)/' && c3x_record_files forget '(moved |unchanged [^/]*)/' || return
  case $c3x_nl$c3x_files in *"${c3x_nl}failed "* | *"${c3x_nl}foreign "*) return 0 ;; esac
  # shellcheck disable=SC2086 # Word splitting is intended.
  [ -z "$c3x_markers" ] || sed -n "s|^..*|$c3x_store/&|p" $c3x_markers | xargs rm -rf
}

# c3x_record_files TYPE PATTERN
# Adds a record to all own markers, with the paths in $c3x_files that begin at the last character of PATTERN.
c3x_record_files() {
  c3x_selected=$(c3x_select "$2" /)
  [ -n "$c3x_selected" ] || return 0
  c3x_begin_record "$1" && printf '%s\n' "$c3x_selected" >"$c3x_record.paths" || return
  for c3x_marker in $c3x_markers; do c3x_link_record "$c3x_marker" || return; done
  c3x_end_record "$c3x_record.paths"
}

# c3x_print_result RESULT DIRECTORY [./NAME]...
# Prints RESULT and the path of each name.
c3x_print_result() {
  c3x_result="$1 $2"
  shift 2
  for c3x_x; do printf '%s\n' "$c3x_result${c3x_x#.}"; done
}

# c3x_restore_directory_files STATUS,KEY DIRECTORY ./NAME...
# Replaces files atomically with their copies, and prints the result for each. Always succeeds.
c3x_restore_directory_files() {
  c3x_key=${1#*,} c3x_target=$2
  case $1 in removed,*) c3x_success=returned ;; *) c3x_success=restored ;; esac
  shift 2
  case $c3x_key in *:*) c3x_source=$c3x_store/${c3x_key%:*}/${c3x_key#*:} ;; *) c3x_source=$c3x_store/$c3x_key ;; esac
  c3x_find_copies failed "$@"
  [ -z "$c3x_names" ] || c3x_with_lines "$c3x_names" c3x_replace_files
  case $? in 0) return ;; 3) c3x_failure=moved ;; *) c3x_failure=failed ;; esac
  c3x_with_lines "$c3x_names" c3x_find_copies "$c3x_success"
  c3x_with_lines "$c3x_names" c3x_print_result "$c3x_failure" "$c3x_target"
}

# c3x_find_copies RESULT ./NAME...
# Sets $c3x_names to the names that have a copy in $c3x_source, and prints RESULT for the others.
c3x_find_copies() {
  c3x_missing=$1 c3x_names=
  shift
  for c3x_name; do
    # An entry of version 0.2 is the copy itself.
    case $c3x_key in *:*) c3x_x=$c3x_source/$c3x_name ;; *) c3x_x=$c3x_source ;; esac
    if [ -f "$c3x_x" ] || [ -L "$c3x_x" ]; then c3x_names=$c3x_names$c3x_name$c3x_nl
    else c3x_print_result "$c3x_missing" "$c3x_target" "$c3x_name"; fi
  done
}

# c3x_replace_files ./NAME...
# Renames the copies from $c3x_source into $c3x_target, and prints the results. The status is 3 if the directory has been replaced.
c3x_replace_files() (
  c3x_enter_same_directory "$1" ||
    { c3x_restore_ancestors "$c3x_source" && c3x_enter_saved_parent "$c3x_source" "$c3x_target/${1#./}"; } || exit
  # Unlike mv, Perl never copies, so it leaves the copies that are on another file system.
  case $c3x_key in *:*) perl -e '$from = shift; rename "$from/$_", $_ for @ARGV' -- "$c3x_source" "$@" 2>/dev/null ;; esac
  c3x_find_copies "$c3x_success" "$@"
  [ -z "$c3x_names" ] || c3x_with_lines "$c3x_names" c3x_stage_files
)

# c3x_stage_files ./NAME...
# Replaces files in the working directory with copies of those in $c3x_source, and prints the results.
c3x_stage_files() (
  c3x_enter_restore_stage "$c3x_target/${1#./}"
  trap 'rm -f -- "$@"; cd -P .. && rmdir "./$c3x_stage"' EXIT
  case $c3x_key in
    *:*) (exec 6<. && cd "$c3x_source" && exec cp -a -- "$@" /proc/self/fd/6/) ;;
    *) cp -a -- "$c3x_source" "$1" ;;
  esac || exit 1
  if [ -z "$c3x_shared" ]; then mv -f -- "$@" ..
  else c3x_with_lines "$(for c3x_x; do printf '%s\n' "$c3x_x" ".$c3x_x"; done)" c3x_rename_shared; fi
  for c3x_name; do
    if [ -e "$c3x_name" ] || [ -L "$c3x_name" ]; then c3x_print_result failed "$c3x_target" "$c3x_name"
    else c3x_print_result "$c3x_success" "$c3x_target" "$c3x_name"; fi
  done
)

# c3x_enter_same_directory ./NAME
# Enters $c3x_target, and succeeds if it is the directory from which $c3x_source was copied. A directory that has kept a
# user from the files is left to c3x_enter_saved_parent.
c3x_enter_same_directory() {
  [ -e "$c3x_source.directories" ] && [ ! -s "$c3x_source.parent" ] || return
  while read -r c3x_id c3x_x; do c3x_old_id=$c3x_id; done <"$c3x_source.directories"
  c3x_cd "$c3x_target" "${1#./}" && [ "$(c3x_print_directory)" = "$c3x_old_id" ]
}

# c3x_delete_selected STATUS
# Deletes the files in $c3x_files that have a status, and prints the result for each.
c3x_delete_selected() { c3x_select "$1 [^=]*" '' | LC_ALL=C sort -t / -k 2 | c3x_for_each_directory c3x_delete_files; }

# c3x_delete_files KEY DIRECTORY ./NAME...
# Deletes files, and prints the result for each. A user may have moved a directory of root to the path, so the files must
# still have the fingerprints in $c3x_expected. Always succeeds.
c3x_delete_files() {
  c3x_target=$2
  shift 2
  if c3x_cd "$c3x_target" "${1#./}" && [ "$(exec stat -c "$c3x_f_fingerprint" -- "$@")$c3x_nl" = "$c3x_expected" ] && rm -f -- "$@"
  then c3x_print_result deleted "$c3x_target" "$@"
  else c3x_print_result failed "$c3x_target" "$@"; fi
}

# c3x_is_same_directory OLD NEW
# Compares two identities. If they have a time of birth, a step may have changed the owner.
c3x_is_same_directory() { case $1 in *:[1-9]*:*) [ "${1%:*}" = "${2%:*}" ] ;; *) [ "$1" = "$2" ] ;; esac; }

# c3x_restore_ancestors COPIES
# Creates the missing directories of some copies as they were, and makes c3x_enter_saved_parent accept only the last of
# them. The status is 3 if a user may have replaced one. A directory that has kept a user from the files is never created again.
c3x_restore_ancestors() {
  [ -e "$1.directories" ] && [ ! -s "$1.parent" ] || return 0
  while read -r c3x_old_id c3x_old_owner c3x_old_mode c3x_directory; do
    c3x_directory=${c3x_directory%/} c3x_created=0
    if c3x_cd "$c3x_directory"; then
      c3x_id=$(c3x_print_directory)
      [ -z "$c3x_shared" ] || c3x_is_same_directory "$c3x_old_id" "$c3x_id" ||
        grep -qsxF "$c3x_id $c3x_directory" "$c3x_store/created" || return 3
    else
      c3x_cd_create "$c3x_directory" && [ "$c3x_created" = 1 ] && [ "$(cd -P .. && c3x_print_directory)" = "$c3x_id" ] || return 3
      chown -- "$c3x_old_owner" . && chmod -- "$c3x_old_mode" . && c3x_id=$(c3x_print_directory) || return
      printf '%s %s\n' "$c3x_id" "$c3x_directory" >>"$c3x_store/created"
    fi
  done <"$1.directories"
  echo "$c3x_id" >"$1.parent"
}

# c3x_reload_units
# Makes systemd load the results in $c3x_files. It detects only unit files that are newer than those it has loaded.
c3x_reload_units() {
  [ -d /run/systemd/system ] || return 0
  [ -z "$(c3x_select '((restored|returned|deleted) |undone [^/]*)/etc/systemd/system/' y)" ] || systemctl daemon-reload
}

# c3x_print_restored STEP
# Prints "restored" and the path of each restored file of a step, or "edited" if the file has changed since.
c3x_print_restored() { ! c3x_find_marker "$1" || c3x_list_files "$c3x_marker" | sed -En 's#^(restored|edited) [^/]*#\1 #p'; }

# c3x_read_returned_files
# Sets $c3x_files to the lines of c3x_list_files for the files that exist again after their removal, and $c3x_edits to the
# markers of the removed edits that have returned.
c3x_read_returned_files() {
  c3x_read_own_files || return
  c3x_edits="" c3x_removals=none
  for c3x_marker in "$c3x_store"/*.*.*.gone; do
    c3x_is_own "$c3x_marker" || continue
    if [ ! -e "$c3x_store/$c3x_step.removal" ]; then c3x_removals="$c3x_removals|$c3x_step"
    else case ${c3x_marker##*/} in restored.*) c3x_edits="$c3x_edits $c3x_marker" ;; esac; fi
  done
  c3x_files=$(c3x_select "(restored|edited) [a-z]*\\.($c3x_removals)\\.[^ ]* (secret|private|public) [^=]*=[^m]" '&')
}

# c3x_print_returned
# Prints "returned" or "changed" and the path of each file that a restore has brought back after its removal, and
# "directory" and the path of each directory that was created for such a file. It prints "edit" and the record of each
# edit that has returned.
c3x_print_returned() {
  c3x_read_returned_files || return
  c3x_select 'restored [^/]*' 'returned '
  c3x_select 'edited [^/]*' 'changed '
  for c3x_marker in $c3x_edits; do c3x_is_own "$c3x_marker" && sed 's/^/edit /' "$c3x_store/$c3x_step.removal"; done
  [ ! -e "$c3x_store/created" ] || sed 's/^[^ ]*/directory/' "$c3x_store/created"
}

# c3x_keep_paths [PATH]...
# Removes the lines about other paths from $c3x_files.
c3x_keep_paths() {
  c3x_files=$(printf '%s\n' "$@" "$c3x_files" | LC_ALL=C awk '/^\// { wanted[$0]; next } substr($0, index($0, "/")) in wanted')
}

# c3x_repeat_removals [PATH]...
# Saves and deletes returned files, unless they have changed.
c3x_repeat_removals() {
  c3x_read_returned_files && c3x_keep_paths "$@" && c3x_save_again '(restored) [a-z]*\.' remove || return
  { c3x_files=$(c3x_delete_selected restored); } 8>&1
  c3x_reload_units && c3x_leave_steps || return
  case $c3x_nl$c3x_files in *"${c3x_nl}failed "*) c3x_select 'failed ' 'Failed to delete ' >&2; return 1 ;; esac
}

# c3x_save_returned_edits [PATH]...
# Saves those of the files to which a removed edit has returned, and prints "saved" if there is one.
c3x_save_returned_edits() {
  c3x_edits=
  for c3x_marker in "$c3x_store"/restored.*.gone; do
    c3x_x=${c3x_marker#"$c3x_store"/restored.}
    [ ! -e "$c3x_store/${c3x_x%%.*}.removal" ] || c3x_edits=$c3x_edits$c3x_marker$c3x_nl
  done
  [ -n "$c3x_edits" ] || return 0
  c3x_files=$(c3x_list_files "$c3x_edits") && c3x_keep_paths "$@" && c3x_save_again '([a-z]*) restored\.' remove-edit || return
  [ -z "$c3x_steps" ] || echo saved
}

# c3x_remove_directories [PATH]...
# Removes the directories that are empty, in the given order.
c3x_remove_directories() {
  for c3x_path; do (c3x_cd_parent "$c3x_path" n && rmdir -- "./$c3x_name") 2>/dev/null || :; done
}
