# Prints the parts of a host that a survey needs before it can list files. Needs sections.sh, packages.sh and sshd-settings.sh.

# c3x_print_stat FIND_ARGUMENT...
# Prints "//MODE UID GID SIZE INODE CTIME PATH" and a newline for each match. MODE is hexadecimal. find never prints "//" inside a
# path, so a name with a newline cannot forge an entry.
c3x_print_stat() { find "$@" -exec stat -c '//%f %u %g %s %i %Z %n' {} +; }

# c3x_find_processes NAME...
# Prints the directory in /proc of each process with one of the names, except for those in containers.
c3x_find_processes() {
  grep -lxF -e "$(printf '%s\n' "$@")" /proc/[0-9]*/comm | while read -r c3x_comm; do
    # shellcheck disable=SC3013 # Every supported shell has -ef, and POSIX.1-2024 includes it.
    if [ ! -d "${c3x_comm%/*}/root" ] || [ "${c3x_comm%/*}/root" -ef / ]; then echo "${c3x_comm%/*}"; fi
  done
}

# c3x_print_ruleset
# Prints the live firewall rules with nft, or with iptables if nft is missing or cannot see them.
c3x_print_ruleset() {
  if c3x_has nft; then nft -s list ruleset; elif c3x_has iptables-nft-save; then iptables-nft-save; ip6tables-nft-save; fi
  if read -r _ </proc/net/ip_tables_names; then iptables-legacy-save || iptables-save; fi
}

# c3x_print_saved_ruleset
# Prints the rules that the host loads at boot, in the same form. They are loaded into a new network namespace for that.
c3x_print_saved_ruleset() {
  unshare -n sh -c 'nft -f /etc/nftables.conf; iptables-restore </etc/iptables/rules.v4; ip6tables-restore </etc/iptables/rules.v6
    nft -s list ruleset; iptables-save; ip6tables-save'
}

# c3x_print_system
# Prints the sections that system-query.ts parses.
c3x_print_system() {
  c3x_detect_package_manager
  c3x_section manager "$c3x_manager"
  c3x_section packages; c3x_print_packages
  c3x_section initial-packages; c3x_print_initial_packages
  c3x_section automatic-packages; c3x_print_automatic_packages
  c3x_section stock-links; c3x_print_stock_links
  c3x_section scripted-paths; grep -oh '/etc/[[:alnum:]_./-]*' /var/lib/dpkg/info/*.postinst | sort -u
  c3x_show /var/lib/dpkg/alternatives/* /var/lib/alternatives/*
  c3x_section packaged-accounts; c3x_print_account_scripts | grep -owF -e "$(cut -d: -f1 /etc/passwd /etc/group)" | sort -u
  c3x_show /etc/apk/world /etc/machine-id /etc/shadow /etc/passwd /etc/login.defs /etc/fstab /proc/mounts /var/lib/ucf/hashfile /var/lib/ucf/registry /var/lib/dpkg/diversions
  c3x_section host-name; uname -n
  c3x_section running; systemctl list-units --state=active --type=service,socket,timer,path --plain --no-legend --full
  c3x_section sshd; c3x_print_sshd_settings -C user=root,host=localhost,addr=127.0.0.1 | grep '^authorizedkeysfile '
  c3x_section capabilities; getcap -r /usr/bin /usr/sbin /usr/local/bin /usr/local/sbin
  c3x_ruleset=$(c3x_print_ruleset)
  c3x_section ruleset "$c3x_ruleset"
  c3x_section saved-ruleset; [ -z "$c3x_ruleset" ] || c3x_print_saved_ruleset
  c3x_section ufw-added; if c3x_has ufw; then ufw show added; fi
  c3x_section homes; cut -d: -f6 /etc/passwd | tr '\n' '\000' | timeout 30 xargs -0 stat -L -c '//%f %u %g %s %i %Z %n'
  c3x_section top-directories
  c3x_print_stat / /home /opt /srv /usr/local /var /var/backups /var/lib /var/log /var/www -mindepth 1 -maxdepth 1 -type d
}

# c3x_print_setid_files FIND_TEST...
# Prints the set-user-ID and set-group-ID programs near the top of each local file system that honours those bits. It skips the
# trees that match the tests.
c3x_print_setid_files() {
  awk '$2 == "/" || ($3 ~ /^(ext[234]|xfs|btrfs|zfs|f2fs|tmpfs)$/ && $4 !~ /nosuid/ && $2 !~ /^\/(proc|sys|var\/lib\/(docker|containers|kubelet))/) { print $2 }' /proc/mounts |
    sort -u | while read -r c3x_mount_point; do
      c3x_print_stat "$c3x_mount_point" -xdev -maxdepth 6 \( "$@" \) -prune -o -type f \( -perm -4000 -o -perm -2010 \)
    done
}
