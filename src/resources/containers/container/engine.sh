# Selects Docker or Podman, and inspects containers and related objects. Needs c3x_section and programs.sh.

# c3x_choose_engine ENGINE
# Sets $c3x_engine to ENGINE (docker or podman) and prints it. If ENGINE is empty, it detects the installed engine, and
# exits with 1 if it finds both or neither. If Podman is installed and dockerd is not, any docker command is assumed to
# be Podman's Docker wrapper.
c3x_choose_engine() {
  c3x_engine=$1
  if [ "$1" ]; then c3x_need "$1"
  elif c3x_has podman && c3x_has dockerd; then
    # diagnostics/failure-cause.ts parses this line to identify the cause of the failure.
    printf '\036cause=ambiguous-engine\n' >&2
    c3x_fail 'both podman and docker are installed. Set engine to choose one'
  elif c3x_has podman; then c3x_engine=podman
  elif c3x_has docker; then c3x_engine=docker
  else c3x_fail 'neither podman nor docker is installed. Install one in an earlier step'
  fi
  c3x_section engine "$c3x_engine"
}

# c3x_inspect TYPE NAME...
# Runs a command such as "docker container inspect NAME...". Prints the JSON output, followed by the separator 0x1e and
# any error message, and also stores this text in $c3x_inspected.
c3x_inspect() {
  c3x_type=$1; shift
  c3x_inspected=$(
    # shellcheck disable=SC2015 # The assignment cannot fail.
    { c3x_errors=$(exec "$c3x_engine" "$c3x_type" inspect "$@" 2>&1 >&3 3>&-) && c3x_errors="" || : "${c3x_errors:=the command failed}"; } 3>&1
    printf '\036%s' "$c3x_errors"
  )
  c3x_section inspected "$c3x_inspected"
}
