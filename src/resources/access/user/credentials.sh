# Reads the means by which users can log in. Needs c3x_section and key-patterns.sh.

# c3x_print_key_counts NAME UID HOME
# Prints the section "keys NAME" (COUNT PATH) for each key file that has keys. The files are OpenSSH's defaults and those of
# AuthorizedKeysFile. The user controls them, so the search in each file has a time limit.
# shellcheck disable=SC2154 # key-patterns.sh sets the variables.
c3x_print_key_counts() {
  c3x_read_key_patterns "$1"
  c3x_searched=:
  for c3x_pattern in .ssh/authorized_keys .ssh/authorized_keys2 $c3x_patterns; do
    c3x_expand_key_pattern "$c3x_pattern" "$@" || continue
    case $c3x_searched in *":$c3x_expanded:"*) continue ;; esac
    c3x_searched=$c3x_searched$c3x_expanded:
    if [ ! -f "$c3x_expanded" ] || [ ! -s "$c3x_expanded" ]; then continue; fi
    # Only a successful search without a match shows that there is no key.
    c3x_count=$(exec timeout 5 grep -cs '^[[:space:]]*[^#[:space:]]' "$c3x_expanded" </dev/null)
    [ $? = 1 ] || c3x_section "keys $1" "${c3x_count:-?} $c3x_expanded"
  done
}

# c3x_print_credentials NAME...
# Prints the sections "keys NAME", "password NAME", "locked NAME" and "expiry NAME" for each user, as far as they apply.
c3x_print_credentials() {
  c3x_names=" $* "
  { cat /etc/passwd; echo; getent passwd "$@" 2>/dev/null; } | {
    set -f
    while IFS=: read -r name _ uid _ _ home _; do
      case $c3x_names in *" $name "*) ;; *) continue ;; esac
      case ${c3x_done-} in *" $name "*) continue ;; esac
      c3x_done="${c3x_done-} $name "
      c3x_print_key_counts "$name" "$uid" "$home"
    done
  }
  [ -r /etc/shadow ] || return 0
  while IFS=: read -r name hash _ _ _ _ _ expiry _ || [ -n "$name" ]; do
    case $c3x_names in *" $name "*) ;; *) continue ;; esac
    case $hash in '!'*) c3x_section "locked $name" ;; '*'*) ;; *) c3x_section "password $name" ;; esac
    c3x_section "expiry $name" "$expiry"
  done </etc/shadow
}
