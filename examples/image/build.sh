#!/bin/sh
# Usage: build.sh BASE IMAGE
# Builds IMAGE with Buildah. BASE is a Debian image that contains systemd.
set -eu
cd "$(dirname "$0")"

container=$(buildah from "$1")
# Each build starts with an empty state, which is not needed afterwards.
state=$(mktemp -d)
trap 'buildah rm "$container" >/dev/null; rm -rf "$state"' EXIT

conn3x apply -auto-approve -state="$state/build.tfstate" -var "hosts={
  image = {
    address      = \"$container\"
    exec_command = [\"buildah\", \"run\", \"%h\", \"--\"]
    image        = true
  }
}"

buildah config --cmd /sbin/init "$container"
buildah commit --quiet "$container" "$2"
