# Prints the installed Flatpak refs, their commits and the configured remotes. Needs sections.sh and programs.sh.
# Commits are read from the "active" symlinks, because "flatpak list" truncates them. That command is skipped if the
# system repository does not exist yet, because it would create the repository.

if c3x_has flatpak; then
  c3x_section flatpak
  if [ -f /var/lib/flatpak/repo/config ]; then
    list=$(LC_ALL=C flatpak list --system --all --columns=ref:f,origin:f) || exit
    c3x_section list "$list"
    while read -r line; do
      case $line in '[remote "'*) line=${line#*\"}; c3x_section remote "${line%\"*}" ;; esac
    done </var/lib/flatpak/repo/config
    for f in /var/lib/flatpak/app/*/*/*/active /var/lib/flatpak/runtime/*/*/*/active; do
      ! cd -P "$f" 2>/dev/null || c3x_section "${f#/var/lib/flatpak/*/}" "${PWD##*/}"
    done
  fi
  for f in /etc/flatpak/remotes.d/*.flatpakrepo; do [ ! -f "$f" ] || { f=${f##*/}; c3x_section remote "${f%.*}"; }; done
fi
