# Builds a disposable copy-on-write view of the host's files, in which a change can be rehearsed. It must run as root in
# a new mount namespace. All changes go to a tmpfs, so they disappear with the namespace, even if the process is killed.
# The view has no disks, no network, no processes of the host, and no sockets of systemd or other services. That prevents
# accidents, but root can leave a chroot, so the view cannot contain a hostile configuration. A plan with -untrusted
# therefore never uses it.

c3x_root=/run/root c3x_layers=0

# c3x_overlay DIRECTORY
# Shows the file system that is mounted on DIRECTORY in the view.
c3x_overlay() {
  c3x_layers=$((c3x_layers + 1))
  c3x_upper=/run/upper$c3x_layers c3x_work=/run/work$c3x_layers
  mkdir "$c3x_upper" "$c3x_work" && chown "$(stat -c %u:%g "$1")" "$c3x_upper" && chmod "$(stat -c %a "$1")" "$c3x_upper" || return
  c3x_options=lowerdir=$1,upperdir=$c3x_upper,workdir=$c3x_work
  # With metacopy, a new owner or mode does not copy the content of a file.
  mount -n -t overlay -o "$c3x_options,metacopy=on" overlay "$c3x_root$1" || mount -n -t overlay -o "$c3x_options" overlay "$c3x_root$1"
}

# c3x_create_sandbox PATH...
# Creates the view in $c3x_root. It contains the root file system, and the file systems that contain the paths.
c3x_create_sandbox() {
  mount -n --make-rprivate / && c3x_mounts=$(cut -d ' ' -f 2 /proc/self/mounts | sort -u) &&
    mount -n -t tmpfs -o size=64m,mode=0700 tmpfs /run && mkdir $c3x_root /run/sshd && c3x_overlay / || return
  set -f
  for c3x_mount in $c3x_mounts; do
    case $c3x_mount in / | /dev | /dev/* | /proc | /proc/* | /sys | /sys/* | /run | /run/*) continue ;; esac
    for c3x_path do
      case $c3x_path/ in "$c3x_mount"/*) c3x_overlay "$c3x_mount" || return; break ;; esac
    done
  done
  set +f
  mkdir -p $c3x_root/run/sshd && mount -n -t tmpfs -o size=1m,mode=0755 tmpfs $c3x_root/dev && ln -s /proc/self/fd $c3x_root/dev/fd || return
  # These are the host's real device nodes. A read-only mount protects their owner and mode, and still allows writing data.
  for c3x_device in null zero random urandom; do
    c3x_node=$c3x_root/dev/$c3x_device
    : >$c3x_node && mount -n -o bind /dev/$c3x_device $c3x_node && mount -n -o remount,bind,ro $c3x_node || return
  done
}

# c3x_add_account ENTRY
# Adds a passwd(5) entry to the view if it is missing, because a directory service such as SSSD is not reachable there.
c3x_add_account() {
  [ -z "$1" ] || [ -L $c3x_root/etc/passwd ] || grep -q "^${1%%:*}:" $c3x_root/etc/passwd || printf '%s\n' "$1" >>$c3x_root/etc/passwd
}

# c3x_run_inside
# Runs the script on standard input in the view. It gets its own process IDs, because a path through /proc/PID/root of
# another process would lead to the real files.
c3x_run_inside() {
  unshare -p -f -n -i -u -m chroot $c3x_root sh -c 'mount -n -t proc -o ro proc /proc && exec sh'
}
