# Prints sshd's configuration files, and lists any that cannot be read. Also reports whether sshd is started by a
# systemd socket unit whose ports do not come from sshd_config. Needs sections.sh.
[ -x /etc/ssh/sshd_config.d ] || [ ! -d /etc/ssh/sshd_config.d ] || c3x_section unreadable /etc/ssh/sshd_config.d
for file in /etc/ssh/sshd_config /etc/ssh/sshd_config.d/*.conf; do
  [ -f "$file" ] || continue
  [ -r "$file" ] || c3x_section unreadable "$file"
  c3x_show "$file"
done
# Ignore socket activation if Ubuntu's systemd generator is installed, because it copies the ports from sshd_config to
# the socket unit.
for unit in ssh sshd; do
  if [ -L /etc/systemd/system/sockets.target.wants/$unit.socket ] && [ ! -e /usr/lib/systemd/system-generators/sshd-socket-generator ]; then c3x_section socket; fi
done
