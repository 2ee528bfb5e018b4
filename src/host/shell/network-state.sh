# Saves the addresses, routes or ruleset that the kernel has, and loads them again. Repeating an action with the old files
# is not enough if those files never described that state. The functions use the working directory.

# Prints the names of the interfaces that match the arguments of "ip link show".
c3x_list_links() { ip -o link show "$@" | sed 's/^[0-9]*: //; s/[@:].*//'; }

# Prints the static addresses and the default routes, as arguments of ip.
c3x_list_entries() {
  ip -o address show permanent scope global | awk '{ print "address delete", $4, "dev", $2 }'
  for c3x_x in -4 -6; do ip $c3x_x route show default | awk '$2 == "via" { print "route delete", $1, $2, $3, $4, $5 }'; done
}

# Saves the interfaces, addresses and routes.
c3x_save_network() {
  c3x_list_entries >entries
  c3x_list_links >all-links
  c3x_list_links up >links
  ip address save >addresses
  ip -4 route save >routes4
  ip -6 route save >routes6
}

# A network manager keeps a device whose file is gone, and that device keeps its ports.
c3x_clean_network() {
  [ -s all-links ] || return
  for c3x_x in bridge bond vlan; do c3x_list_links type $c3x_x; done | grep -vxFf all-links |
    while read -r c3x_link; do ip link delete dev "$c3x_link"; done
  # ifupdown forgets an interface whose file was gone, and cannot bring it up while it still has its address.
  # ifupdown2 rejects --state, and accepts an existing address.
  ifquery --state >/dev/null || return
  ifquery --list | while read -r c3x_link; do ifquery --state "$c3x_link" || ip address flush dev "$c3x_link" scope global; done >/dev/null
}

# The network manager gets some time first, because most of them work in the background.
c3x_restore_network() {
  sleep 2
  [ ! -s entries ] || c3x_list_entries | grep -vxFf entries | ip -force -batch -
  while read -r c3x_link; do ip link set dev "$c3x_link" up; done <links
  ip address restore <addresses
  ip -4 route restore <routes4
  ip -6 route restore <routes6
}

# nft cannot load the tables of iptables, so each table has its own file.
c3x_save_firewall() {
  rm -f table.*
  nft list tables | while read -r c3x_x c3x_family c3x_x; do nft list table "$c3x_family" "$c3x_x" >"table.$c3x_family.${c3x_x##*/}"; done
  for c3x_x in iptables ip6tables; do "$c3x_x-save" >"$c3x_x"; done
}

# Replaces all tables with those that c3x_save_firewall has saved.
c3x_restore_firewall() {
  for c3x_x in iptables ip6tables; do
    # The legacy tables are not part of the ruleset of nft.
    ! "$c3x_x-save" | grep -q '^\*filter' || printf '%s\n' '*filter' ':INPUT ACCEPT' ':OUTPUT ACCEPT' COMMIT | "$c3x_x-restore"
  done
  nft flush ruleset
  for c3x_x in table.*; do nft -f "./$c3x_x"; done
  for c3x_x in iptables ip6tables; do "$c3x_x-restore" <"$c3x_x"; done
}

# Prints the addresses, routes and routing rules, without the parts that change by themselves.
c3x_print_network() {
  ip -o address show scope global | awk '{ print $2, $4 }'
  for c3x_x in -4 -6; do ip $c3x_x route show; ip $c3x_x rule show; done | sed '/^fe80/d; s/ expires [0-9]*sec//'
}

# Prints the rules without their counters.
c3x_print_firewall() {
  nft --stateless list ruleset
  for c3x_x in iptables ip6tables; do "$c3x_x-save"; done | sed '/^#/d; s/ \[[0-9:]*\]$//'
}

# c3x_record_state TYPE
# Saves the state of the "network" or the "firewall", with a checksum for c3x_list_changed_types.
c3x_record_state() { "c3x_save_$1"; "c3x_print_$1" | cksum >"checksum.$1"; }

# Prints the recorded types whose state has changed since.
c3x_list_changed_types() {
  for c3x_type in network firewall; do
    [ ! -e checksum.$c3x_type ] || [ "$(c3x_print_$c3x_type | cksum)" = "$(cat checksum.$c3x_type)" ] || echo $c3x_type
  done
}
