# Prints the sources of access to a host. Needs sections.sh, sshd-settings.sh and system.sh.

# c3x_print_access
# Prints the sections that access-query.ts describes.
c3x_print_access() {
  c3x_section root
  c3x_show /etc/passwd /etc/shadow /etc/gshadow /etc/nsswitch.conf /etc/sudoers /etc/sudoers.d/*
  c3x_programs sudo sshd
  c3x_section present
  for c3x_path in /etc/doas.conf /etc/doas.d/*.conf /etc/krb5.keytab /etc/sssd/sssd.conf /etc/sssd/conf.d/*.conf \
    /etc/userdb/*.user /var/lib/systemd/home/*.identity; do
    [ ! -s "$c3x_path" ] || printf '%s\n' "$c3x_path"
  done
  c3x_section sshd; c3x_print_sshd_settings -C user=root,host=localhost,addr=127.0.0.1
  # The files also have the settings of every Match block. The debug lines end with CRLF.
  sshd -T -dd </dev/null 2>&1 | tr -d '\r' | sed -n 's/^debug2: load_server_config: filename //p' |
    while IFS= read -r c3x_path; do c3x_show_as sshd-files "$c3x_path"; done
  c3x_find_processes sshd | while read -r c3x_path; do
    [ "$(stat -c %u "$c3x_path")" != 0 ] || c3x_section sshd-command "$(tr '\000' ' ' <"$c3x_path/cmdline")"
  done
}

# c3x_print_sudo_rules
# Prints the section "sudo NAME" with the rules or the error of "sudo -l" for each local account.
c3x_print_sudo_rules() {
  c3x_has sudo || return 0
  cut -d: -f1 /etc/passwd | while IFS= read -r c3x_account; do
    c3x_section "sudo $c3x_account" "$(LC_ALL=C COLUMNS=99999 sudo -n -l -U "$c3x_account" </dev/null 2>&1)"
  done
}
