# Parses the transaction table of dnf and yum.

# c3x_parse_simulation
# Converts dnf's transaction table on standard input to one tab-separated line per package (see Transaction.simulate in
# package-manager.ts). The table has headings such as "Installing dependencies:", followed by rows of name,
# architecture and version. dnf wraps a row after a long name, and lists replaced packages below their replacement.
# dnf 5 also lists the old version of an upgraded package there, which is not a removal.
# If $c3x_skipped is "blocked", it also prints the packages that dnf skips because of their dependencies or conflicts.
c3x_parse_simulation() {
  awk -v m="$(uname -m)" -v skipped="${c3x_skipped-}" '
function named(n, a) { return a == "noarch" || a == m ? n : n ":" a }
/^ ?(Installing|Upgrading|Updating|Downgrading|Reinstalling|Removing|Erasing)[a-z ]*:$/ { s = $1; next }
/^Skipp(ing|ed) .*:$/ { s = skipped; next }
/^\(add / { next }
/^ *$/ || /^Transaction Summary/ { s = ""; next }
s == "" { next }
$1 == "replacing" { n = $2; v = $3; if (v ~ /^(noarch|i.86|x86_64|aarch64)$/) v = $4; sub(/\.(noarch|i.86|x86_64|aarch64)$/, "", n); if (n != last) print "remove\t" n "\t" v; next }
NF == 1 { long = $1; next }
{
  if (long != "") { $0 = long " " $0; long = "" }
  last = $1
  if (s == "blocked") print "blocked\t" named($1, $2) "\tVersion " $3 " has broken dependencies or conflicts."
  else if (s ~ /^(Removing|Erasing)/) print "remove\t" named($1, $2) "\t" $3
  else if (s ~ /^Installing/) print "install\t" named($1, $2) "\t" $3
  else if (s !~ /^Reinst/) print "change\t" named($1, $2) "\t-\t" $3
}'
}
