#!/bin/sh
# Runs a command in a new network namespace, which has only loopback and the labs that the command starts.
# That requires root on Linux. Elsewhere, and inside such a namespace, the command runs as it is.
if [ "$(uname)" != Linux ] || [ "$(id -u)" != 0 ] || [ -n "${CONN3X_TEST_OUTER_NETWORK-}" ]; then exec "$@"; fi
# This descriptor keeps the current namespace available for the installations of test/support/lab/online.ts.
exec 9<"/proc/$$/ns/net"
export CONN3X_TEST_OUTER_NETWORK="/proc/$$/fd/9"
exec unshare --net sh -c 'ip link set lo up && exec "$@"' sh "$@"
