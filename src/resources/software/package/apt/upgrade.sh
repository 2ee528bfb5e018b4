# Lists the upgrades of apt, and writes only to the directory $c3x_tmp. Needs apt.sh, skip-blocked.sh and c3x_is_excluded.
# shellcheck disable=SC2154 # The script that includes this file sets c3x_tmp, and c3x_try sets c3x_out.

# c3x_isolate_apt
# Makes c3x_read_only keep apt's caches and logs in $c3x_tmp. The hooks of "apt-get update" are disabled, because they
# write to the host.
c3x_isolate_apt() {
  printf '%s\n' "Dir::Cache::pkgcache \"$c3x_tmp/pkgcache.bin\";" "Dir::Cache::srcpkgcache \"$c3x_tmp/srcpkgcache.bin\";" \
    "Dir::Cache::archives \"$c3x_tmp\";" "Dir::Log \"$c3x_tmp\";" \
    '#clear APT::Update::Pre-Invoke;' '#clear APT::Update::Post-Invoke;' \
    '#clear APT::Update::Post-Invoke-Success;' '#clear APT::Update::Post-Invoke-Stats;' >"$c3x_tmp/apt.conf"
  # shellcheck disable=SC2317 # Other functions call it.
  c3x_read_only() {
    c3x_verb=$1
    shift
    "$c3x_verb" -c "$c3x_tmp/apt.conf" "$@"
  }
}

# c3x_fetch_temporary_lists
# Updates a copy of the package lists, so that only the changes are downloaded. apt downloads as the user _apt, which
# needs access to the directory.
c3x_fetch_temporary_lists() {
  chmod 711 "$c3x_tmp" && mkdir -p "$c3x_tmp/partial" "$c3x_tmp/lists/partial" && chmod 755 "$c3x_tmp/lists" || return
  cp -pP /var/lib/apt/lists/*_* "$c3x_tmp/lists" 2>/dev/null
  printf '%s\n' "Dir::State::lists \"$c3x_tmp/lists\";" >>"$c3x_tmp/apt.conf"
  c3x_try c3x_read_only apt-get -q -o APT::Update::Error-Mode=any update
}

# c3x_simulate_apt ARGUMENT...
# Simulates an apt-get command, and prints the result like c3x_parse_simulation. apt only chooses a downgrade for a pin with
# a priority of 1000 or more.
c3x_simulate_apt() {
  c3x_try c3x_read_only apt-get -s -q -y --allow-downgrades "$@" || return
  printf '%s\n' "$c3x_out" | c3x_parse_simulation
}

# c3x_hold_excluded
# Holds the excluded packages in a copy of dpkg's status file. apt then also keeps back the upgrades that need them.
c3x_hold_excluded() {
  dpkg-query -W -f '${Package} ${Architecture}\n' | while read -r c3x_name c3x_a; do
    if c3x_is_excluded "$c3x_name" || c3x_is_excluded "$c3x_name:$c3x_a"; then echo "$c3x_name"; fi
  done >"$c3x_tmp/excluded"
  [ -s "$c3x_tmp/excluded" ] || return 0
  awk 'NR == FNR { excluded[$1] = 1; next }
/^Package: / { name = $2 }
/^Status: .* installed$/ && name in excluded { $2 = "hold" }
{ print }' "$c3x_tmp/excluded" /var/lib/dpkg/status >"$c3x_tmp/status" || return
  printf '%s\n' "Dir::State::status \"$c3x_tmp/status\";" >>"$c3x_tmp/apt.conf"
}

# c3x_list_security_sources
# Prints the package indexes whose suite, code name or label contains "security", as "apt-cache policy" names them.
c3x_list_security_sources() {
  c3x_read_only apt-cache policy | awk '
$1 ~ /^-?[0-9]+$/ { $1 = ""; source = $0 }
$1 == "release" && tolower($0) ~ /[ ,][anl]=[^,]*security/ { print source }'
}

# c3x_list_security_versions NAME...
# Prints NAME=VERSION for the newest security update of each package, even if another suite has a newer version. The
# version table lists the newest version first. Versions above the candidate are pinned away, and are skipped.
c3x_list_security_versions() {
  c3x_read_only apt-cache -o APT::Get::Always-Include-Phased-Updates=true policy -- "$@" | awk '
NR == FNR { security[$0] = 1; next }
/^[^ ]/ { name = substr($0, 1, length($0) - 1); eligible = done = 0; next }
$1 == "Candidate:" { candidate = $2; next }
$1 == "***" { done = 1 }
/^     [^ ]/ && $2 ~ /^-?[0-9]+$/ { version = $1; priority = $2; if (version == candidate) eligible = 1; next }
{ $1 = "" }
eligible && !done && priority > 0 && $0 in security { print name "=" version; done = 1 }' "$c3x_tmp/security" -
}

# c3x_list_kept_back
# Prints the packages that the simulation in $c3x_out has kept back, except for the held and excluded ones.
c3x_list_kept_back() {
  c3x_kept=$(printf '%s\n' "$c3x_out" | awk '/^[^ ]/ { on = /have been kept back:$/; next } on { for (i = 1; i <= NF; i++) print $i }')
  [ -n "$c3x_kept" ] || return 0
  # BusyBox grep treats an empty pattern file as a match of every line.
  { echo -; c3x_read_only apt-mark showhold; } >"$c3x_tmp/held"
  printf '%s\n' "$c3x_kept" | grep -vxFf "$c3x_tmp/held"
}

# c3x_report_held
# Prints a "blocked" line for each held package that has a security update. It must follow "c3x_simulate_upgrade security".
# shellcheck disable=SC2086 # Names contain no spaces or wildcards.
c3x_report_held() {
  c3x_list=$(c3x_read_only apt-mark showhold) || return
  [ -n "$c3x_list" ] && [ -s "$c3x_tmp/security" ] || return 0
  c3x_list_security_versions $c3x_list | awk -F = '{ print "blocked\t" $1 "\tis held below " $2 }'
}

# c3x_simulate_versions NAME=VERSION...
# Simulates the command with exact versions that the apply runs.
c3x_simulate_versions() { c3x_simulate_apt install -- "$@"; }

# c3x_simulate_upgrade all|security
# Prints the changes of an upgrade, and the packages that cannot be upgraded. Phased updates are left to apt, but a phased
# or broken version must not hide a security update.
# shellcheck disable=SC2086 # Names and versions contain no spaces or wildcards.
c3x_simulate_upgrade() {
  c3x_hold_excluded || return
  if [ "$1" = all ]; then
    c3x_simulate_apt dist-upgrade >"$c3x_tmp/list" || return
    c3x_list=$(awk -F '\t' '$1 == "change" || $1 == "install" { print $2 "=" $NF }' "$c3x_tmp/list")
    # apt also keeps back phased updates, but it can install those by name.
    for c3x_name in $(c3x_list_kept_back); do
      c3x_check_upgrade "$c3x_name" c3x_simulate_apt --no-remove install -- "$c3x_name"
    done
  else
    c3x_list_security_sources >"$c3x_tmp/security"
    [ -s "$c3x_tmp/security" ] || { echo no-security-source; return 0; }
    c3x_simulate_apt -o APT::Get::Always-Include-Phased-Updates=true dist-upgrade >"$c3x_tmp/list" || return
    c3x_list=$(awk -F '\t' '$1 == "change" { print $2 }' "$c3x_tmp/list")
    [ -z "$c3x_list" ] || c3x_list=$(c3x_list_security_versions $c3x_list)
    c3x_kept=$(c3x_list_kept_back)
    for c3x_name in ${c3x_kept:+$(c3x_list_security_versions $c3x_kept)}; do
      c3x_check_upgrade "${c3x_name%%=*}" c3x_simulate_apt --no-remove install -- "$c3x_name" && c3x_list="$c3x_list $c3x_name"
    done
  fi
  # If no package remains, each one has been reported as blocked.
  [ -z "$c3x_list" ] || c3x_skip_blocked c3x_simulate_versions $c3x_list || [ -z "$c3x_upgradable" ]
}
