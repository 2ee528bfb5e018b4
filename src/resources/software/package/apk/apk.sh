# Functions for apk. Needs c3x_try (with-lock.ts).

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
# Converts the output of c3x_dry_run on standard input to the lines that Transaction.simulate in manager.ts describes. EFFECT is
# the word for a purged package: remove or clean.
c3x_parse_simulation() {
  sed -n -E -e 's/^\([0-9 ]*\/[0-9]*\) //' \
    -e 's/^Installing ([^ ]*) \(([^ ]*)\).*/install	\1	\2/p' \
    -e "s/^Purging ([^ ]*) \(([^ ]*)\).*/$1	\1	\2/p" \
    -e 's/^(Upgrading|Downgrading) ([^ ]*) \(([^ ]*) -> ([^ ]*)\).*/change	\2	\3	\4/p'
}
