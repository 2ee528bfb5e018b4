/**
 * @module Shell code that detects a host's init system, its package manager, and whether it needs a reboot.
 */
import { raw } from "../../../host/shell/script.ts";

/**
 * `c3x_init` prints one word, and keeps it in the variable of that name.
 * `systemctl` may be installed where it manages nothing (a container): it then says `offline`. OpenRC leaves its state
 * in `/run/openrc`.
 */
export const detectInitSystem = raw(`c3x_init() {
  if [ -d /run/systemd/system ]; then c3x_init=systemd
  elif [ -d /run/openrc ]; then c3x_init=openrc
  else
    case $(systemctl is-system-running 2>/dev/null) in
      '' | offline) if [ -d /etc/init.d ]; then c3x_init=sysv; else c3x_init=none; fi ;;
      *) c3x_init=systemd ;;
    esac
  fi
  echo "$c3x_init"
}`);

/** Prints one word, and keeps it in `c3x_manager`. A manager is recognised by its own tool: a Debian host may have `dnf` installed for others' sake. */
export const detectPackageManager = raw(`c3x_manager() {
  if command -v dpkg-query >/dev/null 2>&1 && command -v apt-get >/dev/null 2>&1; then c3x_manager=apt
  elif command -v zypper >/dev/null 2>&1; then c3x_manager=zypper
  elif command -v dnf >/dev/null 2>&1; then c3x_manager=dnf
  elif command -v yum >/dev/null 2>&1; then c3x_manager=yum
  elif command -v apk >/dev/null 2>&1; then c3x_manager=apk
  elif command -v pacman >/dev/null 2>&1; then c3x_manager=pacman
  else c3x_manager=none
  fi
  echo "$c3x_manager"
}`);

/** Prints `required` or `unneeded`: by the file that Debian's packages make, or the tool of RPM hosts. */
export const rebootRequired =
  raw(`if [ -e /run/reboot-required ] || [ -e /var/run/reboot-required ]; then echo required
elif command -v needs-restarting >/dev/null 2>&1 && ! needs-restarting -r >/dev/null 2>&1; then echo required
else echo unneeded; fi`);
