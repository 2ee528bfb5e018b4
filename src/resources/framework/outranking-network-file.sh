# Finds the file that a network manager prefers to a given one. Each function prints its path, or nothing. Needs netplan.sh.

# c3x_print_netplan_values
# Prints the merged configuration in $c3x_copy. It is sorted, because the order of the files also orders the merged lists.
c3x_print_netplan_values() { netplan get --root-dir "$c3x_copy" | sort; }

# c3x_outrank_generated PATH
# netplan generates a .network file for each ID in PATH, which can lose to the file of another ID or to any earlier file.
c3x_outrank_generated() {
  for c3x_generated in /run/systemd/network/10-netplan-*.network; do
    c3x_id=${c3x_generated#*/10-netplan-}
    grep -Eq "^([^#]*[[:space:]{,])?[\"']?${c3x_id%.network}[\"']?[[:space:]]*:" "$1" || continue
    (c3x_outrank_networkd "$c3x_generated")
  done
}

# c3x_outrank_netplan PATH
# A file with a later name overrides a value if the merged configuration changes when PATH is read after that file.
c3x_outrank_netplan() {
  command -v netplan >/dev/null || return
  c3x_own=${1##*/}
  if [ -e "/run/netplan/$c3x_own" ]; then printf '%s\n' "/run/netplan/$c3x_own"; return; fi
  c3x_outrank_generated "$1"
  c3x_create_netplan_root || return
  c3x_copy_netplan_files
  c3x_moved=$c3x_copy$1
  c3x_values=
  for c3x_file in "$c3x_copy"/*/netplan/*.yaml; do printf '%s\n' "${c3x_file##*/}"; done | LC_ALL=C sort -u |
    while IFS= read -r c3x_name; do
      if [ "$c3x_name" = "$c3x_own" ]; then c3x_own=; continue; fi
      [ -z "$c3x_own" ] || continue
      [ -n "$c3x_values" ] || c3x_values=$(c3x_print_netplan_values)
      mv "$c3x_moved" "$c3x_copy/etc/netplan/$c3x_name.yaml" || break
      c3x_moved=$c3x_copy/etc/netplan/$c3x_name.yaml
      c3x_swapped=$(c3x_print_netplan_values)
      # netplan can reject the other order.
      case $c3x_swapped in '' | "$c3x_values") continue ;; esac
      for c3x_top in /run /etc /lib; do
        if [ -e "$c3x_top/netplan/$c3x_name" ]; then printf '%s\n' "$c3x_top/netplan/$c3x_name"; break 2; fi
      done
    done
}

# c3x_outrank_networkd PATH
# An interface uses only the first file that matches it (systemd.network(5)). A file with a wildcard is meant as a fallback.
c3x_outrank_networkd() {
  set -f
  # shellcheck disable=SC2013 # A line can have several names.
  for c3x_link in $(sed -n '/^\[Match\]/,/^\[/s/^[[:space:]]*Name[[:space:]]*=//p' "$1"); do
    c3x_index=$(cat "/sys/class/net/$c3x_link/ifindex") || continue
    c3x_file=$(sed -n 's/^NETWORK_FILE=//p' "/run/systemd/netif/links/$c3x_index" | tr -d '"')
    { [ -f "$c3x_file" ] && [ "$c3x_file" != "$1" ]; } || continue
    if printf '%s\n' "${c3x_file##*/}" "${1##*/}" | LC_ALL=C sort -c; then printf '%s\n' "$c3x_file"; fi
  done
}

# c3x_get_profile UUID PROPERTY
c3x_get_profile() { nmcli --escape no --get-values "$2" connection show uuid "$1" </dev/null; }

# c3x_fits_link UUID INTERFACE
# Succeeds if a profile is certainly not restricted to other interfaces.
c3x_fits_link() {
  case $(c3x_get_profile "$1" connection.interface-name) in '' | "$2") ;; *) return 1 ;; esac
  case $(c3x_get_profile "$1" match.interface-name) in '' | "$2") ;; *) return 1 ;; esac
  c3x_mac=$(c3x_get_profile "$1" 802-3-ethernet.mac-address)
  [ -z "$c3x_mac" ] || grep -qixF -e "$c3x_mac" "/sys/class/net/$2/address"
}

# c3x_outrank_profile PATH
# At boot, NetworkManager activates the profile with the highest autoconnect-priority (nm-settings(5)). Wi-Fi profiles also
# depend on the networks in range.
c3x_outrank_profile() {
  c3x_profiles=$(LC_ALL=C nmcli --escape no --get-values AUTOCONNECT,AUTOCONNECT-PRIORITY,TYPE,UUID,DEVICE,FILENAME connection show)
  printf '%s\n' "$c3x_profiles" | while IFS=: read -r c3x_starts c3x_own c3x_type c3x_uuid c3x_link c3x_file; do
    { [ "$c3x_starts:$c3x_file" = "yes:$1" ] && [ "$c3x_type" != 802-11-wireless ]; } || continue
    [ -n "$c3x_link" ] || c3x_link=$(c3x_get_profile "$c3x_uuid" connection.interface-name)
    [ -n "$c3x_link" ] || continue
    printf '%s\n' "$c3x_profiles" | while IFS=: read -r c3x_starts c3x_priority c3x_other c3x_uuid c3x_x c3x_file; do
      { [ "$c3x_starts:$c3x_other" = "yes:$c3x_type" ] && [ "$c3x_priority" -gt "$c3x_own" ]; } || continue
      if c3x_fits_link "$c3x_uuid" "$c3x_link"; then printf '%s\n' "$c3x_file"; fi
    done
  done
}
