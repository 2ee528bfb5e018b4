# c3x_run_and_label SCRIPT
# Runs SCRIPT with c3x_as_user, and then gives its new entries in the working directory their SELinux labels. restorecon opens
# them by path, so it runs as the same user and skips the directories of others. Needs selinux-labels.sh.
c3x_run_and_label() {
  c3x_has_selinux || { c3x_as_user "$1"; return; }
  c3x_list_own() { c3x_list_tree ! -user "${c3x_user:-$c3x_euid}" -prune -o; }
  c3x_before=$(c3x_list_own)
  c3x_as_user "$1"
  set -- $?
  c3x_as_user "PATH=\$PATH:/usr/sbin:/sbin xargs -rd '\\n' restorecon -i <<'END'
$({ printf '%s\n' "$c3x_before" "$c3x_before"; c3x_list_own; } | sort | uniq -u)
END" >/dev/null 2>&1
  return "$1"
}
