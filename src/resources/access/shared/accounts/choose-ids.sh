# Chooses the IDs of a new account so that it does not own a home directory that a deleted account has left behind.

# The directory with a link to each kept home that c3x_choose_ids would not find otherwise.
c3x_kept_homes=/var/lib/conn3x-kept-homes

# c3x_record_home UID HOME
c3x_record_home() {
  case ${2%/*} in /home | /var/lib) return 0 ;; esac
  [ "$(stat -Lc %u -- "$2" 2>/dev/null)" = "$1" ] || return 0
  mkdir -p "$c3x_kept_homes" && ln -sfn -- "$2" "$c3x_kept_homes/$1"
}

# c3x_choose_ids PREFIX HOME UID [if-kept]
# Sets $c3x_uid and $c3x_gid to free IDs in the range of login.defs(5), where PREFIX is "SYS_" for a system account. HOME and UID
# are empty for a group, and UID is empty unless it is configured. $c3x_has_kept is empty if the host's own choice is safe,
# and with "if-kept" no IDs are chosen in that case.
# An account whose own home was kept gets its previous IDs, unless they also own another directory in /home.
c3x_choose_ids() {
  c3x_ids=$(printf '%s\0' /home/* /var/lib/* "$c3x_kept_homes"/* "${2%/*}"/* | xargs -0 stat -Lc '%u %g %n' 2>/dev/null |
    own=$([ -L "$2" ] || printf %s "$2") awk -v range="$1$([ -n "$2" ] && echo U || echo G)ID_" -v uid="$3" -v when="${4-}" '
      function inRange(id) { return id != "" && id + 0 >= min && id + 0 <= max }
      function isKnown(database, id) { return !system("getent " database " " id " >/dev/null 2>&1") }
      function choose(  i, id) {
        for (i = 0; i <= max - min; i++) {
          id = min + (first - min + i) % (max - min + 1)
          if (!(id in uids || id in gids || id in owners || id in groups || isKnown("passwd", id) || isKnown("group", id))) return id
        }
        print "All IDs from " min " to " max " belong to an account or to a kept home directory. Set uid or gid." | "cat >&2"
        exit 1
      }
      function readIds(file, ids,  line, field) {
        while ((getline line <file) > 0) if (split(line, field, ":") > 2) {
          ids[field[3]]
          if (!isSystem && inRange(field[3]) && field[3] + 0 >= first) first = field[3] + 1
        }
      }
      BEGIN {
        isSystem = range ~ /^SYS/; min = isSystem ? 100 : 1000; max = isSystem ? 999 : 60000
        while ((getline <"/etc/login.defs") > 0) if ($1 == range "MIN") min = $2 + 0; else if ($1 == range "MAX") max = $2 + 0
        first = min; readIds("/etc/passwd", uids); readIds("/etc/group", gids)
      }
      {
        owners[$1]; groups[$2]
        if (inRange($1) && !($1 in uids) || inRange($2) && !($2 in gids)) hasKept = "y"
        if (substr($0, length($1 $2) + 3) == ENVIRON["own"]) { ownUid = $1; ownGid = $2 }
        else if ($3 ~ /^\/home\//) { homeOwners[$1]; homeGroups[$2] }
      }
      END {
        if (when == "if-kept" && !hasKept) exit
        if (uid == "") uid = inRange(ownUid) && !(ownUid in uids || ownUid in homeOwners || isKnown("passwd", ownUid)) ? ownUid : choose()
        if (uid == ownUid && inRange(ownGid) && !(ownGid in gids || ownGid in homeGroups || isKnown("group", ownGid))) gid = ownGid
        else gid = uid in gids || uid in groups ? choose() : uid
        print uid, gid, hasKept
      }') || exit
  # shellcheck disable=SC2086 # The value is a list of words.
  set -- $c3x_ids
  # shellcheck disable=SC2034 # The caller reads the variables.
  c3x_uid=${1-} c3x_gid=${2-} c3x_has_kept=${3-}
}
