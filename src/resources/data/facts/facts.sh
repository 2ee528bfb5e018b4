# Prints the facts of a host. Each line starts with a tag that identifies its source. Files are read with shell
# builtins where possible. If a file or program is missing, its lines are omitted. Requires the functions that detect
# the package manager and the init system.

# c3x_tag WORD
# Copies standard input to standard output, with WORD before each line.
c3x_tag() { while read -r c3x_line || [ "$c3x_line" ]; do printf '%s %s\n' "$1" "$c3x_line"; done; }

# c3x_tag_file WORD FILE
# Prints FILE with WORD before each line. Fails if FILE is not readable.
c3x_tag_file() { [ -r "$2" ] && c3x_tag "$1" <"$2"; }

# c3x_first_lines FILE...
# Prints one line that contains the first line of each file, each followed by "|". An unreadable file counts as empty.
c3x_first_lines() {
  for c3x_path; do c3x_line=; [ -r "$c3x_path" ] && read -r c3x_line <"$c3x_path"; printf '%s|' "$c3x_line"; done
  echo
}

{
  # Collect operating system facts.
  c3x_tag_file os /etc/os-release || c3x_tag_file os /usr/lib/os-release
  echo "uname $(uname -nrm)"
  echo "fqdn $(hostname -f)"
  c3x_tag_file machine_id /etc/machine-id
  printf 'package_manager '; c3x_manager
  printf 'init_system '; c3x_init
  c3x_tag_file selinux /sys/fs/selinux/enforce
  if [ -L /etc/localtime ]; then echo "timezone $(readlink /etc/localtime)"
  elif [ -e /etc/localtime ]; then c3x_tag_file timezone /etc/timezone
  else echo 'timezone UTC'; fi
  who | c3x_tag who

  # Collect hardware facts.
  echo "cpus $(getconf _NPROCESSORS_ONLN || nproc)"
  grep -E '^(Mem|Swap)Total:' /proc/meminfo
  echo "virtualization $(systemd-detect-virt)"
  d=/sys/class/dmi/id
  printf 'dmi '; c3x_first_lines $d/sys_vendor $d/product_name $d/chassis_asset_tag $d/bios_version
  for d in /sys/block/*; do
    [ -e "$d/device" ] && printf 'disk %s|' "${d##*/}" && c3x_first_lines "$d/size" "$d/queue/rotational" "$d/removable" "$d/device/model"
  done
  sed -n 's|^/|mount /|p' /proc/mounts

  # Collect network facts. "ip -o" prints one line per entry. If ip is not installed, fall back to "hostname -I".
  for d in /sys/class/net/*; do
    [ -e "$d/mtu" ] && printf 'link %s|' "${d##*/}" && c3x_first_lines "$d/address" "$d/mtu" "$d/operstate"
  done
  if command -v ip >/dev/null; then
    ip -o addr show scope global | c3x_tag ip
    { ip -o -4 route show default; ip -o -6 route show default; } | c3x_tag route
  else for a in $(hostname -I); do echo "address $a"; done; fi
  c3x_tag_file resolver /etc/resolv.conf
  c3x_tag_file upstream /run/systemd/resolve/resolv.conf
} 2>/dev/null
