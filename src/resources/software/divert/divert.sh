# Functions that change the local diversion of the path $c3x_diverted.

# c3x_exists PATH
# Succeeds if PATH exists, even as a dangling link.
c3x_exists() { [ -e "$1" ] || [ -L "$1" ]; }

# c3x_divert OPTION...
# Runs dpkg-divert for the path.
c3x_divert() { dpkg-divert --quiet --local "$@" "$c3x_diverted"; }
