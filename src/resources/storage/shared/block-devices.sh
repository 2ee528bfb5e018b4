# Detects existing file systems and other on-disk signatures on block devices and image files. Needs c3x_section.

# c3x_probe_devices PATH...
# Prints a section "node PATH" with the type of each path, and a section "probed" with the tags that blkid finds. One
# blkid process is enough if all devices are formatted. However, blkid -p stops at the first blank device. In that case
# each device is probed separately into a section "probed PATH", which ends with STATUS=N if blkid failed.
c3x_probe_devices() {
  for c3x_device do
    shift
    c3x_section "node $c3x_device"
    if ! [ -e "$c3x_device" ]; then printf missing
    elif ! [ -r "$c3x_device" ]; then printf denied
    elif [ -b "$c3x_device" ]; then printf block; set -- "$@" "$c3x_device"
    elif [ -f "$c3x_device" ]; then printf file; set -- "$@" "$c3x_device"
    fi
  done
  [ $# -gt 0 ] || return 0
  c3x_section probed
  blkid -p -o export "$@" 2>/dev/null && return
  for c3x_device do
    c3x_section "probed $c3x_device"
    blkid -p -o export "$c3x_device" 2>&1 || echo "STATUS=$?"
  done
}
