# Prints the packages that an installation would add, change or remove (see Transaction.simulate in
# package-manager.ts). $c3x_out must hold the output of pacman's dry run. That output omits conflicts, so they are
# derived from the package metadata.

c3x_new=$c3x_out
c3x_old=$(pacman -Q)
set --
for c3x_n in $(printf '%s\n' "$c3x_new" | sed -n 's/^\([^ ]*\) [^ ]*$/\1/p'); do set -- "$@" "$c3x_n"; done
{
  printf '%s\n' "$c3x_old" | sed 's/^/old /'
  printf '%s\n' "$c3x_new" | sed 's/^/new /'
  [ $# = 0 ] || pacman -Si -- "$@" 2>/dev/null
  pacman -Qi
} | awk '
function bare(n) { sub(/[<>=].*/, "", n); return n }
$1 == "old" && NF == 3 { old[$2] = $3; next }
$1 == "new" && NF == 3 { fresh[$2] = $3; next }
$1 == "Name" { n = $3 }
$1 == "Repository" { n = "" }
/^(Conflicts With|Replaces) *:/ {
  sub(/^[^:]*: */, "")
  for (i = 1; i <= NF; i++) {
    c = bare($i)
    if (n in fresh && c in old && !(c in fresh) && c != n) gone[c] = 1
    if (n in old && !(n in fresh) && c in fresh && c != n) gone[n] = 1
  }
}
END {
  for (n in fresh) {
    if (!(n in old)) print "install\t" n "\t" fresh[n]
    else if (old[n] != fresh[n]) print "change\t" n "\t" old[n] "\t" fresh[n]
  }
  for (n in gone) print "remove\t" n "\t" old[n]
}'
