#!/bin/sh
# Usage: smoke-test.sh DIRECTORY ENGINE...
# Applies a circuit over SSH with the release in DIRECTORY: first with the conn3x command, and then with each engine and this
# platform's provider zip. The host is an sshd that runs as the current user on the loopback interface.
set -eu
release=$(cd "$1" && pwd)
shift
engines=$(for engine; do command -v "$engine" || exit; done)
work=$(cd "$(mktemp -d)" && pwd -P)
clean_up() {
  [ $? -eq 0 ] || [ ! -e "$work/sshd.log" ] || cat "$work/sshd.log" >&2
  [ ! -s "$work/sshd.pid" ] || kill "$(cat "$work/sshd.pid")"
  rm -rf "$work"
}
trap clean_up EXIT
cd "$work"
export XDG_CACHE_HOME="$work/cache" TF_CLI_CONFIG_FILE=/dev/null CHECKPOINT_DISABLE=1

port=$((20000 + $$ % 10000))
for key in host_key user_key; do ssh-keygen -q -t ed25519 -N '' -f $key; done
[ "$(id -u)" != 0 ] || mkdir -p /run/sshd
/usr/sbin/sshd -f /dev/null -E "$work/sshd.log" -h "$work/host_key" -o "ListenAddress 127.0.0.1:$port" \
  -o "AuthorizedKeysFile $work/user_key.pub" -o "PidFile $work/sshd.pid" -o 'StrictModes no'
for _ in 1 2 3 4 5 6 7 8 9 10; do [ -s sshd.pid ] || sleep 1; done
[ -s sshd.pid ]

# The release has an executable only for the platform that has built it. The others use the npm package.
platform=$(uname -sm | sed 's/Linux /linux-/; s/Darwin /darwin-/; s/x86_64/x64/; s/aarch64/arm64/')
executable=$(find "$release" -name "conn3x-[0-9]*-$platform")
if [ -n "$executable" ]; then
  install "$executable" conn3x
else
  tar -xzf "$release"/conn3x-[0-9]*.tgz
  ln -s package/dist/conn3x.cjs conn3x
fi
mkdir -p mirror/registry.opentofu.org/conn3x/conn3x
find "$release" -name 'terraform-provider-conn3x_*.zip' -exec cp {} mirror/registry.opentofu.org/conn3x/conn3x/ \;

cat >main.circuit.hcl <<END
variable "content" {}

circuit "smoke" {
  hosts = { local = "127.0.0.1" }
  ssh {
    port             = $port
    user             = "$(id -un)"
    private_key_file = "$work/user_key"
    host_key         = "$(cut -d' ' -f1,2 host_key.pub)"
    ssh_config_file  = "none"
    agent            = false
  }
  step "config" {
    file {
      path    = "$work/config"
      content = var.content
    }
    notify = [handler.load]
  }
  handler "load" {
    command { run = "cp $work/config $work/loaded" }
  }
}
END

./conn3x apply -auto-approve -var content=conn3x
[ "$(cat loaded)" = conn3x ]
./conn3x compile

# The empty PATH shows that the provider needs no other Node.js.
for engine in $engines; do
  rm -rf .terraform .terraform.lock.hcl
  PATH="$work/empty" "$engine" init -no-color -plugin-dir=mirror
  PATH="$work/empty" "$engine" apply -no-color -auto-approve -var "content=$engine"
  [ "$(cat loaded)" = "$engine" ]
done

./conn3x destroy -auto-approve -var content=conn3x
[ ! -e config ]
echo 'The smoke test has passed.'
