# Reads the manifest files in which Conn3x records each archive that it has extracted. Needs sections.sh and
# report-location.sh.

if [ -O /var/lib ]; then c3x_manifests=/var/lib/conn3x/archives; else c3x_manifests=$HOME/.local/state/conn3x/archives; fi

# c3x_archive MANIFEST_NAME DIR HOST_SOURCE NAME [EDITED_NAME...]
# Prints the state of the archive extracted to DIR, for manifest.ts to parse, and sets $m to the path of its manifest
# file. HOST_SOURCE and NAME may be empty. Fails if the manifest or DIR is missing. It also lists those EDITED_NAMEs,
# which are relative to DIR, that the archive has delivered.
c3x_archive() {
  m=$c3x_manifests/$1
  c3x_section manifest "$m"
  if cd -P -- "$2" 2>/dev/null; then root=$PWD; c3x_section real "$PWD${4:+:$4}"; cd /; fi
  [ -f "$m" ] || c3x_report_location "$2"
  [ ! -f "$m" ] || [ -e "$2" ] || c3x_section stale
  [ -f "$m" ] && [ -d "$2" ] || return
  [ -f "$m.done" ] && read -r fingerprint <"$m.done" || fingerprint=incomplete
  c3x_section fingerprint "$fingerprint"
  # shellcheck disable=SC3013 # The -nt test works in dash, bash and BusyBox, and is part of POSIX.1-2024.
  if [ -n "$3" ] && [ "$3" -nt "$m" ]; then c3x_section newer "$3"; fi
  shift 4
  [ $# -eq 0 ] || c3x_section delivered "$(sed 's/^[^ ]* //' "$m" | grep -Fx -e "$(for name do printf '%s\n' "$root/$name"; done)")"
}
