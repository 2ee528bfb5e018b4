# Fails if the login works only until the next boot, because a network manager has left the old state in place. Needs
# connection.sh. The arguments are the paths of all network managers.
c3x_fail() { printf 'The login uses %s, which is no longer configured and would be missing after a reboot.\n' "$1" >&2; exit 1; }

# shellcheck disable=SC2154 # connection.sh sets the variable.
[ -n "$connection" ] || exit 0
c3x_address=${connection% *}
c3x_address=${c3x_address##* }
c3x_entry=$(ip -o address show 2>/dev/null | grep -F -e " $c3x_address/" -e " $c3x_address ") || exit 0
c3x_link=$(echo "$c3x_entry" | awk '{ print $2; exit }')

! ifquery --state "$c3x_link" >/dev/null 2>&1 || ifquery "$c3x_link" >/dev/null 2>&1 || c3x_fail "$c3x_link"

case $c3x_entry in *' dynamic '*) exit 0 ;; esac
c3x_gateway=$(ip -o route get "${connection%% *}" 2>/dev/null | sed -n 's/.* via \([^ ]*\).*/\1/p')
# restore-store.sh describes the saved paths and their copies. Version 0.2 and network-hold.ts keep each path in ENTRY.path.
grep -s '^/' /dev/null /var/lib/conn3x-restore/*/*.paths /var/lib/conn3x-restore/*/*.path /var/lib/conn3x-network/saved/*/*.path | while IFS=: read -r c3x_list c3x_path; do
  for c3x_top; do
    case $c3x_path/ in "$c3x_top"/*) ;; *) continue ;; esac
    for c3x_x in "$c3x_address" $c3x_gateway; do
      grep -Ehv '^[[:space:]]*#' "${c3x_list%.*}" "${c3x_list%.*}"/*/"${c3x_path##*/}" 2>/dev/null | grep -qwF -e "$c3x_x" || continue
      grep -RqswF -e "$c3x_x" "$@" || c3x_fail "$c3x_x"
    done
    # The file may now match another interface.
    c3x_state=/run/systemd/netif/links/${c3x_entry%%:*}
    { [ "$c3x_top" = /etc/systemd/network ] && [ -f "$c3x_state" ] && grep -qswF -e "$c3x_address" "$c3x_path"; } || continue
    c3x_x=$(sed -n 's/^NETWORK_FILE=//p' "$c3x_state")
    grep -RqswF -e "$c3x_address" "$c3x_x" "$c3x_top/${c3x_x##*/}.d" || c3x_fail "$c3x_link"
  done
done || exit
