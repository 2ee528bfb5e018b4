# Reads a virtual environment without running anything in it. Needs sections.sh, programs.sh, report-location.sh, report-owner.sh
# and hash-requirements.sh.

# c3x_environment DIR PYTHON REQUIREMENTS_FILE OWNER
# Prints the state of the Python virtual environment in DIR, including its installed packages, for facts.ts to parse.
# REQUIREMENTS_FILE and OWNER may be empty.
c3x_environment() {
  c3x_has "$2" || c3x_section no_python
  for f in /usr/bin/python3.[0-9] /usr/bin/python3.[0-9][0-9] /usr/local/bin/python3.[0-9][0-9]; do
    [ -x "$f" ] || continue
    c3x_section interpreter "${f##*/}"
    # shellcheck disable=SC3013 # The -ef test works in dash, bash and BusyBox, and is part of POSIX.1-2024.
    if [ "$1/bin/python" -ef "$f" ] && ! [ -d "$1/lib/${f##*/}" ]; then c3x_section broken; fi
  done
  if ! [ -f "$1/pyvenv.cfg" ]; then
    c3x_report_location "$1"
    f=$1
    while [ -n "$f" ] && ! [ -e "$f" ]; do f=${f%/*}; done
    if [ -d "$f" ] && ! [ -x "$f" ]; then c3x_section hidden; fi
    for f in "$1"/* "$1"/.[!.]*; do
      if [ -e "$f" ] || [ -f "$1" ]; then c3x_section occupied; break; fi
    done
    return
  fi
  c3x_section environment
  if cd -P -- "$1" 2>/dev/null; then c3x_section real "$PWD"; cd /; fi
  c3x_report_owner "$1" "$4"
  # shellcheck disable=SC2015 # The environment is broken if either file is missing.
  [ -x "$1/bin/python" ] && [ -f "$1/bin/activate" ] || c3x_section broken
  f=$1/conn3x-requirements.sha256
  if [ -r "$3" ] && [ "$(c3x_hash_requirements "$3")" != "$([ -f "$f" ] && [ -s "$f" ] && head -c 64 "$f" 2>/dev/null)" ]; then
    c3x_section changed
  fi
  for f in "$1"/lib/*/site-packages/*.dist-info "$1"/lib/*/site-packages/*.egg-info; do c3x_section project "${f##*/}"; done
}
