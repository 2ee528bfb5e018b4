# Functions for apk. Needs c3x_try (retry-while-locked.ts).

# c3x_apk ARGUMENT...
# Runs apk. Sets $c3x_out.
c3x_apk() { c3x_try apk --no-progress "$@"; }

# c3x_dry_run ARGUMENT...
# Simulates a command and prints its output. During a plan it does not use the network.
c3x_dry_run() {
  c3x_try apk --no-progress --simulate ${c3x_plans:+--no-network} "$@" || return
  printf '%s\n' "$c3x_out"
}

# c3x_parse_simulation EFFECT
# Converts apk's dry-run output on standard input to the common format of Transaction.simulate in package-manager.ts. Purged
# packages are labelled with EFFECT, which is "remove" or "clean".
c3x_parse_simulation() {
  sed -n -E -e 's/^\([0-9 ]*\/[0-9]*\) //' \
    -e 's/^Installing ([^ ]*) \(([^ ]*)\).*/install	\1	\2/p' \
    -e "s/^Purging ([^ ]*) \(([^ ]*)\).*/$1	\1	\2/p" \
    -e 's/^(Upgrading|Downgrading) ([^ ]*) \(([^ ]*) -> ([^ ]*)\).*/change	\2	\3	\4/p'
}
