# The functions of .ci/run, which sources this file with its own arguments.

commit=$(git rev-parse HEAD) || exit
selection=("$commit" "$@")
ci() { node scripts/ci/main.mjs "$1" "${selection[@]}"; }
export CONN3X_TEST_MEMORY=${CONN3X_TEST_MEMORY:-/var/cache/conn3x-ci/results} CONN3X_TEST_START=$EPOCHSECONDS

# Invalid arguments, --help, --list and --status end the run before it installs anything.
ci describe || exit
case " $* " in *" --help "* | *" --list "* | *" --status "*) exit ;; esac
[ "$EUID" -eq 0 ] || { echo ".ci/run installs programs and starts lab hosts, so it must run as root." >&2 && exit 1; }

# All runs on a machine share the ordinary user's checkout. The run that makes a snapshot holds the lock for it.
exec {lock}>/run/conn3x-ci.lock
if [ -z "${CONN3X_TEST_IN_SNAPSHOT-}" ]; then
  flock --nonblock "$lock" || { echo "Another .ci/run or a benchmark is in progress on this machine. Stop it, or wait until it has ended." >&2 && exit 1; }
  snapshot=$(ci snapshot)
  if [ -n "$snapshot" ]; then
    # The names of a lab depend on this path, so the next snapshot removes the hosts that a stopped run has left.
    copy=/var/cache/conn3x-ci/snapshot
    snapshot=$(git rev-parse --verify "$snapshot^{commit}") && rm -rf "$copy" && git clone -q --no-checkout . "$copy" &&
      git -C "$copy" checkout -q "$snapshot" && CONN3X_TEST_IN_SNAPSHOT=1 nice "$copy/.ci/run" "$@" {lock}>&-
    exit
  fi
fi

scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
chmod 755 "$scratch"

if [ -z "$(git status --porcelain)" ]; then
  CONN3X_TEST_RESULTS=$CONN3X_TEST_MEMORY/$EPOCHSECONDS-$commit
  install -d "$CONN3X_TEST_MEMORY"
  find "$CONN3X_TEST_MEMORY" -maxdepth 1 -type f -name '[0-9]*-*' -mtime +60 -delete
else
  echo "The work tree has uncommitted changes, so the results of this run will not be remembered."
  CONN3X_TEST_RESULTS=$scratch/results
fi
: >"$CONN3X_TEST_RESULTS"

cache=${CONN3X_CACHE:-$HOME/.cache/conn3x}
PATH=$PATH:$cache/actionlint/bin:$cache/mdbook/bin
# With CI=true, a missing program fails its tests instead of skipping them.
export CI=true CONN3X_TEST_RESULTS CONN3X_TEST_BUNDLES=$scratch/bundles
machine_path=$PATH
PATH=/opt/conn3x-ci/bin:$PATH
user=conn3x-ci
checkout=/home/$user/checkout

# step NAME COMMAND…: runs a command that counts as one test, and records it in the format of results.mjs.
step() {
  local status=0 outcome='"passed":1,"failures":[]'
  printf '\n== %s (at %d:%02d)\n' "$1" $((SECONDS / 60)) $((SECONDS % 60))
  "${@:2}" {lock}>&- || status=$?
  [ "$status" -eq 0 ] || outcome="\"passed\":0,\"failures\":[\"exit status $status\"]"
  printf '{"job":"step","file":"%s","seconds":0,"skipped":0,%s}\n' "$1" "$outcome" >>"$CONN3X_TEST_RESULTS"
  return "$status"
}

# require NAME COMMAND…: runs a step without which the run cannot continue.
require() { step "$@" || finish; }

includes_fixed_set() { ci includes-fixed-set; }

run_selected_tests() { scripts/ci/offline.sh node scripts/ci/main.mjs run "${selection[@]}"; }

finish() {
  printf '\n== summary (at %d:%02d)\n' $((SECONDS / 60)) $((SECONDS % 60))
  ci summarize
  exit
}

# as_new_user COMMAND…: runs a command as the ordinary user, without the programs that only CI has.
as_new_user() { PATH=$machine_path scripts/ci/as-user.sh "$@"; }

# as_offline_user COMMAND…: the same without a network. npm installs from the cache that an earlier `npm ci` has filled.
as_offline_user() { npm_config_offline=true PATH=$machine_path scripts/ci/offline.sh scripts/ci/as-user.sh "$@"; }

# Gives the ordinary user a copy of the work tree, including its uncommitted changes.
prepare_user() {
  id "$user" >/dev/null 2>&1 || useradd --create-home "$user" || return
  list_ssh_directories >"$scratch/ssh"
  npm_config_registry=$(npm config get registry) && export npm_config_registry &&
    rm -rf "$checkout" && git clone -q --no-hardlinks --no-checkout . "$checkout" &&
    git ls-files -z --cached --others --exclude-standard | tar -c --null --ignore-failed-read -T - | tar -x -C "$checkout" &&
    git -C "$checkout" add --all && mkdir "$CONN3X_TEST_BUNDLES" && chmod 1775 "$CONN3X_TEST_BUNDLES" &&
    chgrp "$user" "$CONN3X_TEST_BUNDLES" && chown -R "$user:" "$checkout" "$CONN3X_TEST_RESULTS"
}

# copy_from_user DIRECTORY…: replaces directories with the user's, which is faster than creating them a second time.
copy_from_user() { rm -rf "$@" && cp -a --no-preserve=ownership "${@/#/$checkout/}" .; }

# Gives root a copy of the user's npm cache, from which test/engines/install.test.ts installs offline.
copy_npm_cache() { cp -a --no-preserve=ownership "/home/$user/.npm" "$scratch/npm" && export npm_config_cache=$scratch/npm; }

# OpenSSH finds ~/.ssh through passwd, so a temporary HOME does not protect it from a test.
list_ssh_directories() {
  local home
  getent passwd root "$user" | cut -d: -f6 | while read -r home; do
    [ ! -e "$home/.ssh" ] || find "$home/.ssh/" -printf '%p %m %l\n' -type f -exec sha256sum {} +
  done | sort
}

compare_ssh_directories() { list_ssh_directories | diff "$scratch/ssh" -; }
