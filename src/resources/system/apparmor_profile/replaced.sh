# c3x_is_replaced NAME
# Succeeds if the kernel has a profile of the policy file NAME whose binary form is not part of that file's cache entry.
# Conn3x writes the entry whenever it loads the file, and the boot loads the entry. The function fails if there is no
# entry, or if the kernel does not export binary policies (CONFIG_SECURITY_APPARMOR_EXPORT_BINARY).
c3x_is_replaced() (
  cache=$(apparmor_parser --print-cache-dir 2>/dev/null | head -n 1)/$1
  [ -r "$cache" ] && names=$(apparmor_parser --names "/etc/apparmor.d/$1" 2>/dev/null) || exit 1
  compiled=$(od -An -v -tx1 "$cache" | tr -d ' \n')
  for profile in /sys/kernel/security/apparmor/policy/profiles/*; do
    [ -r "$profile/raw_data" ] || continue
    IFS= read -r name <"$profile/name"
    case "
$names
" in *"
$name
"*) ;; *) continue ;; esac
    for data in "$profile/raw_data" "$profile"/profiles/*/raw_data; do
      loaded=$(od -An -v -tx1 "$data" 2>/dev/null | tr -d ' \n')
      case $compiled in *"$loaded"*) ;; *) exit 0 ;; esac
    done
  done
  exit 1
)
