#!/bin/sh
# Runs Conn3x with the Node.js binary from the same archive. This script may be called through a symbolic link.
conn3x_lib=$(readlink -f -- "$0") || exit 1
conn3x_lib=${conn3x_lib%/bin/*}/lib/conn3x
exec "$conn3x_lib/node" "$conn3x_lib/dist/conn3x.cjs" "$@"
