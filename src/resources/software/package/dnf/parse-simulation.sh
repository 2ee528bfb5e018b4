# Parses the transaction table of dnf and yum.

# c3x_parse_simulation
# Converts dnf's transaction table on standard input to one tab-separated line per package (see Transaction.simulate in
# package-manager.ts). The table has headings such as "Installing dependencies:", followed by indented rows of name,
# architecture and version. Other headings introduce groups, modules or progress. dnf 4 wraps a row after a long name.
# A replaced package follows its replacement, as "NAME.ARCHITECTURE VERSION" in dnf 4 and as a whole row in dnf 5, which
# also lists the old version of an upgraded package there.
# If $c3x_skipped is "blocked", it also prints the packages that dnf skips because of their dependencies or conflicts.
c3x_parse_simulation() {
  awk -v m="$(uname -m)" -v skipped="${c3x_skipped-}" '
function named(n, a) { return a == "noarch" || a == m ? n : n ":" a }
/^\(add / { next }
!/^ +[^ ]/ { s = long = "" }
/^(Installing|Upgrading|Updating|Downgrading|Removing|Erasing).*:$/ && !/[Gg]roups|profiles|repositories/ { s = $1; next }
/^Skipp(ing|ed) .*:$/ { s = skipped; next }
s == "" { next }
NF == 1 { long = $1; next }
{ $0 = long " " $0; long = ""; sub(/ 0:/, " ") }
$1 == "replacing" { if (NF == 3) sub(/\.[^.]*$/, " -", $2); $0 = $0; if ($2 != last) print "remove\t" $2 "\t" $4; next }
{
  last = $1
  if (s == "blocked") print "blocked\t" named($1, $2) "\tVersion " $3 " has broken dependencies or conflicts."
  else if (s ~ /^(Removing|Erasing)/) print "remove\t" named($1, $2) "\t" $3
  else if (s ~ /^Installing/) print "install\t" named($1, $2) "\t" $3
  else print "change\t" named($1, $2) "\t-\t" $3
}'
}
