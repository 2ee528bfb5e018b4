#!/bin/sh
# Usage: smoke-test.sh ENGINE DIRECTORY
# Installs this platform's zip from DIRECTORY with the engine, and runs an apply with an empty PATH. It needs neither Node.js
# nor a host, so the release workflow can run it on every platform.
set -eu
engine=$(command -v "$1")
packages=$(cd "$2" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

mkdir -p mirror/registry.opentofu.org/conn3x/conn3x
cp "$packages"/*.zip mirror/registry.opentofu.org/conn3x/conn3x/
echo 'Host web1' >ssh_config
cat >main.tf <<'END'
terraform {
  required_providers {
    conn3x = { source = "registry.opentofu.org/conn3x/conn3x" }
  }
}

resource "conn3x_file" "skipped" {
  for_each = provider::conn3x::ssh_config_hosts("ssh_config", "*")
  when     = false
  path     = "/etc/motd"
  content  = "Welcome"

  ssh = {
    address = each.value.address
  }
}

output "skipped" {
  value = conn3x_file.skipped["web1"].skipped
}
END

run() { env PATH="$work/empty" TF_CLI_CONFIG_FILE=/dev/null CHECKPOINT_DISABLE=1 "$engine" "$@"; }
run init -no-color -plugin-dir=mirror
run apply -no-color -auto-approve
[ "$(run output -raw skipped)" = true ]
