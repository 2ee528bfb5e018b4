# Runs Compose for one project. The caller sets $c3x_project and $c3x_directory.

# c3x_find_compose ENGINE
# Selects the Compose program, and points it to Podman's socket if ENGINE is podman. "podman compose" is not used, because
# it may run podman-compose, which has other commands and labels. Exits with 1 if Compose 2 or the socket is missing.
c3x_find_compose() {
  if [ "$1" = podman ]; then
    c3x_socket=/run/podman/podman.sock
    [ "$(id -u)" = 0 ] || c3x_socket=${XDG_RUNTIME_DIR:-/run/user/$(id -u)}/podman/podman.sock
    if [ ! -S "$c3x_socket" ]; then
      echo "Compose needs $c3x_socket. Start podman.socket in an earlier step" >&2
      exit 1
    fi
    export DOCKER_HOST="unix://$c3x_socket"
  fi
  for c3x_compose_program in 'docker compose' docker-compose; do
    case $($c3x_compose_program version --short 2>/dev/null) in
      [2-9].* | v[2-9].*) return ;;
    esac
  done
  echo 'Compose 2 or later is not installed. Install it in an earlier step, for example with the module conn3x//docker' >&2
  exit 1
}

# c3x_compose ARGUMENT...
# Runs Compose in the project's directory, because Compose files often use $PWD. The directory may not exist yet.
c3x_compose() (
  cd "$c3x_directory" 2>/dev/null || cd / || exit
  export PWD
  exec $c3x_compose_program --ansi never -p "$c3x_project" --project-directory "$c3x_directory" "$@"
)

# c3x_print_model NAME TEXT OPTION...
# Prints the sections "NAME model" and "NAME hashes" for the Compose file TEXT, or "NAME error".
c3x_print_model() {
  c3x_model=$1 c3x_yaml=$2
  shift 2
  if ! c3x_resolved=$(printf %s "$c3x_yaml" | c3x_compose "$@" -f - config 2>/dev/null); then
    c3x_section "$c3x_model error"
    printf %s "$c3x_yaml" | c3x_compose "$@" -f - config -q 2>&1
    return 0
  fi
  c3x_section "$c3x_model model"
  printf %s "$c3x_yaml" | c3x_compose "$@" -f - config --format json || exit
  # The hashes come from the resolved file, because "config --hash" ignores env_file (docker/compose#14001).
  c3x_section "$c3x_model hashes"
  printf %s "$c3x_resolved" | c3x_compose "$@" -f - config --hash '*' || exit
}
