# Prints the sections for the checks of "conn3x health". Needs sections.sh.

# c3x_print_failed_units INIT_SYSTEM
# Prints the section "failed-units", whose lines begin with a name. It is missing if the init system gives no list.
c3x_print_failed_units() {
  case $1 in
    systemd) c3x_units=$(systemctl list-units --state=failed --plain --no-legend --full) || return ;;
    # rc-status exits with 1 if no service has crashed.
    openrc) c3x_units=$(rc-status --crashed) || [ $? = 1 ] || return ;;
    *) return ;;
  esac
  c3x_section failed-units "$c3x_units"
}

# c3x_print_deleted_code
# Prints the section "deleted-code" with the control groups of each process that runs a deleted program or library, except
# for those in containers. The section "maps" shows that memory maps can be read.
c3x_print_deleted_code() {
  grep -q . /proc/1/maps || return
  c3x_section maps
  grep -lE '^[^ ]+ ..x[^/]* /(usr|opt|s?bin|lib[^/]*)/.* \(deleted\)$' /proc/[0-9]*/maps | while read -r c3x_maps; do
    # A service with a private mount namespace still has the host's process IDs.
    grep -q '^NSpid:.*[0-9][[:space:]][0-9]' "${c3x_maps%/*}/status" || c3x_show_as deleted-code "${c3x_maps%/*}/cgroup"
  done
}

# c3x_print_usage MOUNT_POINT
# Prints the section "usage MOUNT_POINT" with the total, free and available blocks, and the total and free inodes.
c3x_print_usage() {
  c3x_section "usage $1"
  timeout 10 stat -f -c '%b %f %a %c %d' "$1"
}

# c3x_print_certificates PATH...
# Prints "BASE64 PATH" for each PEM certificate in the regular files of at most 1 MiB, and "- PATH" for an unreadable file or an
# unfinished certificate. A block is only printed after its end marker, and any other marker cancels it, so a key cannot be printed.
c3x_print_certificates() {
  c3x_has awk || { c3x_section certificates-failed; return; }
  c3x_section certificates
  # shellcheck disable=SC2016 # awk expands the variables.
  LC_ALL=C timeout 60 find -L "$@" -maxdepth 0 -type f -size +0 -size -2049 -exec awk '
BEGIN {
  for (i = 1; i < ARGC; i++) {
    path = ARGV[i]
    gsub(/\n/, " ", path)
    inside = 0
    while ((status = (getline line < ARGV[i])) > 0) {
      if (inside) gsub(/[ \t\r]/, "", line)
      if (inside && line ~ "^[A-Za-z0-9+/=]*$") { block = block line; continue }
      if (inside) print (line ~ /^-----ENDCERTIFICATE-----/ ? block : "-"), path
      inside = line ~ /-----BEGIN ?CERTIFICATE-----[ \t\r]*$/
      block = ""
    }
    if (inside || status < 0) print "-", path
    close(ARGV[i])
  }
}' {} +
  # find exits with 1 if a file is missing.
  [ $? -le 1 ] || c3x_section certificates-failed
}
