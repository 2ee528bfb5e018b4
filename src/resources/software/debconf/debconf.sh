# Sends commands to debconf on behalf of $package. Needs c3x_try (package/retry-while-locked.ts).

# c3x_communicate COMMAND...
# Sends the commands through a pipe, which keeps passwords out of process lists, and prints the replies.
c3x_communicate() { printf '%s\n' "$@" | debconf-communicate "$package"; }

# c3x_debconf COMMAND...
# Sends commands to debconf, retrying while its database is locked, and stores the replies in $c3x_out.
c3x_debconf() { c3x_try c3x_communicate "$@"; }

# c3x_is_installed
# Succeeds if the package is installed and configured.
c3x_is_installed() { [ "$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null)" = installed ]; }
