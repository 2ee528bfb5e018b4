# Prints the sources of Ansible's facts that facts.sh does not print. Requires the functions of facts.sh.
{
  echo "system $(uname -s) $(uname -v)"
  c3x_tag_file debian_version /etc/debian_version
  c3x_tag_file redhat_release /etc/redhat-release
  [ -L /etc/products.d/baseproduct ] && echo "suse_product $(readlink /etc/products.d/baseproduct)"
  if command -v lsb_release >/dev/null; then lsb_release -a | c3x_tag lsb; else c3x_tag_file lsb /etc/lsb-release; fi
  # Python's getfqdn resolves the hostname to an address, and that address back to its names.
  if command -v getent >/dev/null; then
    a=$(getent ahosts "$(uname -n)"); a=${a%%[ 	]*}
    echo "reverse ${a:+$(getent hosts "$a")}"
    echo "account $(getent passwd "$(id -u)")"
  fi
  c3x_tag_file dbus_id /var/lib/dbus/machine-id
  # Ansible uses the newest Python that it finds.
  for a in 3.14 3.13 3.12 3.11 3.10 3.9 3; do
    command -v "python$a" >/dev/null && echo "python $("python$a" -V)" && break
  done
  echo "home $HOME"
  c3x_tag_file process /proc/1/comm
  c3x_tag_file fips /proc/sys/crypto/fips_enabled
  c3x_tag_file container /run/systemd/container
  [ -r /proc/1/environ ] && tr '\0' '\n' </proc/1/environ | sed -n 's/^container=/container_variable /p'
  c3x_tag_file cgroup /proc/1/cgroup
  c3x_tag_file xen /proc/xen/capabilities
  c3x_tag_file bios_vendor /sys/class/dmi/id/bios_vendor
  sed -n 's/^SELINUX/selinux_config &/p' /etc/selinux/config
  # shellcheck disable=SC3013 # Every supported shell has -ef, and POSIX.1-2024 includes it.
  [ /usr/bin/dnf -ef /usr/bin/dnf5 ] && echo 'exists dnf5'
  for a in /.dockerenv /proc/vz /proc/xen /dev/kvm /run/ostree-booted /sys/kernel/security/apparmor \
    /sys/module/kvm/initstate /sys/module/vboxdrv/initstate /sys/module/virtio/initstate \
    /etc/ansible/facts.d/*.fact /lib*/libselinux.so.1 /usr/lib*/libselinux.so.1 /usr/lib/*/libselinux.so.1; do
    [ -e "$a" ] && echo "exists $a"
  done
  grep -E '^(physical id|cpu cores|siblings|model name.*QEMU)' /proc/cpuinfo | sort -u | c3x_tag cpuinfo
  echo "nproc $(nproc)"
  if command -v ip >/dev/null; then
    # Ansible lists the interfaces in the order of the directory, which a pattern would sort.
    find /sys/class/net -mindepth 1 -maxdepth 1 -type l | c3x_tag interface
    ip -o addr show | c3x_tag assigned
    # These commands query the routing table and send no packets.
    ip -o -4 route get 8.8.8.8 | c3x_tag route4
    ip -o -6 route get 2404:6800:400a:800::1012 | c3x_tag route6
  fi
} 2>/dev/null
