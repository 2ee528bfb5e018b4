# Helpers for adding or removing a dpkg-divert diversion of the file $c3x_diverted.

# c3x_exists PATH
# Succeeds if PATH exists, even as a dangling link.
c3x_exists() { [ -e "$1" ] || [ -L "$1" ]; }

# c3x_divert OPTION...
# Runs "dpkg-divert --local" with the given options on the file $c3x_diverted.
c3x_divert() { dpkg-divert --quiet --local "$@" "$c3x_diverted"; }
