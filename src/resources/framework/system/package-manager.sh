# Detects the package manager of a host.

# c3x_manager
# Prints apt, zypper, dnf, yum, apk, pacman or none, and stores the result in $c3x_manager. Always succeeds.
# The order matters, because a Debian host may have dnf installed to build images of other distributions.
c3x_manager() {
  if command -v dpkg-query >/dev/null 2>&1 && command -v apt-get >/dev/null 2>&1; then c3x_manager=apt
  elif command -v zypper >/dev/null 2>&1; then c3x_manager=zypper
  elif command -v dnf >/dev/null 2>&1; then c3x_manager=dnf
  elif command -v yum >/dev/null 2>&1; then c3x_manager=yum
  elif command -v apk >/dev/null 2>&1; then c3x_manager=apk
  elif command -v pacman >/dev/null 2>&1; then c3x_manager=pacman
  else c3x_manager=none
  fi
  echo "$c3x_manager"
}
