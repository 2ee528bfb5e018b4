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
# It also prints "der:HEX PATH" for each certificate of a DER file, and "empty: PATH" for a file with only white space.
c3x_print_certificates() {
  c3x_has awk || { c3x_section certificates-failed; return; }
  c3x_section certificates
  # A file without a size is not opened, because reading one in /proc can block. BusyBox skips "-exec +" in parentheses.
  # shellcheck disable=SC2016 # awk expands the variables.
  LC_ALL=C timeout 60 find -L "$@" -maxdepth 0 -type f -size 0 -exec awk '
BEGIN {
  for (i = 1; i < ARGC; i++) {
    gsub(/\n/, " ", ARGV[i])
    print "empty:", ARGV[i]
  }
}' {} + -o -type f -size -2049 -exec awk '
function decode(hex,    position, value) {
  for (position = 1; position <= length(hex); position++)
    value = value * 16 + index("123456789abcdef", substr(hex, position, 1))
  return value
}
# A certificate is a sequence in a sequence that begins with a version or a serial number (RFC 5280), unlike any format for keys.
function print_der(file, path,    command, row, hex, digits, size) {
  gsub("\047", "\047\"\047\"\047", file)
  command = "od -An -v -tx1 -N 65536 <\047" file "\047"
  while ((command | getline row) > 0) hex = hex row
  close(command)
  gsub(/ /, "", hex)
  while (hex ~ /^30(81..|82....)30([0-7].|81..|82....)(a0030201|02)/) {
    digits = 2 * substr(hex, 4, 1)
    size = 4 + digits + 2 * decode(substr(hex, 5, digits))
    if (size > length(hex)) return
    print "der:" substr(hex, 1, size), path
    hex = substr(hex, size + 1)
  }
}
BEGIN {
  for (i = 1; i < ARGC; i++) {
    path = ARGV[i]
    gsub(/\n/, " ", path)
    inside = 0
    start = ""
    while ((status = (getline line < ARGV[i])) > 0) {
      if (start == "" && line ~ /[^ \t\r]/) start = substr(line, 1, 2)
      if (inside) gsub(/[ \t\r]/, "", line)
      if (inside && line ~ "^[A-Za-z0-9+/=]*$") { block = block line; continue }
      if (inside) print (line ~ /^-----ENDCERTIFICATE-----/ ? block : "-"), path
      inside = line ~ /-----BEGIN ?CERTIFICATE-----[ \t\r]*$/
      block = ""
    }
    if (inside || status < 0) print "-", path
    else if (start == "") print "empty:", path
    close(ARGV[i])
    if (start == "0\201" || start == "0\202") print_der(ARGV[i], path)
  }
}' {} +
  # find exits with 1 if a file is missing.
  [ $? -le 1 ] || c3x_section certificates-failed
}
