#!/bin/sh
# Runs a benchmark while no .ci/run is in progress on this machine, because the tests would distort its figures.
lock=/run/conn3x-ci.lock
if [ -r "$lock" ] && [ -z "${CONN3X_TEST_RESULTS-}" ]; then
  exec 8<"$lock"
  flock --nonblock --shared 8 || { echo ".ci/run is in progress on this machine. Stop it, and resume it after the benchmark." >&2 && exit 1; }
fi
exec "$@"
