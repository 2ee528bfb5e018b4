# Runs the user-supplied script that reads the current state of a custom resource. Requires c3x_section.

# c3x_run_read_script TEXT
# Runs the shell code TEXT in a subshell, and prints its stdout, exit status and stderr as separate output sections.
c3x_run_read_script() {
  c3x_section stdout
  { c3x_errors=$(eval "set --; $1" 2>&1 >&3 3>&- </dev/null); c3x_status=$?; } 3>&1
  c3x_section status "$c3x_status"; c3x_section stderr "$c3x_errors"
}
