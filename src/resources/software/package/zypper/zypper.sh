# Functions for zypper. Needs c3x_try (retry-while-locked.ts).

export LC_ALL=C
unset LANGUAGE

# c3x_zypper ARGUMENT...
# Runs zypper non-interactively and stores the output in $c3x_out.
c3x_zypper() { c3x_try zypper --non-interactive --quiet "$@"; }

# c3x_dry_run ARGUMENT...
# Runs a zypper command whose arguments include --dry-run, and prints the result in the format of Transaction.simulate
# in package-manager.ts. Fails with zypper's explanation if dependencies cannot be resolved. During a plan, it neither takes
# the lock nor writes a log.
c3x_dry_run() {
  [ -z "$c3x_plans" ] || export ZYPP_LOGFILE=/dev/null ZYPP_READONLY_HACK=1
  c3x_try zypper --xmlout --non-interactive --no-refresh "$@" || return
  unset ZYPP_READONLY_HACK
  case "$c3x_out" in *'<description>Problem'*)
    printf '%s\n' "$c3x_out" | sed -n -e 's/<description>//' -e '/Problem:/,/<.description>/{/<.description>/d;p;}' >&2
    return 1 ;;
  esac
  printf '%s\n' "$c3x_out" | awk -v m="$(uname -m)" '
function value(key) { return match($0, " " key "=\"[^\"]*") ? substr($0, RSTART + length(key) + 3, RLENGTH - length(key) - 3) : "" }
/^<to-/ { s = $0; next }
/^<.to-/ { s = ""; next }
s != "" && /^<solvable type="package"/ {
  n = value("name"); a = value("arch"); v = value("edition"); o = value("edition-old")
  if (a != "noarch" && a != m) n = n ":" a
  if (s ~ /remove/) print "remove\t" n "\t" v
  else if (o != "" && o != v) print "change\t" n "\t" o "\t" v
  else if (s ~ /install/ && s !~ /reinstall/) print "install\t" n "\t" v
}'
}
