# Prints ufw's settings and its saved IPv4 and IPv6 rules. If ufw is enabled, it also prints the live iptables rules.
# The output is empty if ufw is not installed. Needs sections.sh.
if c3x_has ufw; then
  c3x_show_as ufw /etc/ufw/ufw.conf
  c3x_show_as ufw /etc/default/ufw
  c3x_show_as ufw4 /etc/ufw/user.rules
  c3x_show_as ufw6 /etc/ufw/user6.rules
  while read -r line; do
    case $line in ENABLED=*yes*)
      c3x_section ufw4-running "$(iptables -w -S ufw-user-input 2>/dev/null)"
      c3x_section ufw6-running "$(ip6tables -w -S ufw6-user-input 2>/dev/null)" ;;
    esac
  done </etc/ufw/ufw.conf
fi
