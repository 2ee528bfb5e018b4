# Prints the interfaces that have a default route. On a host without one, it prints all interfaces that have an IPv4 route.
cat /proc/net/route /proc/net/ipv6_route 2>/dev/null | awk '
  NF == 11 && $1 != "Iface" { routed[$1] }
  NF == 11 && $8 == "00000000" { print $1; found = 1 }
  NF == 10 && $2 == "00" && $10 != "lo" { print $10; found = 1 }
  END { if (!found) for (name in routed) print name }'
