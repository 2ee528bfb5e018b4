# Functions for apk. Needs c3x_try (retry-while-locked.ts).

# c3x_apk ARGUMENT...
# Runs apk, retrying while the package database is locked, and stores the output in $c3x_out.
c3x_apk() { c3x_try apk --no-progress "$@"; }

# c3x_dry_run ARGUMENT...
# Runs apk with --simulate and prints the output. At plan time, network access is disabled.
c3x_dry_run() {
  c3x_try apk --no-progress --simulate ${c3x_plans:+--no-network} "$@" || return
  printf '%s\n' "$c3x_out"
}

# c3x_parse_simulation EFFECT
# Converts apk's dry-run output on standard input to one tab-separated line per package (see Transaction.simulate in
# package-manager.ts). Lines for purged packages start with EFFECT, which is "remove" or "clean".
c3x_parse_simulation() {
  sed -n -E -e 's/^\([0-9 ]*\/[0-9]*\) //' \
    -e 's/^Installing ([^ ]*) \(([^ ]*)\).*/install	\1	\2/p' \
    -e "s/^Purging ([^ ]*) \(([^ ]*)\).*/$1	\1	\2/p" \
    -e 's/^(Upgrading|Downgrading) ([^ ]*) \(([^ ]*) -> ([^ ]*)\).*/change	\2	\3	\4/p'
}
