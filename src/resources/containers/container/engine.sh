# Chooses a container engine and inspects its objects. Needs c3x_section and programs.sh.

# c3x_choose_engine ENGINE
# Sets c3x_engine to ENGINE, or to the installed engine if ENGINE is empty, and prints it in the section "engine".
# Exits with 1 if the engine is missing or ambiguous. A docker without dockerd beside Podman is Podman's emulation of it.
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
# Runs the engine's inspect command. Sets c3x_inspected to its JSON, the character 0x1e and, if it failed, its error output.
# Prints the same text in the section "inspected".
c3x_inspect() {
  c3x_type=$1; shift
  c3x_inspected=$(
    # shellcheck disable=SC2015 # The assignment cannot fail.
    { c3x_errors=$(exec "$c3x_engine" "$c3x_type" inspect "$@" 2>&1 >&3 3>&-) && c3x_errors="" || : "${c3x_errors:=the command failed}"; } 3>&1
    printf '\036%s' "$c3x_errors"
  )
  c3x_section inspected "$c3x_inspected"
}
