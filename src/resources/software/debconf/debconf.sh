# Sends commands to debconf on behalf of $package. Needs c3x_try (package/shared/retry-while-locked.ts).

# c3x_communicate COMMAND...
# Sends the commands through a pipe, which keeps passwords out of process lists, and prints the replies.
c3x_communicate() { printf '%s\n' "$@" | debconf-communicate "$package"; }

# c3x_debconf COMMAND...
# Sends commands to debconf, retrying while its database is locked, and stores the replies in $c3x_out.
c3x_debconf() { c3x_try c3x_communicate "$@"; }

# c3x_is_installed
# Succeeds if the package is installed and configured.
c3x_is_installed() { [ "$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null)" = installed ]; }

# c3x_read_answer TYPE
# Stores the answer to $question in $c3x_out, in a form that can be compared. The choices of a multiselect are sorted.
c3x_read_answer() {
  c3x_debconf "GET $question" || return
  [ "$1" != multiselect ] || c3x_out=$(printf '%s\n' "${c3x_out#0}" | tr , '\n' | sed 's/^ *//' | sort)
}

# c3x_reconfigure
# Reconfigures the package without prompts, retrying while the database is locked.
c3x_reconfigure() { c3x_try dpkg-reconfigure -f noninteractive "$package"; }

# c3x_run_postinst
# Runs the package's postinst script as dpkg-reconfigure(8) does, but without the config script that precedes it there.
c3x_run_postinst() (
  postinst=$(dpkg-query --control-path "$package" postinst) || exit
  [ -n "$postinst" ] || exit 0
  # shellcheck disable=SC2046 # The output is three words.
  set -- $(dpkg-query -W -f '${Package} ${Architecture} ${Version}' "$package")
  export DEBCONF_RECONFIGURE=1 DPKG_MAINTSCRIPT_NAME=postinst DPKG_MAINTSCRIPT_PACKAGE="$1" DPKG_MAINTSCRIPT_ARCH="$2"
  cd / && debconf -o "$package" "$postinst" configure "$3"
)
