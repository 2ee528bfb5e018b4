# Runs netplan on a copy of its files. Without another root directory, it would replace the files that it has generated in /run.

# c3x_create_netplan_root
# Sets $c3x_copy to a root directory without any configuration, which is deleted when the shell exits.
c3x_create_netplan_root() {
  c3x_copy=$(mktemp -d) || return
  trap 'rm -rf "$c3x_copy"' EXIT
  # netplan 1.2 runs the systemd generator that it finds below the root directory.
  c3x_generators=/usr/lib/systemd/system-generators
  mkdir -p "$c3x_copy$c3x_generators" "$c3x_copy/etc/netplan" "$c3x_copy/run/systemd/generator" \
    "$c3x_copy/run/systemd/generator.early" "$c3x_copy/run/systemd/generator.late" || return
  ln -s $c3x_generators/netplan "$c3x_copy$c3x_generators/netplan"
}

# c3x_copy_netplan_files
# Adds the host's configuration to $c3x_copy.
c3x_copy_netplan_files() {
  cp -aL --parents /lib/netplan/*.yaml /etc/netplan/*.yaml /run/netplan/*.yaml "$c3x_copy" 2>/dev/null
}

# c3x_generate_netplan
# Checks the configuration in $c3x_copy, and prints netplan's messages with the paths of the host.
c3x_generate_netplan() {
  c3x_messages=$(netplan generate --root-dir "$c3x_copy" 2>&1)
  set -- $?
  printf '%s\n' "$c3x_messages" | sed "s,$c3x_copy,,g"
  return "$1"
}
