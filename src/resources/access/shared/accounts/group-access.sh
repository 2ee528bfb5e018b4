# Prints the names that sudo, doas and sshd admit, and the login user. Needs c3x_section and sshd-settings.sh.
# The sections "sudo" and "nopasswd" list the users and %groups of the rules that allow every command. Aliases are not resolved.
[ -w /etc/group ] || [ "$(id -u)" = 0 ] || c3x_section unprivileged
c3x_section login "${c3x_login:-$(id -u)}"
for c3x_tag in sudo nopasswd; do
  c3x_section "$c3x_tag"
  cat /etc/sudoers /etc/sudoers.d/* /etc/doas.conf /etc/doas.d/*.conf 2>/dev/null | awk -v tag="$c3x_tag" '
    tag == "nopasswd" && !/NOPASSWD|nopass/ { next }
    $1 == "permit" && !/ cmd / { sub(/ as .*/, ""); sub(/^:/, "%", $NF); print $NF }
    !/^[ \t]*(#|Defaults|[A-Za-z]+_Alias)/ && /=(.*[ \t:)])?ALL[ \t]*$/ { gsub(/[ \t]*,[ \t]*/, ","); gsub(/"/, ""); gsub(/,/, "\n", $1); print $1 }'
done
c3x_section ssh
c3x_print_sshd_settings | sed -n 's/^allowgroups /%/p'
