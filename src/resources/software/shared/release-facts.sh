# Prints the state of an application's releases, for release-records.ts to parse. Needs sections.sh, report-location.sh and
# release-records.sh.

# c3x_refuse REASON
# Reports that the releases cannot be read, and ends the query.
c3x_refuse() { c3x_section unreadable "$1"; c3x_section cause "$c3x_cause"; exit; }

# c3x_releases PATH VERSION [SHARED_PATH...]
# Prints the records of all releases in PATH, and the status of each SHARED_PATH in the release VERSION.
c3x_releases() (
  base=$1 version=$2
  shift 2
  c3x_cd "$base/releases"
  case $? in
    1) c3x_refuse "$c3x_reason" ;;
    2) c3x_report_location "$base/releases"; exit ;;
  esac
  if [ -e "./$version" ] || [ -L "./$version" ]; then c3x_section occupied; fi
  c3x_enter_records "$base" n || exit 0
  [ ! -f healthy ] || c3x_show_as healthy healthy
  [ ! -f migrated ] || c3x_show_as migrated migrated
  cd -P .. || exit
  c3x_read_current "$base"
  c3x_section current "$c3x_current"
  for file in .conn3x/*.release; do
    [ -f "$file" ] || continue
    name=${file#*/} name=${name%.release} record=
    if [ -d "./$name" ] && ! [ -L "./$name" ]; then read -r record <"$file"; fi
    c3x_section release "$name $record"
    [ -f ".conn3x/$name.undeleted" ] || continue
    c3x_section postponed "$name"
    [ ! -d "./$name" ] || c3x_section undeleted "$name"
  done
  for name do
    # shellcheck disable=SC3013 # The -ef test works in dash, bash and BusyBox, and is part of POSIX.1-2024.
    if [ "./$version/$name" -ef "$base/shared/$name" ]; then :
    elif [ -L "./$version/$name" ] || ! [ -e "./$version/$name" ]; then c3x_section unlinked "$name"
    else c3x_section unshared "$name"; fi
  done
)
