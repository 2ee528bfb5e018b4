# Detects whether a host must reboot to finish an upgrade.

# c3x_needs_reboot
# Succeeds if a reboot is required. Debian's packages create reboot-required, and zypper creates reboot-needed.
c3x_needs_reboot() {
  if [ -e /run/reboot-required ] || [ -e /var/run/reboot-required ] || [ -e /run/reboot-needed ]; then return 0; fi
  if command -v needs-restarting >/dev/null 2>&1 && ! needs-restarting -r >/dev/null 2>&1; then return 0; fi
  # Without yum-utils, the check is only a subcommand of dnf, which also exits with 1 if that subcommand is missing.
  if ! command -v needs-restarting >/dev/null 2>&1 && command -v dnf >/dev/null 2>&1; then
    LC_ALL=C dnf -q -C --disablerepo='*' needs-restarting -r 2>/dev/null | grep -q '^Reboot is required' && return 0
  fi
  c3x_has_newer_kernel "$(uname -r)" /boot /lib/modules
}

# c3x_kernel_flavour RELEASE
# Prints the letters after the version, to which Debian appends its release, as in 6.12.38+deb13 and 6.1.0-0.deb11.7.
c3x_kernel_flavour() {
  printf %s "$1" | sed 's/^[^-]*//; s/[.]deb//; s/[.]bpo//' | tr -cd '[:alpha:]'
}

# c3x_is_newer_release RELEASE OTHER
# Succeeds if the package manager ranks the kernel RELEASE above OTHER. A flavour such as "-amd64" is not part of the version.
c3x_is_newer_release() {
  set -- "${1%%-[a-z]*}" "${2%%-[a-z]*}"
  if command -v rpm >/dev/null 2>&1; then
    [ "$(c3x_a=$1 c3x_b=$2 rpm --eval '%{lua:print(rpm.vercmp(os.getenv("c3x_a"), os.getenv("c3x_b")))}' 2>/dev/null)" = 1 ]
  elif command -v dpkg >/dev/null 2>&1; then
    dpkg --compare-versions "$1" gt "$2" 2>/dev/null
  else
    [ "$1" != "$2" ] && [ "$(printf '%s\n' "$1" "$2" | sort -V 2>/dev/null | tail -n 1)" = "$1" ]
  fi
}

# c3x_has_newer_kernel RELEASE BOOT MODULES
# Succeeds if the directory BOOT has a kernel that supersedes the running RELEASE. If the running kernel is still
# installed, other flavours, such as "cloud-amd64" next to "amd64", do not count.
c3x_has_newer_kernel() {
  for c3x_image in "$2"/vmlinuz-*; do
    [ -e "$c3x_image" ] || continue
    c3x_release=${c3x_image##*/vmlinuz-}
    case $c3x_release in
      "$1") ;;
      [0-9]*)
        [ ! -e "$2/vmlinuz-$1" ] || [ "$(c3x_kernel_flavour "$c3x_release")" = "$(c3x_kernel_flavour "$1")" ] || continue
        ! c3x_is_newer_release "$c3x_release" "$1" || return 0 ;;
      # Alpine and Arch Linux replace the image, whose name has no version, and delete the old modules.
      *) [ ! -d "$3" ] || [ -d "$3/$1" ] || return 0 ;;
    esac
  done
  return 1
}
