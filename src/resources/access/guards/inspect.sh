# Definitions for the scripts that inspect guarded objects. Needs c3x_section, connection.sh and sshd-settings.sh.
# $c3x_login_name must be the name of the login user.
PATH=$PATH:/usr/sbin:/sbin

# c3x_read_account
# Sets $c3x_uid, $c3x_gid, $c3x_home and $c3x_shell from the login user's account. They are empty if it does not exist.
c3x_read_account() {
  c3x_entry=$(getent passwd "$c3x_login_name" 2>/dev/null || grep "^$c3x_login_name:" /etc/passwd)
  set -f
  IFS=:
  # shellcheck disable=SC2086 # Each field of the entry is an argument.
  set -- $c3x_entry
  unset IFS
  set +f
  c3x_uid=${3-} c3x_gid=${4-} c3x_home=${6-} c3x_shell=${7-}
}

# c3x_probe_login
# Sets $c3x_can_switch to "y" if c3x_as_login can use the login user's privileges. Call c3x_read_account first.
c3x_probe_login() {
  c3x_can_switch=y
  c3x_as_login true 2>/dev/null || c3x_can_switch=
}

# c3x_as_login COMMAND...
# Runs COMMAND with the login user's privileges, or with the current ones if that is not possible. COMMAND cannot gain
# privileges, because a rehearsal contains sudo rules that the user has not been granted yet.
c3x_as_login() {
  [ -n "${c3x_can_switch+set}" ] || c3x_probe_login
  if [ -n "$c3x_can_switch" ]; then
    setpriv --no-new-privs --reuid "$c3x_uid" --regid "$c3x_gid" --init-groups "$@"
  else "$@"; fi
}

# c3x_find_sshd
# Prints "y" if sshd is running or is started on demand. The host may use another SSH server, such as Dropbear.
c3x_find_sshd() {
  if [ -s /run/sshd.pid ] || systemctl is-active --quiet ssh.service sshd.service ssh.socket sshd.socket 2>/dev/null; then echo y; fi
}

# c3x_dump_sshd
# Prints the settings that sshd applies to a connection like the current one, or nothing if sshd cannot report them.
c3x_dump_sshd() {
  # shellcheck disable=SC2086,SC2154 # connection.sh sets the variable. Without it, addresses from RFC 5737 are used.
  set -- ${connection:-192.0.2.1 0 192.0.2.2 22}
  c3x_print_sshd_settings -C "user=$c3x_login_name,host=$1,addr=$1,laddr=$3,lport=$4"
}

# c3x_list_key_files
# Prints the login user's authorized keys files, one per line. The defaults are those of sshd_config(5). Call
# c3x_read_account first.
c3x_list_key_files() {
  c3x_dump_sshd | c3x_h=${c3x_home%/} c3x_u=$c3x_login_name c3x_n=$c3x_uid awk '
    function expand(path,  out, at, token) {
      if (path == "none") return
      if (path !~ /^(\/|%h)/) path = "%h/" path
      while ((at = index(path, "%")) > 0) {
        token = substr(path, at + 1, 1)
        out = out substr(path, 1, at - 1) (token == "h" ? ENVIRON["c3x_h"] : token == "u" ? ENVIRON["c3x_u"] : token == "U" ? ENVIRON["c3x_n"] : "%")
        path = substr(path, at + 2)
      }
      print out path
    }
    $1 == "authorizedkeysfile" { found = 1; for (i = 2; i <= NF; i++) expand($i) }
    END { if (!found) { expand(".ssh/authorized_keys"); expand(".ssh/authorized_keys2") } }'
}

# c3x_print_settings SECTION FILE...
# Prints the lines of the readable files that are neither comments nor empty.
c3x_print_settings() {
  c3x_section "$1"
  shift
  for c3x_file do
    shift
    [ ! -f "$c3x_file" ] || set -- "$@" "$c3x_file"
  done
  [ $# -eq 0 ] || grep -Ehv '^[[:space:]]*(#|$)' "$@" 2>/dev/null
}

# c3x_print_checksums SECTION FILE...
# Prints the checksums of the files that the login user can read. A change to any section makes the apply test a new login.
c3x_print_checksums() {
  c3x_section "$1"
  shift
  for c3x_file do
    shift
    [ ! -f "$c3x_file" ] || set -- "$@" "$c3x_file"
  done
  [ $# -eq 0 ] || c3x_as_login cksum "$@" 2>/dev/null </dev/null
}

# c3x_list_includes KEYWORD BASE DEPTH FILE...
# Prints the files and directories that the files include, following nested includes DEPTH times. KEYWORD is an extended
# regular expression for the directive in lower case. Relative names are resolved against the directory BASE.
c3x_list_includes() (
  c3x_keyword=$1 c3x_base=$2 c3x_depth=$3
  shift 3
  for c3x_file do [ ! -f "$c3x_file" ] || cat -- "$c3x_file"; done 2>/dev/null </dev/null | awk -v keyword="^($c3x_keyword)\$" '
    { gsub(/["=]/, " ") }
    tolower($1) ~ keyword { for (i = 2; i <= NF && $i !~ /^#/; i++) print $i }' |
    while IFS= read -r c3x_name; do
      case $c3x_name in /*) ;; *) c3x_name=$c3x_base/$c3x_name ;; esac
      c3x_fixed=${c3x_name%%[*?[]*}
      if [ "$c3x_fixed" = "$c3x_name" ]; then printf '%s\n' "$c3x_name"; else printf '%s\n' "${c3x_fixed%/*}"; fi
      # shellcheck disable=SC2086 # The name may be a pattern.
      [ "$c3x_depth" -eq 0 ] || c3x_list_includes "$c3x_keyword" "$c3x_base" $((c3x_depth - 1)) $c3x_name $c3x_name/*
    done
)

# c3x_print_targets PATH...
# Prints the target of each symbolic link that is at one of the paths or directly below it.
c3x_print_targets() {
  for c3x_top do
    for c3x_link in "$c3x_top" "$c3x_top"/*; do [ ! -L "$c3x_link" ] || readlink -f -- "$c3x_link"; done
  done
}

# c3x_guard
# Prints each path on standard input, its resolved form and the output of c3x_print_targets.
c3x_guard() {
  while IFS= read -r c3x_path; do
    printf '%s\n' "$c3x_path"
    readlink -f -- "$c3x_path"
    c3x_print_targets "$c3x_path"
  done
}
