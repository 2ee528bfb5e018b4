# Prints each configuration file of sshd as a section, and the paths that cannot be read as the section "unreadable". Prints the
# section "socket" if a socket unit listens for sshd on fixed ports. Needs the functions of sections.sh.
[ -x /etc/ssh/sshd_config.d ] || [ ! -d /etc/ssh/sshd_config.d ] || c3x_section unreadable /etc/ssh/sshd_config.d
for file in /etc/ssh/sshd_config /etc/ssh/sshd_config.d/*.conf; do
  [ -f "$file" ] || continue
  [ -r "$file" ] || c3x_section unreadable "$file"
  c3x_show "$file"
done
# On Ubuntu, a systemd generator copies the ports from sshd_config to the socket unit, so they are not fixed.
for unit in ssh sshd; do
  if [ -L /etc/systemd/system/sockets.target.wants/$unit.socket ] && [ ! -e /usr/lib/systemd/system-generators/sshd-socket-generator ]; then c3x_section socket; fi
done
