# Checks whether users and groups exist, and how much disk space is free.

# c3x_check_names DATABASE NAME...
# Prints one of the following lines for each name. DATABASE is "passwd" or "group". Ignore the exit status.
#   y              The name exists.
#   n NAME...      The name does not exist. All local names follow, so that a similar one can be suggested.
#   number [NAME]  The name is numeric. If an account has this ID, its name follows.
# getent(1) is used so that directory services such as LDAP are covered. The local file and id(1) are fallbacks in case
# getent is missing or spells the name differently.
c3x_check_names() {
  d=$1 l=
  shift
  f=$(getent "$d" "$@" 2>/dev/null; cat "/etc/$d" 2>/dev/null)
  for n do
    case "
$f" in
      *"
$n:"*) echo y ;;
      *)
        if [ -n "${n##*[!0-9]*}" ]; then printf '%s\n' "$f" | c3x_print_id_name "$n"
        elif [ "$d" = passwd ] && id -u "$n" >/dev/null 2>&1; then echo y
        else echo "n ${l:=$(cut -d: -f1 "/etc/$d" 2>/dev/null | tr '\n' ' ')}"; fi ;;
    esac
  done
}

# c3x_print_id_name ID
# Reads passwd(5) or group(5) from standard input. Prints "number NAME" for the first entry with this ID, or else "number".
c3x_print_id_name() {
  while IFS=: read -r name x id x; do [ "$id" != "$1" ] || { printf 'number %s\n' "$name"; return; }; done
  echo number
}

# c3x_print_space PATH...
# Runs df(1) on the nearest existing directory of each path. The output is a heading followed by one line per path.
c3x_print_space() {
  for p do
    shift
    while [ -n "$p" ] && ! [ -d "$p" ]; do
      # Move up to the parent directory. Stop if a hand-edited state file supplied a path without a slash.
      case $p in */*) p=${p%/*} ;; *) p= ;; esac
    done
    set -- "$@" "${p:-/}"
  done
  df -Pk -- "$@" 2>/dev/null
}
