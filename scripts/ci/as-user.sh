#!/bin/sh
# Runs a command as the ordinary user that .ci/run has created, in that user's checkout.
# The PATH starts with an unreadable directory, as it does after switching from root.
home=/home/conn3x-ci
exec runuser -u conn3x-ci -- env --chdir="$home/checkout" HOME="$home" PATH="/root/bin:$PATH" npm_config_cache="$home/.npm" "$@"
