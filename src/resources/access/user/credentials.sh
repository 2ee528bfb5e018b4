# Reads the means by which a user can log in. Needs c3x_section and sshd-settings.sh.

# c3x_print_credentials NAME HOME
# Prints the sections "keys" (COUNT PATH), "password", "locked" and "expiry", as far as they apply. The key files are OpenSSH's defaults and
# those of AuthorizedKeysFile. The user controls them, so the search in each file has a time limit.
c3x_print_credentials() {
  c3x_user=$1 c3x_home=$2
  set -f
  for c3x_file in .ssh/authorized_keys .ssh/authorized_keys2 $(
    c3x_print_sshd_settings -C "user=$1,host=client.invalid,addr=192.0.2.1" |
      sed -n "/^authorizedkeysfile /{ s/^[^ ]* //; s|%h/||g; s/%u/$1/g; s/%U/$(id -u -- "$1")/g; p; }"
  ); do
    case $c3x_file in /*) ;; *) c3x_file=$c3x_home/$c3x_file ;; esac
    if [ ! -f "$c3x_file" ] || [ ! -s "$c3x_file" ]; then continue; fi
    # Only a successful search without a match shows that there is no key.
    c3x_count=$(timeout 5 grep -cs '^[[:space:]]*[^#[:space:]]' "$c3x_file")
    [ $? = 1 ] || c3x_section keys "${c3x_count:-?} $c3x_file"
  done
  [ -r /etc/shadow ] || return 0
  while IFS=: read -r name hash x x x x x expiry x || [ -n "$name" ]; do
    [ "$name" = "$c3x_user" ] || continue
    case $hash in '!'*) c3x_section locked ;; '*'*) ;; *) c3x_section password ;; esac
    c3x_section expiry "$expiry"
  done </etc/shadow
}
