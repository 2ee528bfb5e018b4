#!/bin/sh
# Starts the Conn3x provider with the Node.js binary from the same package. It does not depend on the PATH.
conn3x_program=$0
[ ! -L "$0" ] || conn3x_program=$(readlink -f -- "$0") || exit 1
case $conn3x_program in
*/*) conn3x_home=${conn3x_program%/*} ;;
*) conn3x_home=. ;;
esac

# The trap runs only if exec fails. Its message goes to stdout, because engines display a handshake line that they cannot parse.
trap 'echo "Failed to start the Node.js runtime of the Conn3x provider. This package requires @REQUIREMENT@. On other systems, such as Alpine Linux, install Node.js and use conn3x-@VERSION@-mirror.tar.gz."' EXIT
# Bash, which is /bin/sh on some systems, would skip the trap without this option.
# shellcheck disable=SC3028,SC3044 # Only Bash runs shopt.
[ -z "${BASH_VERSION-}" ] || shopt -s execfail
exec "$conn3x_home/runtime/node" "$conn3x_home/provider.cjs" "$@"
