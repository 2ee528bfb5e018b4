# Functions for pacman. Needs c3x_try (retry-while-locked.ts).

export LC_ALL=C
unset LANGUAGE

# c3x_pacman ARGUMENT...
# Runs pacman non-interactively and stores the output in $c3x_out.
c3x_pacman() { c3x_try pacman --noconfirm --noprogressbar "$@"; }

# c3x_dry_run ARGUMENT...
# Does a dry run of a pacman command, and stores the name and version of each affected package in $c3x_out.
c3x_dry_run() { c3x_try pacman --noconfirm --print --print-format '%n %v' "$@"; }
