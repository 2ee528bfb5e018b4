#!/bin/sh
printf "%s|" "$@" >/srv/m/script
