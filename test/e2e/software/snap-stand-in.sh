#!/bin/sh
# A stub for snap(8), based on its documented output. Each snap is a directory, and each option is a file that contains
# JSON.
mkdir -p /var/lib/snap-stand-in && cd /var/lib/snap-stand-in || exit
case $1 in list | get) ;; *) echo "$*" >>/var/log/snap-calls ;; esac
verb=$1 channel="" notes=
shift
while :; do
  case $1 in
    --channel=*) channel=${1#*=} ;;
    --hold) notes=held ;;
    --unhold) notes=- ;;
    -*) ;;
    *) break ;;
  esac
  shift
done
name=$1
case $verb in
  list)
    [ -n "$(ls)" ] || { echo 'No snaps are installed yet.' >&2; exit; }
    echo 'Name   Version  Rev  Tracking       Publisher    Notes'
    for name in *; do echo "$name  2.10     42   $(cat "$name/.channel")  canonical**  $(cat "$name/.notes")"; done ;;
  install) mkdir "$name" && echo "${channel:-latest/stable}" >"$name/.channel" && echo - >"$name/.notes" ;;
  refresh) if [ -n "$notes" ]; then echo "$notes" >"$name/.notes"; else echo "$channel" >"$name/.channel"; fi ;;
  remove) rm -r "$name" ;;
  unset) cd "$name" && shift && rm "$@" ;;
  set)
    shift
    for pair do
      case ${pair#*=} in *[!0-9.]*) echo "\"${pair#*=}\"" ;; *) echo "${pair#*=}" ;; esac >"$name/${pair%%=*}"
    done ;;
  get)
    printf '{'
    # shellcheck disable=SC2045 # The keys are single words, and the directory may be empty.
    for key in $(ls "$name"); do printf '%s\n\t"%s": %s' "$comma" "$key" "$(cat "$name/$key")"; comma=,; done
    printf '\n}\n' ;;
esac
