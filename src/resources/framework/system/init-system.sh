# Detects the init system of a host.

# c3x_init
# Prints systemd, openrc, sysv or none, and stores the result in $c3x_init. Always succeeds.
# systemctl may be installed even though systemd is not running, such as in a container. It then reports "offline".
# For an image, the result is the init system that is installed.
c3x_init() {
  if [ -d /run/systemd/system ]; then c3x_init=systemd
  elif [ -d /run/openrc ]; then c3x_init=openrc
  elif [ -n "$c3x_image" ] && [ -x /lib/systemd/systemd ]; then c3x_init=systemd
  elif [ -n "$c3x_image" ] && [ -x /sbin/openrc ]; then c3x_init=openrc
  else
    case $(systemctl is-system-running 2>/dev/null) in
      '' | offline) if [ -d /etc/init.d ]; then c3x_init=sysv; else c3x_init=none; fi ;;
      *) c3x_init=systemd ;;
    esac
  fi
  echo "$c3x_init"
}
