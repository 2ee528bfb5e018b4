# Prints the state of an application's releases, for release-records.ts to parse. Needs sections.sh, safety-checks.sh and
# release-current.sh.

# c3x_refuse REASON
# Reports that the releases cannot be read, and ends the query.
c3x_refuse() { c3x_section unreadable "$1"; c3x_section cause "$c3x_cause"; exit; }

# c3x_show_record SECTION NAME
# Prints the record NAME in the working directory as a section, if it is a regular file. Ends the query if it is unsafe to read.
c3x_show_record() {
  c3x_name=$2
  [ -f "./$2" ] && [ ! -L "./$2" ] || return 0
  if [ -z "$c3x_shared" ] && [ -O "./$2" ]; then c3x_show_as "$1" "./$2"; return; fi
  c3x_section "$1"
  c3x_with_open_file c3x_print_open_record || c3x_refuse "has a record that cannot be read safely. Delete $PWD/$2"
}

# c3x_print_open_record
# Prints the file that is open as descriptor 5. Its owner could make it huge, so only its end is read.
c3x_print_open_record() {
  # shellcheck disable=SC2046 # Each field of the output is an argument.
  c3x_is_fd_safe_to read $(c3x_stat_fd) && tail -c 65536 <&5
}

# c3x_show_records
# Prints the records in the working directory.
c3x_show_records() {
  c3x_show_record healthy healthy
  c3x_show_record migrated migrated
  for file in *.release; do
    [ -f "./$file" ] || continue
    name=${file%.release}
    c3x_section release "$name"
    if [ -d "../$name" ] && ! [ -L "../$name" ]; then c3x_show_record "$file" "$file"; fi
    [ -f "./$name.undeleted" ] || continue
    c3x_section postponed "$name"
    [ ! -d "../$name" ] || c3x_section undeleted "$name"
  done
}

# c3x_is_foreign VERSION
# Checks whether VERSION in the working directory is a directory that has files, but no record of its creation.
c3x_is_foreign() {
  [ -n "$1" ] && [ -d "./$1" ] && [ ! -L "./$1" ] && [ ! -e "./.conn3x/$1.release" ] && [ -n "$(ls -A "./$1" 2>/dev/null)" ]
}

# c3x_releases PATH VERSION [SHARED_PATH...]
# Prints the records of all releases in PATH, and the status of each SHARED_PATH in the release VERSION.
c3x_releases() (
  base=$1 version=$2
  shift 2
  if [ -e "$base/releases/$version" ] || [ -L "$base/releases/$version" ]; then c3x_section occupied; fi
  c3x_cd "$base/releases/.conn3x"
  case $? in
    1) c3x_refuse "$c3x_reason" ;;
    2) c3x_cd "$base/releases" || exit 0 ;;
    *) c3x_show_records; cd -P .. || exit ;;
  esac
  c3x_read_current "$base"
  c3x_section current "$c3x_current"
  if c3x_is_foreign "$c3x_current" && [ ! -e "./.conn3x/$c3x_current.adopted" ]; then c3x_section adoptable "$c3x_current"; fi
  if c3x_is_foreign "$version" && [ -e "./.conn3x/$version.adopted" ]; then c3x_section adopted; fi
  for name do
    # shellcheck disable=SC3013 # The -ef test works in dash, bash and BusyBox, and is part of POSIX.1-2024.
    if [ "./$version/$name" -ef "$base/shared/$name" ]; then :
    elif [ -L "./$version/$name" ] || ! [ -e "./$version/$name" ]; then c3x_section unlinked "$name"
    else c3x_section unshared "$name"; fi
  done
)
